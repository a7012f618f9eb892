// Measures the time from writing a file to the UPDATE at a real neighbor, through the controller, the speaker
// and each version of FRR. A second node gets the same changes by frr-reload.py, where the version has it.

import { join } from 'node:path'
import {
  COMMUNITY,
  fillWith,
  NEIGHBOR,
  openWholeNode,
  type WholeNode,
} from '../test/net/support/whole-node.ts'
import { eventually } from '../test/support/harness/eventually.ts'
import { advertisementText, serviceText } from '../test/support/objects/many-services.ts'
import { type FrrVersion, frrVersions } from '../test/support/site/frr-versions.ts'
import { openSite } from '../test/support/site/site.ts'
import { anyExists } from '../tools/setup/packages.ts'
import { type Bench, type BenchOptions, type Row, wallNow } from './measure.ts'
import { buildProgram, type Program } from './program.ts'
import { FRR_RELOAD, Reloaded } from './reloaded.ts'

export const bench: Bench = {
  about: 'from a file to the UPDATE at the neighbour, beside frr-reload.py',
  whyNot: async () => {
    const versions = await frrVersions()
    return versions.find(({ missing }) => missing !== undefined)?.missing
  },
  run: async (options) => {
    await using program = await buildProgram()
    const rows: Row[] = []
    for (const version of await frrVersions()) {
      for (const present of options.quick ? [0, 1000] : [0, 1000, 5000]) {
        const name = `${version.name}, ${present} Services present`
        if (!options.wants(name)) continue
        options.say(name)
        const measured = await measureWith({ program, version, present }, options)
        rows.push(...measured.map((row) => ({ ...row, what: `${version.name}: ${row.what}` })))
      }
    }
    return rows
  },
}

/** The allowed median from the file to the UPDATE in milliseconds, by the number of Services present. */
const BUDGETS: Readonly<Record<number, number>> = { 0: 100, 1000: 100, 5000: 200 }
const BURST = 1000
const BURST_BUDGET_SECONDS = 3

interface Measured {
  readonly program: Program
  readonly version: FrrVersion
  /** The number of Services that the node announces all the time. */
  readonly present: number
}

async function measureWith(
  { program, version, present }: Measured,
  { quick }: BenchOptions,
): Promise<Row[]> {
  await using stack = new AsyncDisposableStack()
  const node = stack.use(await openWholeNode(version))
  await fillWith(node, 'web', present)
  await node.start(program.entry)
  await node.hearing.counts(present)
  const text = await settledConf(node, present)
  const twin = await openTwin(stack, version)
  if (twin) {
    await twin.reload(text)
    await twin.hearing.established()
    await twin.hearing.counts(present)
  }
  const stage = new Stage(node, twin, present)
  for (let round = 0; round < (quick ? 5 : 20); round++) await stage.oneMore(round)
  for (let round = 0; round < (quick ? 1 : 3); round++) await stage.oneMoreTwice(round)
  for (let round = 0; present > 0 && round < (quick ? 1 : 3); round++)
    await stage.otherCommunity(round)
  if (present === 0) await stage.burst()
  return stage.rows()
}

async function openTwin(
  stack: AsyncDisposableStack,
  version: FrrVersion,
): Promise<Reloaded | undefined> {
  const hasProgram = await anyExists([join(version.root ?? '/', FRR_RELOAD)])
  return hasProgram ? await Reloaded.open(stack.use(await openSite(version))) : undefined
}

/** Waits until frr.conf has this many networks, and returns it. Ferrule writes the file after FRR runs it. */
const settledConf = (node: WholeNode, networks: number) =>
  eventually(async () => {
    const text = await node.confText()
    const found = text.match(/^ +network /gm)?.length ?? 0
    if (found !== networks) throw new Error(`frr.conf has ${found} networks, not ${networks}`)
    return text
  })

class Stage {
  readonly #node: WholeNode
  readonly #twin: Reloaded | undefined
  readonly #present: number
  readonly #ferrule = new Map<string, number[]>()
  readonly #frrReload = new Map<string, number[]>()

  constructor(node: WholeNode, twin: Reloaded | undefined, present: number) {
    this.#node = node
    this.#twin = twin
    this.#present = present
  }

