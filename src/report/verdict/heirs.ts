// Pure. Whether other nodes carry the Services that leave an avoided node: the usual verdict, on the reports of those nodes alone.
import { type Evidence, evidenceIn, type SpeakerReports } from './evidence.ts'
import type { AddressVerdict, VerdictCause } from './findings.ts'
import { decideVerdicts, only, type VerdictScope, type VerdictWorld } from './verdicts.ts'

export interface HeirQuestion {
  readonly node: string
  /** The nodes that are alive and not avoided. */
  readonly heirs: readonly string[]
  /** The keys of the Services that they should carry now. */
  readonly leaving: readonly string[]
}

/** Services with an address that no heir is seen to announce. */
export interface HeirGap {
  readonly services: readonly string[]
  /** That of the first one. */
  readonly cause: VerdictCause
  /** The routers have them only from the avoided node. Otherwise that is unknown, or no node announces them. */
  readonly isNeeded: boolean
}

type HeirWorld = Omit<VerdictWorld, 'decisions'>

/** Returns the worse kind of gap, if there are both. */
export function findHeirGap(
  world: HeirWorld,
  { node, heirs, leaving }: HeirQuestion,
  reports: SpeakerReports,
): HeirGap | undefined {
  const evidence = evidenceIn(reports, world)
  const services = new Set(leaving)
  const verdictsOf = (nodes: readonly string[]) =>
    verdictsAmong(world, evidence, { services, nodes: new Set(nodes) })
  const sent = verdictsOf([node]).filter(({ bgp }) => bgp.length > 0)
  const own = new Set(sent.map(({ address }) => address))
  // On layer 2 one node answers, and it may be avoided, too.
  const others = verdictsOf([...evidence.nodes.keys()].filter((name) => name !== node))
  const answered = new Set(
    others.filter(({ layer2 }) => layer2.length > 0).map(({ address }) => address),
  )
  const open = (heirs.length > 0 ? verdictsOf(heirs) : others).filter(
    ({ state, address }) => state !== 'announced' && !answered.has(address),
  )
  const needed = open.filter(({ state, address }) => state === 'notAnnounced' && own.has(address))
  const gap = needed.length > 0 ? needed : open
  if (gap.length === 0) return undefined
  const keys = [...new Set(gap.map(({ service }) => service))]
  return { services: keys, cause: gap[0]!.cause!, isNeeded: needed.length > 0 }
}

function verdictsAmong(
  world: HeirWorld,
  evidence: Evidence,
  scope: Required<VerdictScope>,
): (AddressVerdict & { readonly service: string })[] {
  const names = scope.nodes
  const theirs = <Report extends { readonly node: string }>(
    all: ReadonlyMap<string, readonly Report[]>,
  ) => new Map([...all].map(([key, list]) => [key, list.filter(({ node }) => names.has(node))]))
  const verdicts = decideVerdicts(
    { ...world, decisions: () => [] },
    {
      ...evidence,
      nodes: only(evidence.nodes, names),
      routes: theirs(evidence.routes),
      answers: theirs(evidence.answers),
      conflicts: theirs(evidence.conflicts),
      unanswered: theirs(evidence.unanswered),
    },
    scope,
  )
  return [...verdicts.values()].flatMap(({ service, addresses }) =>
    addresses.map((verdict) => ({ ...verdict, service })),
  )
}
