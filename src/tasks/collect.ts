// Begins a collection of garbage that returns memory to the kernel, and hardly stops the thread. A forced collection would
// stop it several times as long: on a starved machine, long enough that the other speakers call this one dead.
import { setFlagsFromString } from 'node:v8'

/** V8 gives a property name of this length a page of its own. */
const PAGE_BYTES = 256 * 1024

/**
 * Node.js has no call for this. With the first flag, V8 begins to mark in the background when its old objects need a new page.
 * With the second, that collection returns pages. Neither flag may stay, because they make passes slow.
 */
export function collectInBackground(): void {
  setFlagsFromString('--stress-incremental-marking --optimize-for-size')
  Reflect.set({}, `${performance.now()}`.padEnd(PAGE_BYTES), true)
  setFlagsFromString('--no-stress-incremental-marking --no-optimize-for-size')
}