  /** Adds a Service, waits for its route, and removes the Service again. */
  async oneMore(round: number): Promise<void> {
    const { prefix, at, file } = await this.#add(`one-${round}`)
    note(this.#ferrule, 'one more Service → address in its status', wallNow() - at)
    note(this.#ferrule, 'one more Service → UPDATE', (await this.#node.hearing.hears(prefix)) - at)
    await settledConf(this.#node, this.#present + 1)
    const removedAt = wallNow()
    await this.#node.remove(file)
    const gone = await this.#node.hearing.hearsWithdrawn(prefix)
    note(this.#ferrule, 'one Service less → withdrawal', gone - removedAt)
    await settledConf(this.#node, this.#present)
  }

  /** Does the same, and gives the text of each step to frr-reload.py on the second node. */
  async oneMoreTwice(round: number): Promise<void> {
    const twin = this.#twin
    if (!twin) return
    const { prefix, file } = await this.#add(`two-${round}`)
    await this.#node.hearing.hears(prefix)
    const { hearing } = twin
    const before = await twin.reload(await settledConf(this.#node, this.#present + 1))
    note(this.#frrReload, 'one more Service → UPDATE', (await hearing.hears(prefix)) - before)
    await this.#node.remove(file)
    await this.#node.hearing.hearsWithdrawn(prefix)
    const removedAt = await twin.reload(await settledConf(this.#node, this.#present))
    const gone = await hearing.hearsWithdrawn(prefix)
    note(this.#frrReload, 'one Service less → withdrawal', gone - removedAt)
  }

  /** Changes the community of all routes on both nodes. */
  async otherCommunity(round: number): Promise<void> {
    const name = (at: number) => (at < 0 ? COMMUNITY : `64513:${200 + at}`)
    const [before, after] = [name(round - 1), name(round)]
    const at = wallNow()
    await this.#node.write('advertisement.yaml', advertisementText(after))
    await this.#noteCommunity(this.#ferrule, this.#node.hearing, after, at)
    if (!this.#twin) return
    const reloadedAt = await this.#twin.replaceCommunity(before, after)
    await this.#noteCommunity(this.#frrReload, this.#twin.hearing, after, reloadedAt)
  }

  async burst(): Promise<void> {
    await fillWith(this.#node, 'burst', BURST)
    const at = wallNow()
    const last = await this.#node.hearing.counts(this.#present + BURST)
    note(this.#ferrule, `${BURST} Services at once → all, after the last file`, last - at)
    const text = await settledConf(this.#node, this.#present + BURST)
    if (!this.#twin) return
    const reloadedAt = await this.#twin.reload(text)
    const lastThere = await this.#twin.hearing.counts(this.#present + BURST)
    const what = `${BURST} Services at once → all, after the last file`
    note(this.#frrReload, what, lastThere - reloadedAt)
  }

  rows(): Row[] {
    return [...this.#ferrule].map(([what, samples]) => {
      const frrReload = this.#frrReload.get(what)
      const baseline = frrReload && { what: 'frr-reload.py, applying alone', samples: frrReload }
      const budget = budgetOf(what, this.#present)
      return {
        what: `${what}, ${this.#present} present`,
        unit: 'ms',
        samples,
        ...(baseline ? { baseline } : {}),
        ...(budget === undefined ? {} : { budget }),
      } as const
    })
  }

  async #add(name: string): Promise<{ prefix: string; at: number; file: string }> {
    const file = `${name}.yaml`
    const at = wallNow()
    await this.#node.write(file, serviceText(name, NEIGHBOR.node))
    return { prefix: `${await this.#node.addressOf(name)}/32`, at, file }
  }

  async #noteCommunity(
    into: Map<string, number[]>,
    hearing: WholeNode['hearing'],
    community: string,
    at: number,
  ): Promise<void> {
    const times = await eventually(() => {
      const routes = [...hearing.table.values()]
      const changed = routes.filter(({ route }) => route.communities.includes(community))
      if (changed.length < this.#present) throw new Error(`${changed.length} have ${community}`)
      return changed.map((one) => one.at - at)
    }, 60_000)
    note(into, 'another community → first UPDATE', Math.min(...times))
    note(into, 'another community → last UPDATE', Math.max(...times))
  }
}

function note(into: Map<string, number[]>, what: string, ms: number): void {
  const list = into.get(what) ?? []
  into.set(what, list)
  list.push(ms)
}

function budgetOf(what: string, present: number): number | undefined {
  if (what.endsWith('status')) return 20
  if (what.startsWith('one')) return BUDGETS[present]
  return what.startsWith(String(BURST)) ? BURST_BUDGET_SECONDS * 1000 : undefined
}
