// Pure. Reads frr.conf for `ferrule status`: the sessions it asks for, and the lines that FRR does not run
// that way. The speaker keeps file and daemons equal, so a difference means that a person changed FRR by
// hand, or that the speaker has stopped working.
import {
  type HoldFallback,
  isFallback,
  type SessionTimers,
} from '../../api/specs/bgp-peer-rules.ts'
import { withoutSecrets } from '../../config/raw-text/masks.ts'
import { type LineEffect, overlayOf } from '../raw/effects.ts'
import { splitConf } from '../raw/split.ts'
import type { SessionPlace } from '../sessions/sessions.ts'
import { DAEMONS, type Daemon } from '../syntax/grammar.ts'
import { type ConfigTree, ownedBy, parseTree, renderTree, subtractTree } from '../syntax/tree.ts'

/** Lines with the contexts around them, as FRR prints them, without passwords. */
export interface Drift {
  readonly daemon: Daemon
  /** In frr.conf, but the daemon does not run it. */
  readonly missing: readonly string[]
  /** The daemon runs it, but frr.conf does not have it. */
  readonly extra: readonly string[]
}

/** Compares only the daemons in `running`: those that answered. `stored` is what the speaker measured for the raw text. */
export function driftOf(
  conf: string,
  running: ReadonlyMap<Daemon, ConfigTree>,
  stored?: readonly LineEffect[],
): Drift[] {
  const { own, raw } = splitConf(conf)
  // Any line may be missing or added on purpose.
  if (raw !== '' && !stored) return []
  const wanted = parseTree(own, overlayOf(stored ?? []))
  return DAEMONS.flatMap((daemon) => {
    const runs = running.get(daemon)
    if (!runs) return []
    const part = ownedBy(daemon, wanted)
    const [missing, extra] = [linesOf(subtractTree(part, runs)), linesOf(subtractTree(runs, part))]
    return missing.length + extra.length > 0 ? [{ daemon, missing, extra }] : []
  })
}

const linesOf = (tree: ConfigTree): string[] =>
  withoutSecrets(renderTree(tree))
    .split('\n')
    .filter((line) => line !== '')

/** `ferrule status` lists these when the speaker does not answer. */
export interface ConfSession extends SessionPlace {
  /** Name of the BGPPeer, from the neighbor's description; without one, the neighbor itself. */
  readonly name: string
  /** BFD profile; empty for BFD without a profile, absent without BFD. */
  readonly profile?: string
  /** Absent in a file that leaves the timers to FRR's defaults. */
  readonly timers?: SessionTimers
  /** Why the timers are not Ferrule's default, although the BGPPeer has none. */
  readonly fallback?: HoldFallback
  readonly peerPort?: number
}

type ConfSessionDraft = {
  -readonly [Field in keyof ConfSession]?: ConfSession[Field]
} & SessionPlace

/** The template writes this comment in front of the timers of a neighbor. */
const FALLBACK_MARK = /^ ! (\S+) does not work with the (default hold time): (\w+)$/

/** The sessions that frr.conf asks for, in the order of the file. */
export function sessionsOfConf(text: string): ConfSession[] {
  const found = new Map<string, ConfSessionDraft>()
  let vrf = 'default'
  for (const line of text.split('\n')) {
    const router = /^router bgp \d+(?: (?:vrf|view) (\S+))?/.exec(line)
    if (router) vrf = router[1] ?? 'default'
    const [, peer = '', what = '', rest = ''] =
      /^ neighbor (\S+) (\S+)(?: (.*))?$/.exec(line) ?? FALLBACK_MARK.exec(line) ?? []
    const isDeclared =
      what === 'remote-as' || (what === 'interface' && rest.startsWith('remote-as'))
    const key = `${vrf} ${peer}`
    if (isDeclared) found.set(key, { vrf, peer, ...found.get(key) })
    const session = found.get(key)
    if (!session) continue
    if (what === 'description') session.name = rest
    if (what === 'default hold time' && isFallback(rest)) session.fallback = rest
    if (what === 'port') session.peerPort = Number(rest)
    const [, keepalive, hold] = /^(\d+) (\d+)$/.exec(what === 'timers' ? rest : '') ?? []
    if (hold) session.timers = { keepaliveSeconds: Number(keepalive), holdSeconds: Number(hold) }
    if (what === 'bfd') session.profile = /^profile (\S+)/.exec(rest)?.[1] ?? session.profile ?? ''
  }
  return [...found.values()].map((draft) => ({ ...draft, name: draft.name ?? draft.peer }))
}
