// The folder with the memberlist key, a mounted Secret. While the key is being changed it also holds the previous one.
// A running speaker reads the folder again and again: Kubernetes updates the mounts of all nodes within some two
// minutes, and a member with only one of the two keys must not be left alone.

import { readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { Log } from '../program/log.ts'
import { alignedMs } from '../tasks/repeat.ts'
import { KEY_FILES } from './keys.ts'
import { sameBytes } from './wire/endpoint.ts'

export interface GossipSecrets {
  readonly current: Uint8Array
  readonly previous?: Uint8Array | undefined
  readonly previousUntil: number
}

/** The bytes of the Secret. A line end at their end is part of the key, for MetalLB as well. */
export async function readGossipSecrets(dir: string): Promise<GossipSecrets> {
  if (dir === '') return { current: new Uint8Array(), previousUntil: 0 }
  try {
    // The current key comes last: when the folder changes meanwhile, the previous key is rather there twice than missing.
    const until = readIfThere(join(dir, KEY_FILES.previousUntil))
    const previous = readIfThere(join(dir, KEY_FILES.previous))
    const current = new Uint8Array(readFileSync(join(dir, KEY_FILES.current)))
    return { current, previous, previousUntil: timeIn(until) }
  } catch (cause) {
    throw new Error(
      `the memberlist key cannot be read; ${dir} has to hold the Secret "memberlist" with its key "${KEY_FILES.current}"`,
      { cause },
    )
  }
}

/** The files are in memory, and each step of an asynchronous reading would wake two threads. */
function readIfThere(path: string): Uint8Array | undefined {
  try {
    // The previous key is mostly absent, and an exception costs more than this look.
    return statSync(path, { throwIfNoEntry: false }) && new Uint8Array(readFileSync(path))
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
    throw error
  }
}

/** A time that cannot be read would split the ring if it ended the previous key, so it does not. */
const timeIn = (text: Uint8Array | undefined): number => {
  const at = text ? Date.parse(Buffer.from(text).toString().trim()) : Number.NaN
  return Number.isNaN(at) ? Number.POSITIVE_INFINITY : at
}

/** The newest first. */
export const secretsAt = (
  { current, previous, previousUntil }: GossipSecrets,
  now: number,
): readonly Uint8Array[] => (previous && now < previousUntil ? [current, previous] : [current])

export interface WatchGossipSecretsOptions {
  readonly dir: string
  readonly first: GossipSecrets
  readonly log: Log
  /** Called with the newest first, also when there is no change. */
  readonly onLook: (secrets: readonly Uint8Array[]) => void
  readonly everyMs?: number
}

const LOOK_MS = 5_000

/** Reads instead of watching: Kubernetes changes a mounted Secret by a link, which not every file watch reports. */
export function watchGossipSecrets(options: WatchGossipSecretsOptions): AsyncDisposable {
  const stop = new AbortController()
  const running = lookAgainAndAgain(options, stop.signal)
  return {
    [Symbol.asyncDispose]: async () => {
      stop.abort()
      await running
    },
  }
}

async function lookAgainAndAgain(
  { dir, first, log, onLook, everyMs = LOOK_MS }: WatchGossipSecretsOptions,
  signal: AbortSignal,
): Promise<void> {
  let last = first
  /** A key that was replaced without a previous one. Speakers that have not restarted since use it. */
  let replaced: Uint8Array | undefined
  let isReadable = true
  while (!signal.aborted) {
    const now = Date.now()
    const secrets = secretsAt(last, now)
    onLook(replaced && !last.previous ? [...secrets, replaced] : secrets)
    await delay(alignedMs(everyMs), undefined, { signal, ref: false }).catch(() => {})
    if (signal.aborted) return
    const read = await readGossipSecrets(dir).catch((error: Error) => error)
    // An empty file is being written.
    const isRead = !(read instanceof Error) && read.current.length > 0
    if (!isRead && isReadable) {
      const error = read instanceof Error ? read : undefined
      const sentence = 'cannot read the memberlist key; this speaker keeps the last one'
      log.warn({ event: 'keyUnreadable', ...(error && { error }) }, sentence)
    }
    isReadable = isRead
    if (!isRead) continue
    if (read.previous) replaced = undefined
    const isSame = sameBytes(read.current, last.current)
    if (!isSame && !read.previous) replaced = last.current
    last = read
    if (isSame) continue
    log.info({ event: 'keyChanged' }, 'the gossip has a new key; this speaker accepts both')
  }
}
