// Pure. Stores the webhook's certificate in a Secret, and patches the objects that tell the API server which
// authority signed it. `webhook/certs.ts` decides what to store.

import { isStatus } from '../kube/client/api-error.ts'
import type { Client } from '../kube/client/client.ts'
import { pathOf, RESOURCES } from '../kube/client/resources.ts'
import { createSecret } from '../kube/write/new-secret.ts'
import type { JsonPatchStep } from '../webhook/ca-bundle.ts'

export interface SecretText {
  readonly data: Readonly<Record<string, string>>
  /** Absent: the Secret does not exist yet. */
  readonly resourceVersion?: string
}

interface SecretObject {
  readonly metadata: { readonly resourceVersion: string }
  readonly data?: Readonly<Record<string, string>>
}

export interface SecretPlace {
  readonly namespace: string
  readonly name: string
}

/** Resolves with the decoded values, or with undefined when the Secret does not exist. */
export async function getSecret(
  client: Client,
  place: SecretPlace,
): Promise<SecretText | undefined> {
  try {
    const secret = await client.request<SecretObject>({ path: pathOf(RESOURCES.Secret, place) })
    const decoded = Object.entries(secret.data ?? {}).map(([key, value]) => [
      key,
      Buffer.from(value, 'base64').toString(),
    ])
    return { data: Object.fromEntries(decoded), resourceVersion: secret.metadata.resourceVersion }
  } catch (error) {
    if (isStatus(error, 404)) return undefined
    throw error
  }
}

/** Resolves with false when another writer changed, created or deleted the Secret after it was read. */
export async function saveSecret(
  client: Client,
  place: SecretPlace,
  { data, resourceVersion }: SecretText,
): Promise<boolean> {
  const encoded = Object.entries(data).map(([key, text]) => [
    key,
    Buffer.from(text).toString('base64'),
  ])
  const body = { metadata: { resourceVersion }, data: Object.fromEntries(encoded) }
  try {
    if (resourceVersion === undefined) {
      await createSecret((request) => client.request(request), { ...place, data: body.data })
    } else {
      const path = pathOf(RESOURCES.Secret, place)
      await client.request({ method: 'PATCH', patch: 'merge', path, body })
    }
    return true
  } catch (error) {
    if (isStatus(error, 404, 409)) return false
    throw error
  }
}

/**
 * Reads an object and applies the steps that `stepsFor` returns for it. Resolves with whether it wrote
 * anything. A missing object needs no patch.
 */
export async function patchWhereNeeded(
  client: Client,
  path: string,
  stepsFor: (object: unknown) => readonly JsonPatchStep[],
): Promise<boolean> {
  try {
    const steps = stepsFor(await client.request<unknown>({ path }))
    if (steps.length === 0) return false
    await client.request({ method: 'PATCH', patch: 'json', path, body: steps })
    return true
  } catch (error) {
    // The installation leaves this object out.
    if (isStatus(error, 404)) return false
    throw error
  }
}
