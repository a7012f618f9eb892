// Measures how soon each router stops using a node when the node's Pod or one of its containers ends, and how
// soon it uses the node again. Prints a table.
//   node test/containerlab/kills-measure.ts [ROUNDS] [--graceful-restart]
import { readSamples } from '../../tools/lab/demo.ts'
import { type Fleet, openFleet } from './support/fleet.ts'
import { allUp } from './support/fleet-checks.ts'
import { KILLS, type Kill, type Reaction, reactionsTo } from './support/kills.ts'

const flags = process.argv.slice(2)
const rounds = Number(flags.find((flag) => /^\d+$/.test(flag)) ?? 5)
const isGraceful = flags.includes('--graceful-restart')
const ROUTE = { node: 'n1', prefix: '198.51.100.1' }

/** The demo's objects, with graceful restart for both routers if the flag is given. */
async function objects() {
  const samples = await readSamples('demo')
  const peer = 'connectTime: 2s'
  return samples.map(({ file, text }) => ({
    file,
    text: isGraceful ? text.replaceAll(peer, `${peer}\n  enableGracefulRestart: true`) : text,
  }))
}

async function measure(fleet: Fleet): Promise<Map<Kill, Reaction[]>> {
  const seen = new Map<Kill, Reaction[]>()
  for (let round = 1; round <= rounds; round++) {
    // The last two ways recreate the Pod. This resets the growing delay before a container restarts, so the
    // next round begins without it.
    for (const how of Object.keys(KILLS) as Kill[]) {
      console.error(`round ${round} of ${rounds}: ${how}`)
      seen.set(how, [...(seen.get(how) ?? []), ...(await reactionsTo(fleet, how, ROUTE))])
    }
  }
  return seen
}

function print(seen: ReadonlyMap<Kill, readonly Reaction[]>): void {
  console.log('| what happens | router | session | route gone after | back after |')
  console.log('|---|---|---|---|---|')
  for (const [how, all] of seen) {
    for (const [router, some] of Map.groupBy(all, (one) => one.router)) {
      const dropped = some.filter((one) => one.hasDropped).length
      const session =
        dropped === 0 ? 'stayed up' : dropped === some.length ? 'new' : `new in ${dropped}`
      const cells = [how, router, session, range(some, 'lostMs'), range(some, 'backMs')]
      console.log(`| ${cells.join(' | ')} |`)
    }
  }
}

function range(some: readonly Reaction[], key: 'lostMs' | 'backMs'): string {
  const values = some.flatMap((one) => one[key] ?? []).sort((a, b) => a - b)
  if (values.length === 0) return key === 'lostMs' ? 'never' : ''
  const seconds = (ms: number | undefined) => ((ms ?? 0) / 1000).toFixed(1)
  const median = values[Math.floor(values.length / 2)]
  const often = values.length === some.length ? '' : `, in ${values.length} of ${some.length}`
  return `${seconds(median)} s (${seconds(values[0])} to ${seconds(values.at(-1))}${often})`
}

await using fleet = await openFleet({
  name: 'two-makes',
  samples: await objects(),
  say: (line) => console.error(line),
})
await allUp(fleet)
print(await measure(fleet))
