// Pure. Judges the prefixes that FRR sends a neighbor beyond the plan. Raw text may originate prefixes of its own, with `network`,
// `redistribute` and the like. But a learned route, and a prefix that is planned for other neighbors only, are faults.
import type { PeerSession, SentPrefixes } from '../../frr/sessions/sessions.ts'
import type { FrrModel } from '../../render/model.ts'

export interface Surplus {
  /** All raw text of the node, for which `ofText` holds. */
  readonly text: string
  /** Numbers of prefixes that the text originates. With them the speaker need not ask FRR again and again. */
  readonly ofText: PeerSession['sent']
  /** Unplanned in the last answer. FRR may still have been withdrawing them. */
  readonly suspects: readonly string[]
  /** The last answer was the first with suspects, so the next one should come soon. */
  readonly isFirstSight: boolean
  readonly unplanned: readonly string[]
}

const NO_SURPLUS = { ofText: { 4: 0, 6: 0 }, suspects: [], isFirstSight: false, unplanned: [] }

/** Only an answer ends a fault: the numbers also match while FRR has not sent a new Service yet. */
export const isAsPlanned = (
  { sent, wanted }: PeerSession,
  { ofText, unplanned }: Surplus,
): boolean =>
  unplanned.length === 0 && sent[4] === wanted[4] + ofText[4] && sent[6] === wanted[6] + ofText[6]

export const rawTextOf = ({ extras, texts }: FrrModel): string =>
  [extras, ...texts.map(({ text }) => text)].join('').trim()

export interface SurplusInput {
  readonly frr: FrrModel
  readonly session: PeerSession
  /** FRR's answer, if a new one has come while FRR runs the plan. */
  readonly sent: SentPrefixes | undefined
}

export function stepSurplus(before: Surplus | undefined, input: SurplusInput): Surplus {
  const { frr, session, sent } = input
  const text = rawTextOf(frr)
  const none = { ...NO_SURPLUS, text }
  if (!before || !session.isUp) return none
  const last = before.text === text ? before : { ...before, text, ofText: none.ofText }
  if (isAsPlanned(session, last)) return { ...none, ofText: last.ofText }
  // An answer may be older than a new text.
  if (!sent || last !== before) return last
  const planned = plannedPrefixes(frr, session.name)
  const isAllowed = (prefix: string) =>
    planned.get(prefix) ?? (text !== '' && sent.get(prefix) === 'local')
  const suspects = [...sent.keys()].filter((prefix) => !isAllowed(prefix))
  if (suspects.length > 0) return withSuspects(last, suspects)
  const isComplete = [...planned].every(([prefix, isWanted]) => !isWanted || sent.has(prefix))
  const more = (family: 4 | 6) => Math.max(0, session.sent[family] - session.wanted[family])
  return isComplete && text !== '' ? { ...none, ofText: { 4: more(4), 6: more(6) } } : none
}

/** Suspects become faults when FRR has withdrawn none of them between two answers. */
function withSuspects(last: Surplus, suspects: readonly string[]): Surplus {
  const still = new Set(suspects)
  const hasStayed = last.suspects.every((prefix) => still.has(prefix))
  const unplanned = hasStayed ? last.suspects : last.unplanned.filter((prefix) => still.has(prefix))
  return { ...last, suspects, unplanned, isFirstSight: last.suspects.length === 0 }
}

/** Each prefix of the peer's router → whether the peer should get it. */
export function plannedPrefixes({ routers }: FrrModel, name: string): Map<string, boolean> {
  return new Map(
    routers.flatMap(({ neighbors, networks }) => {
      const id = neighbors.find(({ peer }) => peer.name === name)?.id
      if (id === undefined) return []
      return networks.map((network) => [network.prefix, network.class.members.has(id)] as const)
    }),
  )
}
