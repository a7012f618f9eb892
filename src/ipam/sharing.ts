// Pure. Decides whether two Services may share an address: both have the same sharing key, no port in
// common, and, unless their pool has `localSharing`, the same way of choosing nodes for their traffic.
import { ALLOW_SHARED_IP, userAnnotation } from '../api/annotations.ts'
import { isLocalOnly, type Service } from '../api/core.ts'
import { selectorOfLabels } from '../api/fields/selector.ts'

export interface SharingTerms {
  /** The value of the annotation `allow-shared-ip`; empty: the Service shares with no other. */
  readonly sharing: string
  /**
   * Must be equal for all Services of an address. With externalTrafficPolicy Local, a node attracts
   * traffic for its own Pods only, so all the Services must select the same Pods. With Cluster, every
   * node serves every Service, and this is empty.
   */
  readonly backend: string
  /** Such as `TCP/80`; sorted, without duplicates. */
  readonly ports: readonly string[]
}

export function sharingTermsOf({ metadata, spec }: Service): SharingTerms {
  const ports = spec.ports.map(({ protocol, port }) => `${protocol}/${port}`)
  return {
    sharing: userAnnotation(metadata.annotations, ALLOW_SHARED_IP) ?? '',
    // A Service without a selector has unknown endpoints, so it must not match the empty text of Cluster.
    backend: isLocalOnly(spec) ? `local:${selectorOfLabels(spec.selector).text}` : '',
    ports: [...new Set(ports)].sort(),
  }
}

export type SharingObstacle = 'addressInUse' | 'sharedPolicyDiffers' | 'sharedPortInUse'

/** Why two Services cannot share an address; undefined when they can. `why` names everything that has to change. */
export function whyNotShared(
  a: SharingTerms,
  b: SharingTerms,
  { takesAnyBackend = false } = {},
): { readonly because: SharingObstacle; readonly why: string } | undefined {
  const port = a.ports.find((port) => b.ports.includes(port))
  const whyNoKey = whyKeysDiffer(a.sharing, b.sharing)
  const isBackendSame = takesAnyBackend || a.backend === b.backend
  if (!whyNoKey && isBackendSame && port === undefined) return undefined
  const why = [
    port && `both use port ${port}`,
    !isBackendSame &&
      'their externalTrafficPolicy or pod selectors differ while the pool lacks localSharing',
    whyNoKey,
  ]
  const because = whyNoKey ? 'addressInUse' : port ? 'sharedPortInUse' : 'sharedPolicyDiffers'
  return { because, why: why.filter(Boolean).join(', and ') }
}

function whyKeysDiffer(a: string, b: string): string | undefined {
  if (a === '' || b === '') return 'both need the annotation allow-shared-ip'
  return a === b ? undefined : 'their values of allow-shared-ip differ'
}

export const printSharingTerms = (terms: SharingTerms): string =>
  JSON.stringify([terms.sharing, terms.backend, terms.ports])
