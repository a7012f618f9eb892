// Runs the worker of layer 2 in the main thread, which saves 14 MB. Only for a process whose other work is always short:
// answers wait for it. An exception in the worker ends the process.
import type { RunningWorker, WorkerReport, WorkerThreadOptions } from './thread.ts'
import { openWorker } from './worker.ts'

export function startInlineWorker({ settings, onReport }: WorkerThreadOptions): RunningWorker {
  // As from a thread, a report never arrives in the middle of an order.
  let worker = openWorker(settings, (report: WorkerReport) => void setImmediate(onReport, report))
  return {
    order(order) {
      if (order.kind !== 'stop') worker?.handle(order)
    },
    expectEnd() {},
    async stop() {
      worker?.[Symbol.dispose]()
      worker = undefined
    },
  }
}
