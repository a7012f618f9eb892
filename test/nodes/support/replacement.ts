// Pure. The limits for what a cluster loses while the Pods with the BGP session of one node are replaced. As
// docs/from-metallb.md says, only that node loses its routes, and only for some seconds.
import type { Figure } from '../../support/harness/limit.ts'
import type { NodeName } from './network.ts'
import type { Outage } from './router-log.ts'

export interface Replacement {
  readonly node: NodeName
  /** Of that node's session, from the router's log. */
  readonly outages: readonly Pick<Outage, 'ms'>[]
  /** For each node: how long it lacked a learned route, or its Pod did not answer. */
  readonly losses: readonly {
    readonly node: NodeName
    readonly what: string
    readonly ms: number
  }[]
}

/** A new Pod starts and connects in less than a minute, which the page plans for the whole step of a node. */
const NO_SESSION_MS = 60_000
/** Routes leave just before their session, and follow it after FRR's next update and a client's next attempt. */
const AROUND_SESSION_MS = 10_000
/** A client waits so long for an answer. */
const UNNOTICED_MS = 3_000

export function figuresOfReplacement({ node, outages, losses }: Replacement): Figure[] {
  const downMs = outages.reduce((sum, { ms }) => sum + ms, 0)
  return [
    { what: `${node}: no session`, value: downMs, limit: NO_SESSION_MS, unit: 'ms' },
    ...losses.map(
      (loss): Figure => ({
        what: `${loss.node}: ${loss.what}`,
        value: loss.ms,
        limit: loss.node === node ? downMs + AROUND_SESSION_MS : UNNOTICED_MS,
        unit: 'ms',
      }),
    ),
  ]
}
