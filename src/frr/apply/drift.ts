// Pure. Reads frr.conf for `ferrule status`: the sessions it asks for, and the lines that FRR does not run
// that way. The speaker keeps file and daemons equal, so a difference means that a person changed FRR by
// hand, or that the speaker has stopped working.
import {
  type HoldFallback,
  isFallback,
  type SessionTimers,
} from '../../api/specs/bgp-peer-rules.ts'
import { withoutPassword } from '../diff/router-diff.ts'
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

/** The template writes this comment in front of the lines that users append. */
export const EXTRAS_MARK = '! From the ConfigMap bgpextras:'

/** Compares only the daemons in `running`: those that answered. */
export function driftOf(conf: string, running: ReadonlyMap<Daemon, ConfigTree>): Drift[] {
  const wanted = parseTree(conf)
  const mark = conf.indexOf(EXTRAS_MARK)
  const extras = mark < 0 ? undefined : parseTree(conf.slice(mark))
  return DAEMONS.flatMap((daemon) => {
    const runs = running.get(daemon)
    if (!runs) return []
    const own = ownedBy(daemon, wanted)
    const missing = subtractTree(own, runs)
    // FRR may print users' lines differently from how they were written. So with extras in the file, a
    // missing user's line means nothing, and an extra line may be a user's line in FRR's form.
    const lines = linesOf(extras ? subtractTree(missing, ownedBy(daemon, extras)) : missing)
    const beyond = extras ? [] : linesOf(subtractTree(runs, own))
    return lines.length + beyond.length > 0 ? [{ daemon, missing: lines, extra: beyond }] : []
  })
}

const linesOf = (tree: ConfigTree): string[] =>
  renderTree(tree)
    .split('\n')
    .filter((line) => line !== '')
    .map(withoutPassword)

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
