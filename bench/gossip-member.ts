// One process of the benchmark `gossip`: the gossip of a speaker, without the rest of it. It takes the speaker's flags
// after its node's name, and talks to the benchmark over Node's channel between processes.
import { parseFlags } from '../src/program/flags.ts'
import { openLog } from '../src/program/log.ts'
import { gossipFlags, openGossip } from '../src/speaker/layer2/gossip.ts'
import { wallNow } from './measure.ts'

/** `bgp`: no Service uses layer 2. `standby`: other nodes answer for all its addresses. */
export type MemberRole = 'bgp' | 'standby' | 'owner'

export interface MemberReport {
  readonly alive: readonly string[]
  readonly packets: number
  readonly lines: number
  /** How often the fast detector of this member has called another one dead. */
  readonly accusations: number
  /** Each time that this member took another one for dead, in milliseconds since 1970. */
  readonly deaths: readonly { readonly node: string; readonly at: number }[]
}

const [node = '', ...args] = process.argv.slice(2)
const flags = { ...parseFlags(gossipFlags, args, {}).flags, namespace: '', once: false }
const { signal } = new AbortController()
const gossip = (await openGossip({ flags, node, log: openLog('info'), signal }))!
const deaths: MemberReport['deaths'][number][] = []
let alive = gossip.alive()

gossip.on('change', () => {
  for (const lost of alive.difference(gossip.alive())) deaths.push({ node: lost, at: wallNow() })
  alive = gossip.alive()
})

function become(role: MemberRole): void {
  const candidacy = { unable: new Set<string>(), lans: '', isMute: false }
  gossip.setOwner(role === 'owner')
  gossip.joinElection({ ...candidacy, ...(role === 'bgp' && { isLayer2Unused: true }) })
}

process.on('message', (order: MemberRole | 'report') => {
  if (order !== 'report') become(order)
  const { packetsIn, packetsOut, lines, happened } = gossip.counters()
  const report: MemberReport = {
    alive: [...alive],
    packets: packetsIn + packetsOut,
    lines,
    accusations: happened.accused ?? 0,
    deaths,
  }
  process.send!(report)
})
process.on('disconnect', () => process.exit())
