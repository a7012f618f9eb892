// The thread of layer 2, an entry of its own in the bundle. In a thread, an answer does not wait for the passes of the
// speaker or for its garbage collector, which take a third of a second with 5,000 addresses.
import assert from 'node:assert/strict'
import { parentPort, workerData } from 'node:worker_threads'
import { collectInBackground } from '../tasks/collect.ts'
import type { WorkerData, WorkerOrder } from './thread.ts'
import { openWorker } from './worker.ts'

/** By then the first addresses are announced. The start leaves 4 MB of garbage, and an idle thread would keep it. */
const COLLECT_AFTER_MS = 10_000

assert(parentPort, 'worker-entry.ts runs in a thread of the speaker, not as a program')
const port = parentPort
const { closed, ...settings } = workerData as WorkerData
const worker = openWorker(settings, (report) => port.postMessage(report))
// This runs after an exception, too. An open descriptor would outlive the thread and stay a deaf member of
// its multicast groups.
process.once('exit', () => {
  worker?.[Symbol.dispose]()
  Atomics.store(closed, 0, 1)
  Atomics.notify(closed, 0)
})
if (!worker) port.close()
setTimeout(collectInBackground, COLLECT_AFTER_MS).unref()
port.on('message', (order: WorkerOrder) => {
  if (order.kind !== 'stop') {
    worker?.handle(order)
    return
  }
  // Without open sockets and without the port the thread has nothing left to wait for, and ends by itself.
  worker?.[Symbol.dispose]()
  port.close()
})
