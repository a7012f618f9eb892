// Pure. Creates a Secret of a known name. RBAC cannot restrict a POST to a name, and an account that may create any
// Secret can get the token of every other account in its namespace. It can restrict server-side apply.
import type { ApiRequest } from '../client/client.ts'
import { pathOf, RESOURCES } from '../client/resources.ts'

export interface NewSecret {
  readonly namespace: string
  readonly name: string
  /** In base64. */
  readonly data: Readonly<Record<string, string>>
  readonly ownerReferences?: readonly object[]
}

/** No object has this version, so the API server rejects the apply (409) when the Secret exists. */
const NO_VERSION = '1'

export async function createSecret(
  send: (request: ApiRequest) => Promise<unknown>,
  { data, ...place }: NewSecret,
): Promise<void> {
  const { namespace, name } = place
  // Labels and type as in the manifests, so that applying them later causes no conflict.
  const labels = { app: 'metallb', 'app.kubernetes.io/name': 'metallb' }
  const metadata = { ...place, labels }
  const body = { apiVersion: 'v1', kind: 'Secret', metadata, type: 'Opaque', data }
  await send({
    method: 'PATCH',
    patch: 'apply',
    path: pathOf(RESOURCES.Secret, { namespace, name }),
    query: { fieldManager: 'metallb-controller' },
    body: { ...body, metadata: { ...metadata, resourceVersion: NO_VERSION } },
  })
}
