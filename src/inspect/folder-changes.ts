// Tells `ferrule check --watch` when to check a folder.
import { EventEmitter, on } from 'node:events'
import { basename, resolve } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { isHidden, ReadTree } from '../folder/read-tree.ts'
import { TreeWatch } from '../folder/watch-tree.ts'

/** An editor saves a file in several steps, which should cause one check. */
const SAVE_MS = 50
/** No event reports the change of a file outside the folder to which a symbolic link points. */
const COMPARE_MS = 1_000

/** Yields once at the start, and once for all changes since the last time. Throws when the signal aborts. */
export async function* folderChanges(dir: string, signal: AbortSignal): AsyncGenerator<void> {
  const root = resolve(dir)
  const events = new EventEmitter()
  const changes = on(events, 'change', { signal })
  let isDue = true
  const onPath = (path: string): void => {
    // The kubelet updates a mounted ConfigMap by replacing the link `..data`.
    const isRead = path === root || !isHidden(basename(path)) || basename(path) === '..data'
    if (isDue || !isRead) return
    isDue = true
    events.emit('change')
  }
  // After an error or the signal, `changes` has ended and listens no more.
  const onError = (error: unknown) =>
    events.listenerCount('error') > 0 && events.emit('error', error)
  using watch = new TreeWatch({ root, skips: isHidden, onPath, onError })
  await watch.ready
  const stampsNow = () => [...new ReadTree(root).list(root)].join()
  let stamps = stampsNow()
  using _comparing = setInterval(() => {
    try {
      if (stampsNow() !== stamps) onPath(root)
    } catch (error) {
      onError(error)
    }
  }, COMPARE_MS)
  isDue = false
  yield
  for await (const _ of changes) {
    watch.resync()
    await delay(SAVE_MS, undefined, { signal })
    stamps = stampsNow()
    isDue = false
    yield
  }
}
