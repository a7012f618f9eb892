// Pure. Asks the API server whether the owner of a token may read a path of Ferrule's HTTP server, like
// `/metrics`. Kubernetes' own servers ask in the same way: first a TokenReview, then a SubjectAccessReview.
import type { ApiRequest, Client } from './client/client.ts'

export interface Caller {
  readonly token: string
  /** As a ClusterRole names it under `nonResourceURLs`. */
  readonly path: string
}

interface TokenReview {
  readonly status?: { readonly authenticated?: boolean; readonly user?: User }
}

interface User {
  readonly username?: string
  readonly uid?: string
  readonly groups?: readonly string[]
  readonly extra?: Readonly<Record<string, readonly string[]>>
}

interface SubjectAccessReview {
  readonly status?: { readonly allowed?: boolean }
}

/** Both questions together must fit into a scrape: Prometheus waits 10 s by default. */
const LIMITS = { timeoutMs: 4_000, connectMs: 2_000 } as const

/** Throws when the API server does not answer. No error contains the token. */
export async function reviewCaller(
  client: Client,
  { token, path }: Caller,
): Promise<'allowed' | 'denied' | 'unknown'> {
  // Without `audiences` the API server accepts only tokens that were issued for itself.
  const { status: known } = await client.request<TokenReview>(
    question('authentication.k8s.io', 'TokenReview', { token }),
  )
  if (known?.authenticated !== true || !known.user) return 'unknown'
  const { username: user, uid, groups, extra } = known.user
  const nonResourceAttributes = { path, verb: 'get' }
  const { status: access } = await client.request<SubjectAccessReview>(
    question('authorization.k8s.io', 'SubjectAccessReview', {
      user,
      uid,
      groups,
      extra,
      nonResourceAttributes,
    }),
  )
  return access?.allowed === true ? 'allowed' : 'denied'
}

function question(group: string, kind: string, spec: object): ApiRequest {
  const apiVersion = `${group}/v1`
  const path = `/apis/${apiVersion}/${kind.toLowerCase()}s`
  const body = { apiVersion, kind, spec }
  return { method: 'POST', path, body, isQuestion: true, ...LIMITS }
}
