// Node.js loads this file into each thread before Ferrule. At SIGUSR2 each thread collects its garbage, and appends the bytes that
// its heap still uses to a file. With HEAP_SNAPSHOT_DIR it also writes a snapshot, which shows what has grown.
import { appendFileSync } from 'node:fs'
import { getHeapStatistics, writeHeapSnapshot } from 'node:v8'
import { BroadcastChannel, isMainThread, threadId } from 'node:worker_threads'

function report() {
  // The second collection frees what the finalizers of the first have released.
  for (const _ of [1, 2]) globalThis.gc({ type: 'major', execution: 'sync', flavor: 'last-resort' })
  const file = `${process.env.HEAP_PROBE_DIR}/${process.pid}`
  const bytes = getHeapStatistics().used_heap_size
  const dir = process.env.HEAP_SNAPSHOT_DIR
  if (dir) writeHeapSnapshot(`${dir}/${process.pid}-${threadId}-${Date.now()}.heapsnapshot`)
  appendFileSync(file, `${bytes}\n`)
}

const channel = new BroadcastChannel('heap-probe')
channel.onmessage = report
channel.unref()
if (isMainThread) {
  process.on('SIGUSR2', () => {
    channel.postMessage('collect')
    report()
  })
}
