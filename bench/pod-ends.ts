// Measures how soon each router stops using a node when the node's Pod or one of its containers ends, and how
// soon it uses the node again. The routers are those of the topology two-makes.
import { openFleet } from '../test/containerlab/support/fleet.ts'
import { allUp } from '../test/containerlab/support/fleet-checks.ts'
import { KILLS, type Kill, type Reaction, reactionsTo } from '../test/containerlab/support/kills.ts'
import { skipWithoutKubelets } from '../test/nodes/support/kubernetes.ts'
import { readSamples } from '../tools/lab/demo.ts'
import type { Bench, BenchOptions, Row } from './measure.ts'

const ROUTE = { node: 'n1', prefix: '198.51.100.1' }
const LAST_PEER_FIELD = 'connectTime: 2s'

const SET_UPS = {
  'no graceful restart': '',
  'with graceful restart': '\n  enableGracefulRestart: true',
}

export const bench: Bench = {
  about: 'how an FRR router and a BIRD router react when a Pod or a container ends',
  whyNot: async () => (await skipWithoutKubelets()) || undefined,
  run: async (options) => {
    const rows: Row[] = []
    for (const [name, field] of Object.entries(SET_UPS)) {
      if (options.wants(name)) rows.push(...rowsOf(name, await measure(field, options)))
    }
    return rows
  },
}

type KillReaction = Reaction & { readonly how: Kill }

async function measure(peerField: string, { quick, say }: BenchOptions): Promise<KillReaction[]> {
  const samples = (await readSamples('demo')).map(({ file, text }) => ({
    file,
    text: text.replaceAll(LAST_PEER_FIELD, LAST_PEER_FIELD + peerField),
  }))
  await using fleet = await openFleet({ name: 'two-makes', samples, say })
  await allUp(fleet)
  const reactions: KillReaction[] = []
  for (let round = 1; round <= (quick ? 1 : 5); round++) {
    // The last two ways recreate the Pod. This resets the growing delay before a container restarts, so the
    // next round begins without it.
    for (const how of Object.keys(KILLS) as Kill[]) {
      say(`round ${round}: ${how}`)
      for (const reaction of await reactionsTo(fleet, how, ROUTE))
        reactions.push({ ...reaction, how })
    }
  }
  return reactions
}

/** A router that never lost the route has no row. */
function rowsOf(setUp: string, reactions: readonly KillReaction[]): Row[] {
  const groups = Map.groupBy(reactions, ({ how, router }) => `${setUp}, ${how}, ${router}`)
  const rows = [...groups].flatMap(([name, alike]): Row[] => [
    {
      what: `${name}: route gone`,
      unit: 'ms',
      samples: alike.flatMap(({ lostMs }) => lostMs ?? []),
    },
    {
      what: `${name}: route back`,
      unit: 'ms',
      samples: alike.flatMap(({ backMs }) => backMs ?? []),
    },
  ])
  return rows.filter(({ samples }) => samples.length > 0)
}
