// The writes of a move from MetalLB's operator that concern objects which the operator does not watch. A watch would need
// its permission at every start, although only a move needs these objects.
import type { V1Secret, V1ValidatingWebhookConfiguration } from '@kubernetes/client-node'
import { isStatus } from '../kube/client/api-error.ts'
import { pathOf, RESOURCES } from '../kube/client/resources.ts'
import { applyObject, removeObject, type Writing } from '../kube/write/write.ts'
import { type InstalledObject, installKey, type ObjectOwner } from './kube-object.ts'
import { CALLERS } from './predecessor.ts'
import { FIELD_MANAGER } from './takeover.ts'

const WEBHOOKS = {
  apiVersion: 'admissionregistration.k8s.io/v1',
  plural: 'validatingwebhookconfigurations',
}
/** The Secrets with the memberlist key of MetalLB's operator, and of Ferrule. */
export const FORMER_KEY = 'metallb-memberlist'
const KEY = 'memberlist'

/** Deletes the webhook configuration that calls this object, if it is such a Service. Returns the name of a deleted one. */
export async function removeCaller(
  writing: Writing,
  object: InstalledObject,
): Promise<string | undefined> {
  const name = CALLERS.get(installKey(object))
  if (name === undefined) return undefined
  const path = pathOf(WEBHOOKS, { name })
  const found = await readIfThere<V1ValidatingWebhookConfiguration>(writing, path)
  // An frr-k8s in another namespace has a configuration of the same name.
  const isCaller = found?.webhooks?.some(
    ({ clientConfig: { service } }) =>
      service?.name === object.metadata.name && service.namespace === object.metadata.namespace,
  )
  if (!isCaller) return undefined
  await removeObject(writing, path, found?.metadata?.uid)
  return name
}

/** Speakers with different keys form two gossips, and each of them elects its own owner of an address. */
export async function copyMemberlistKey(
  writing: Writing,
  namespace: string,
  owner: ObjectOwner,
): Promise<void> {
  const path = pathOf(RESOURCES.Secret, { namespace, name: FORMER_KEY })
  const { data } = (await readIfThere<V1Secret>(writing, path)) ?? {}
  if (!data) return
  const metadata = { name: KEY, namespace, ownerReferences: [owner] }
  const object = { apiVersion: 'v1', kind: 'Secret', metadata, data }
  await applyObject(writing, { resource: RESOURCES.Secret, object, manager: FIELD_MANAGER })
}

async function readIfThere<T>({ client }: Writing, path: string): Promise<T | undefined> {
  try {
    return await client.request<T>({ path })
  } catch (error) {
    if (isStatus(error, 404)) return undefined
    throw error
  }
}
