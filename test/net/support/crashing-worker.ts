// Runs the real layer 2 worker, and lets a test make it throw, as a bug would.
import '../../../src/l2/worker-entry.ts'

const channel = new BroadcastChannel('crash')
channel.onmessage = () => {
  throw new Error('a bug in the worker')
}
// The channel must not keep the worker alive. Only the worker's own sockets may.
;(channel as unknown as { unref(): void }).unref()
