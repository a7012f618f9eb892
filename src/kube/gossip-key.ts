// Changes the memberlist key in its Secret. The previous key stays beside the new one for a while, because
// Kubernetes updates the files of the nodes within some minutes, and speakers without a common key do not hear each
// other.

import { randomBytes } from 'node:crypto'
import { KEY_FILES } from '../membership/keys.ts'
import { printTime } from '../program/words.ts'
import { isStatus } from './client/api-error.ts'
import type { Client } from './client/client.ts'
import { pathOf, RESOURCES } from './client/resources.ts'

/**
 * The base64 text of 16 random bytes, without padding, encoded once more as Kubernetes wants every value of a
 * Secret. Speakers, also MetalLB's, use the 22 characters themselves as the key.
 */
export const newGossipKey = (): string =>
  encode(randomBytes(16).toString('base64').replaceAll('=', ''))

const encode = (text: string): string => Buffer.from(text).toString('base64')

export interface GossipKeyChange {
  readonly client: Client
  readonly namespace: string
  /** The name of the Secret. */
  readonly name: string
  /** Ends a change that is under way. Its previous key is dropped. */
  readonly isForced: boolean
  /** Speakers accept the previous key for so long. */
  readonly previousForMs: number
}

interface SecretObject {
  readonly metadata: { readonly resourceVersion: string }
  readonly data?: Readonly<Record<string, string>>
}

/** Returns the time at which speakers forget the previous key. Throws, and changes nothing, during another change, unless forced. */
export async function changeGossipKey(change: GossipKeyChange): Promise<string> {
  const { client, namespace, name, isForced, previousForMs } = change
  const path = pathOf(RESOURCES.Secret, { namespace, name })
  // The clocks of the nodes judge the time, and they are closer to the API server's than to the caller's.
  let now = Date.now()
  const onServerTime = (ms: number) => {
    now = ms
  }
  const { metadata, data = {} } = await client.request<SecretObject>({ path, onServerTime })
  const current = data[KEY_FILES.current]
  if (!current) throw new Error(`Secret ${name} has no ${KEY_FILES.current}`)
  const running =
    data[KEY_FILES.previous] && Buffer.from(data[KEY_FILES.previousUntil] ?? '', 'base64')
  if (running && !isForced && !(Date.parse(running.toString()) <= now)) {
    const end = running.length > 0 ? `until ${running}` : `until ${KEY_FILES.previous} is removed`
    throw new Error(
      `the key is being changed already: speakers accept the previous one ${end}, and a third key would divide them until all have the present one. If a key has leaked, add --force`,
    )
  }
  const until = printTime(now + previousForMs)
  const { resourceVersion } = metadata
  const next = {
    [KEY_FILES.current]: newGossipKey(),
    [KEY_FILES.previous]: current,
    [KEY_FILES.previousUntil]: encode(until),
  }
  try {
    const body = { metadata: { resourceVersion }, data: next }
    await client.request({ method: 'PATCH', path, patch: 'merge', body })
  } catch (error) {
    if (!isStatus(error, 409)) throw error
    throw new Error(
      `Secret ${name} was changed by another client just now; look at it, and try again`,
    )
  }
  return until
}
