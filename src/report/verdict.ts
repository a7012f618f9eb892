// Pure. Services that no node announces, and the row of a node. `ferrule status` and the status pages, of a node and of the cluster,
// all take their verdict on Services from here.
import { printCause, someNames } from '../program/words.ts'

export interface UnreachedCause {
  /** Also the reason of the condition `Announced` of the Service. */
  readonly reason:
    | 'NoAddress'
    | 'NoAdvertisement'
    | 'NoEndpoints'
    | 'AddressTaken'
    | 'SessionsDown'
    | 'NoNode'
  readonly text: string
  readonly remedy: string
}

export interface UnreachedService extends UnreachedCause {
  /** `namespace/name` */
  readonly service: string
  readonly addresses: readonly string[]
}

export interface ClusterNode {
  readonly node: string
  /** `none`: the node has no Pod of a speaker. `unknown`: the Pods may not be read. */
  readonly speaker: 'ready' | 'notReady' | 'none' | 'unknown'
  readonly version?: string | undefined
  /** Why the node attracts no traffic, or less. */
  readonly avoided?: string | undefined
  readonly sessions: number
  /** 0 while its speaker is not ready, like `layer2`. */
  readonly sessionsUp: number
  /** The number of addresses that it answers for. */
  readonly layer2: number
}

/**
 * A Service may be scaled to zero, and another program may announce a pool. Nobody is told that all is well, but scripts that
 * wait for the exit code 0 go on.
 */
export const mayBeMeant = ({ reason }: UnreachedCause): boolean =>
  reason === 'NoEndpoints' || reason === 'NoAdvertisement'

export function unreachedVerdict(all: readonly UnreachedService[]): string {
  const { service } = all.find((some) => !mayBeMeant(some)) ?? all[0]!
  return `no node announces ${service}${all.length > 1 ? ` and ${all.length - 1} more` : ''}`
}

/** One sentence for all Services with the same cause. */
export const unreachedLines = (all: readonly UnreachedService[]): string[] =>
  [...Map.groupBy(all, ({ text }) => text).values()].map((alike) => {
    const names = someNames(alike.map(({ service }) => service))
    const subject = alike.length === 1 ? `Service ${names} is` : `Services ${names} are`
    return `${subject} not announced: ${printCause(alike[0]!)}`
  })
