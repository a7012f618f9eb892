// Pure. Decides whether two Services may share an address: both have the same sharing key, no port in
// common, and, unless their pool has `localSharing`, the same way of choosing nodes for their traffic.
import { hash } from 'node:crypto'
import { ALLOW_SHARED_IP, userAnnotation } from '../api/annotations.ts'
import { isLocalOnly, type Service } from '../api/core.ts'
import { selectorOfLabels } from '../api/fields/selector.ts'

export interface SharingTerms {
  /** The value of the annotation `allow-shared-ip`; empty: the Service shares with no other. */
  readonly sharing: string
  readonly namespace: string
  /**
   * Must be equal for all Services of an address. With externalTrafficPolicy Local, a node attracts
   * traffic for its own Pods only, so all the Services must select the same Pods. With Cluster, every
   * node serves every Service, and this is empty.
   */
  readonly backend: string
  /** Sorted. */
  readonly ports: readonly PortCode[]
}

/** A port with its protocol. A Service may have thousands, and numbers are many times quicker to sort and compare than texts. */
export type PortCode = number

/** The API server accepts no others. */
const PROTOCOLS = ['TCP', 'UDP', 'SCTP']

const codeOf = ({ protocol, port }: Service['spec']['ports'][number]): PortCode =>
  4 * port + PROTOCOLS.indexOf(protocol) + 1

const printPort = (code: PortCode): string =>
  `${PROTOCOLS[(code % 4) - 1] ?? 'unknown'}/${Math.floor(code / 4)}`

export const sharingKeyOf = ({ metadata }: Service): string =>
  userAnnotation(metadata.annotations, ALLOW_SHARED_IP) ?? ''

export function sharingTermsOf(service: Service): SharingTerms {
  const { metadata, spec } = service
  return {
    sharing: sharingKeyOf(service),
    namespace: metadata.namespace ?? '',
    // A Service without a selector has unknown endpoints, so it must not match the empty text of Cluster.
    backend: isLocalOnly(spec) ? `local:${selectorOfLabels(spec.selector).text}` : '',
    ports: spec.ports.map(codeOf).sort((a, b) => a - b),
  }
}

export type SharingObstacle = 'addressInUse' | 'sharedPolicyDiffers' | 'sharedPortInUse'

export interface SharingRules {
  /** The pool has `localSharing`. */
  readonly takesAnyBackend?: boolean
  /**
   * One of the Services does not have the address yet. Equal selectors in two namespaces select different Pods, so it cannot
   * join. Two such Services that have an address together keep it, and the speakers apply the rule of `localSharing`.
   */
  readonly isJoining?: boolean
}

/** Why two Services cannot share an address; undefined when they can. `why` names everything that has to change. */
export function whyNotShared(
  a: SharingTerms,
  b: SharingTerms,
  rules: SharingRules = {},
): { readonly because: SharingObstacle; readonly why: string } | undefined {
  const port = commonPort(a.ports, b.ports)
  const whyNoKey = whyKeysDiffer(a.sharing, b.sharing)
  const whyOtherPods = whyPodsDiffer(a, b, rules)
  if (!whyNoKey && !whyOtherPods && port === undefined) return undefined
  const why = [port && `both use port ${printPort(port)}`, whyOtherPods, whyNoKey]
  const because = whyNoKey ? 'addressInUse' : port ? 'sharedPortInUse' : 'sharedPolicyDiffers'
  return { because, why: why.filter(Boolean).join(', and ') }
}

/** The lowest one. It reads both lists once, side by side. */
function commonPort(a: readonly PortCode[], b: readonly PortCode[]): PortCode | undefined {
  let [inA, inB] = [0, 0]
  while (inA < a.length && inB < b.length) {
    if (a[inA] === b[inB]) return a[inA]
    if (a[inA]! < b[inB]!) inA++
    else inB++
  }
  return undefined
}

function whyPodsDiffer(a: SharingTerms, b: SharingTerms, rules: SharingRules): string | undefined {
  if (rules.takesAnyBackend) return undefined
  if (a.backend !== b.backend)
    return 'their externalTrafficPolicy or pod selectors differ while the pool lacks localSharing'
  if (!rules.isJoining || a.backend === '' || a.namespace === b.namespace) return undefined
  return 'they have the policy Local and Pods in different namespaces while the pool lacks localSharing'
}

function whyKeysDiffer(a: string, b: string): string | undefined {
  if (a === '' || b === '') return 'both need the annotation allow-shared-ip'
  return a === b ? undefined : 'their values of allow-shared-ip differ'
}

const PRINTED_PORTS_MAX = 100
const DIGESTS = new WeakMap<readonly PortCode[], string>()

/** Equal for equal terms of one namespace, and short however many ports they have. */
export function printSharingTerms({ sharing, backend, ports }: SharingTerms): string {
  if (ports.length <= PRINTED_PORTS_MAX)
    return JSON.stringify([sharing, backend, ports.map(printPort).sort()])
  const digest = DIGESTS.getOrInsertComputed(ports, () => hash('sha256', ports.join()))
  return JSON.stringify([sharing, backend, digest])
}
