// Pure. Everything that the probe knows about one port of one address. `probe.ts` collects it, and `path-end.ts` concludes.
import type { DeliveryFault } from '../../api/status-kinds.ts'
import type { KnockAnswer } from '../../net/knock.ts'
import type { AddressVerdict } from '../../report/verdict/findings.ts'

/**
 * Three more ends of a connection that has opened. `stalled`: nothing acknowledges its next packet. `idle`: the program
 * neither speaks nor closes. `reset`: the answer is a reset.
 */
export type SampleAnswer = KnockAnswer | 'stalled' | 'idle' | 'reset'

export interface Samples {
  /** The number of connections with each answer. */
  readonly answers: Readonly<Partial<Record<SampleAnswer, number>>>
  /** So many of them opened only after a repeated SYN. */
  readonly late: number
}

export const countOf = ({ answers }: Samples, ...some: SampleAnswer[]): number =>
  some.reduce((sum, answer) => sum + (answers[answer] ?? 0), 0)

export const totalOf = ({ answers }: Samples): number =>
  Object.values(answers).reduce((sum, count) => sum + count, 0)

/** The connections that lived beyond the handshake. */
export const livingOf = (samples: Samples): number =>
  countOf(samples, 'open', 'closed', 'idle', 'reset')

export const failingOf = (samples: Samples): number => totalOf(samples) - livingOf(samples)

/** A node port takes the same way from the node's proxy to the Pod, but does not depend on the announcement. */
export interface NodePortSamples extends Samples {
  readonly node: string
  /** `ADDRESS:PORT` */
  readonly target: string
  /** The node announces the address, so clients come through it. */
  readonly isOnPath: boolean
  /** The answer of the health port of its proxy. A refusal, too, shows that this machine reaches the node. */
  readonly health: SampleAnswer
}

/** An entry of this machine's ARP or NDP table. */
export interface NeighborEntry {
  readonly interface: string
  /** Undefined if nothing has answered. */
  readonly mac: string | undefined
}

/** The status, or what happened instead. */
export type RequestResult = number | 'hangs' | 'broken'
export type RequestResults = Readonly<
  Record<'small' | 'largeAnswer' | 'largeRequest', readonly RequestResult[]>
>

export interface PathFacts extends Samples {
  readonly verdict: AddressVerdict
  readonly port: number
  readonly nodePorts: readonly NodePortSamples[]
  /** Some connections failed, and none of a second round, which ran beside those to the node ports. */
  readonly isOver?: boolean
  readonly isLocal: boolean
  /** The ready Pods that a connection can reach. 0 for backends outside the cluster, whose number is unknown. */
  readonly pods: number
  /** One of them, for the commands that a conclusion suggests. */
  readonly pod: { readonly address: string; readonly port: number | string }
  /** This machine's address. Undefined without a route. */
  readonly source: string | undefined
  /** The Service's `loadBalancerSourceRanges`, if they leave the source out. */
  readonly excludedBy?: readonly string[] | undefined
  /** This machine is in a subnet of a node on the path. */
  readonly isBesideNodes: boolean
  /** `node` has the MAC address. `isForeign`: the speakers have reported theirs, and this is none of them. */
  readonly neighbor?:
    | (NeighborEntry & { node?: string | undefined; isForeign: boolean })
    | undefined
  /** False if no ICMP error arrived meanwhile, so that each refusal was a TCP reset. */
  readonly mayBeIcmp: boolean
  /** Those of the nodes on the path that can hit this address and this machine. */
  readonly faults: readonly (DeliveryFault & { readonly node: string })[]
  /** Only with `--probe-http`. */
  readonly http?: RequestResults | undefined
}
