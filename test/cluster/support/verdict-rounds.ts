// Plays the rounds of the drill `verdicts`: draws faults, and waits until every command, page, condition and metric says what
// the wire shows. Reports lag, so each gets a limited time to agree, and the wire must not change while they are read.
import assert from 'node:assert/strict'
import { createInterface } from 'node:readline'
import { execa } from 'execa'
import type { NodeStatusReport } from '../../../src/inspect/node-status.ts'
import type { ClusterStatusReport } from '../../../src/report/cluster-status.ts'
import type { Explanation } from '../../../src/report/explain.ts'
import { type AddressVerdict, OBJECT_CAUSES } from '../../../src/report/verdict/findings.ts'
import type { StatusReport } from '../../../src/status/status-report.ts'
import type { Netns } from '../../../tools/lab/netns.ts'
import { until } from '../../../tools/lab/until.ts'
import { type Random, seededRandom } from '../../sim/random.ts'
import { MAIN } from '../../support/repository/program.ts'
import { fetchIn } from './control-plane.ts'
import type { Layer2Node } from './layer2-cluster.ts'
import { NAMES, SHOP } from './objects.ts'
import { type DrawnFault, drawFault } from './verdict-faults.ts'
import { type OnWire, openVerdictSite, SERVICES, type VerdictSite } from './verdict-site.ts'

/** The speaker names missing routes after 10 s, and the condition follows 10 s later. */
const AGREES_WITHIN = { timeoutMs: 120_000, everyMs: 2_000 }

export interface PlayedRound {
  readonly faults: string
  /** By state: the number of addresses. */
  readonly states: Readonly<Record<string, number>>
  readonly seconds: number
}

export async function* playRounds(seed: number, rounds: number): AsyncGenerator<PlayedRound> {
  await using site = await openVerdictSite()
  await using ui = await openUi(site)
  const random = seededRandom(seed)
  const parts = { site, ui, random: seededRandom(seed) }
  const addresses = Object.values(SERVICES).flatMap(({ address }) => address!.split(','))
  const isWhole = (wire: Wire) =>
    NAMES.every((node) => wire.get('2001:db8:64::2')!.bgp.includes(node)) &&
    wire.values().every(({ bgp, layer2 }) => bgp.length + layer2.length > 0)
  await until('all Services', async () => isWhole(await site.readWire(addresses)), AGREES_WITHIN)
  await agreement({ ...parts, faults: [] })
  const healthy = withoutOwners(await site.readWire(addresses))
  for (let round = 0; round < rounds; round++) {
    const [first, second] = [drawFault(site, random), drawFault(site, random)]
    const faults = random.chance(0.6) && first.target !== second.target ? [first, second] : [first]
    const what = faults.map((fault) => fault.what).join(', and ')
    const started = performance.now()
    // A stopped speaker leaves its routes as they are, so the other fault comes first.
    for (const fault of faults.toSorted((a, b) => Number(!!a.blind) - Number(!!b.blind)))
      await fault.cause()
    const verdicts = await agreement({ ...parts, faults }).catch((error: Error) => {
      throw new Error(`seed ${seed}, round ${round + 1}: ${what}`, { cause: error.cause })
    })
    const byState = Map.groupBy(verdicts, ({ state }) => state)
    const states = Object.fromEntries([...byState].map(([state, { length }]) => [state, length]))
    yield { faults: what, states, seconds: (performance.now() - started) / 1000 }
    for (const fault of faults) await fault.undo()
    await until(
      `seed ${seed}, round ${round + 1}: the wire is as before ${what}`,
      async () => {
        assert.deepEqual(withoutOwners(await site.readWire(addresses)), healthy)
        // The wire does not show whether a speaker has started again: FRR has kept its routes.
        for (const { netns } of site.cluster.nodes)
          assert.equal((await fetchIn(netns, '/readyz')).trim(), 'ok')
        return true
      },
      AGREES_WITHIN,
    )
  }
}

/** A node whose interface has failed twice leaves its addresses to the others for three minutes. */
const withoutOwners = (wire: Wire) =>
  [...wire].map(([address, { bgp, layer2 }]) => ({ address, bgp, answers: layer2.length }))

interface Round {
  readonly site: VerdictSite
  readonly ui: { read(): Promise<StatusReport> }
  readonly faults: readonly DrawnFault[]
  /** Not the one that draws the faults, because the number of checks varies. */
  readonly random: Random
}

type Wire = ReadonlyMap<string, OnWire>
/** By name of the Service. */
type Verdicts = ReadonlyMap<string, readonly AddressVerdict[]>

async function agreement(round: Round): Promise<AddressVerdict[]> {
  const { site, ui, faults } = round
  const { cluster } = site
  const extra = faults.flatMap((fault) => (fault.extra ? [['extra', fault.extra] as const] : []))
  const written = [
    ...Object.entries(SERVICES).map(([name, { address }]) => [name, address!] as const),
    ...extra,
  ]
  const addresses = written.flatMap(([, list]) => list.split(','))
  const running = cluster.nodes.filter(
    ({ name }) => !faults.some(({ stopped }) => stopped === name),
  )
  return await until(
    'all answers agree with the wire',
    async () => {
      const wire = await site.readWire(addresses)
      // The cheap questions come first.
      const leader = await pageOf(cluster.control)
      const verdicts = verdictsIn(leader)
      assert.deepEqual([...verdicts.keys()].sort(), written.map(([name]) => name).sort())
      const all = [...verdicts.values()].flat()
      assert.deepEqual(all.map(({ address }) => address).sort(), addresses.toSorted())
      for (const verdict of all) compareWithWire(verdict, wire.get(verdict.address)!, faults)
      for (const fault of faults)
        assert.ok(hasShown(fault, wire, faults), `no effect yet: ${fault.what}`)
      await compareConditions(site, verdicts)
      const page = await ui.read()
      assertSame(verdictsIn(page), verdicts, { what: 'ui', faults })
      if (all.some(({ cause }) => cause))
        for (const { headline } of [leader, page]) assert.notEqual(headline.mood, 'well')
      for (const node of running) await compareNode(node, wire, faults)
      await compareCommands(round, verdicts)
      assert.deepEqual(await site.readWire(addresses), wire, 'the wire has changed meanwhile')
      return all
    },
    AGREES_WITHIN,
  )
}

/** FRR keeps the routes of a stopped speaker, and a node answers for its own address in any case. */
function hasShown(fault: DrawnFault, wire: Wire, faults: readonly DrawnFault[]): boolean {
  const frozen = faults.flatMap((other) => (other !== fault && other.stopped) || [])
  const own = [...wire].filter(([address]) => !faults.some(({ extra }) => extra === address))
  const withoutFrozen = ({ bgp, layer2 }: OnWire) => ({
    bgp: bgp.filter((node) => !frozen.some((some) => some === node)),
    layer2,
  })
  return fault.shows(new Map(own.map(([address, found]) => [address, withoutFrozen(found)])))
}

function compareWithWire(
  verdict: AddressVerdict,
  wire: OnWire,
  faults: readonly DrawnFault[],
): void {
  const said = `${JSON.stringify(verdict)} against ${JSON.stringify(wire)}`
  for (const protocol of ['bgp', 'layer2'] as const) {
    const blind = faults.flatMap((fault) =>
      fault.blind?.protocols.includes(protocol) ? fault.blind.node : [],
    )
    const nodes = NAMES.filter((node) => wire[protocol].includes(node))
    const known =
      verdict.state === 'notAnnounced' ? nodes : nodes.filter((node) => !blind.includes(node))
    assert.deepEqual(verdict[protocol], known, said)
  }
  assert.equal(verdict.state === 'announced', verdict.bgp.length + verdict.layer2.length > 0, said)
  if (verdict.state !== 'unknown') return
  assert.ok(faults.some(({ blind }) => blind) && verdict.cause!.reason !== 'NotConfirmed', said)
}

const verdictsIn = ({ controller }: StatusReport): Verdicts =>
  new Map(
    controller!.services.rows.map(({ service, verdicts }) => [service.split('/')[1]!, verdicts!]),
  )

/** A command cannot read the last valid version of an advertisement. It says so, and the leader knows the cause. */
function assertSame(
  ofCommand: Verdicts,
  ofLeader: Verdicts,
  { what, faults }: { readonly what: string; readonly faults: readonly DrawnFault[] },
): void {
  const isAdHidden = faults.some(({ hidesAd }) => hidesAd)
  const deferred = [...ofCommand.values()]
    .flat()
    .filter(({ cause }) => isAdHidden && cause?.text === OBJECT_CAUSES.invalidAdvertisement.text)
    .map(({ address }) => address)
  assert.deepEqual(inShort(ofCommand, deferred), inShort(ofLeader, deferred), what)
}

const inShort = (verdicts: Verdicts, withoutCause: readonly string[]): string[] =>
  [...verdicts]
    .flatMap(([name, all]) =>
      all.map(({ address, state, bgp, layer2, cause }) =>
        [name, address, state, bgp, layer2, withoutCause.includes(address) || cause?.text].join(
          ' | ',
        ),
      ),
    )
    .sort()

/** The status of the condition that follows from the verdicts on a Service. */
function statusOf(verdicts: readonly AddressVerdict[]): string {
  if (verdicts.some(({ state }) => state === 'notAnnounced')) return 'False'
  return verdicts.some(({ state }) => state === 'unknown') ? 'Unknown' : 'True'
}

async function compareConditions({ cluster }: VerdictSite, verdicts: Verdicts): Promise<void> {
  for (const { metadata, status } of await cluster.list('Service', SHOP)) {
    const own = verdicts.get(metadata.name)!
    const condition = status.conditions.find(
      ({ type }: { type: string }) => type === 'ferrule.dev/Announced',
    )
    assert.equal(condition.status, statusOf(own), `the condition of ${metadata.name}`)
    const reasons = own.map(({ cause }) => cause?.reason ?? 'Announced')
    assert.ok(reasons.includes(condition.reason), `${condition.reason} of ${metadata.name}`)
  }
}

const ferrule = (argv: readonly string[]) => execa(argv[0]!, argv.slice(1), { reject: false })
const PROGRAM = [process.execPath, MAIN]

async function compareCommands(
  { site: { cluster }, random, faults }: Round,
  verdicts: Verdicts,
): Promise<void> {
  const ask = async (...args: string[]) => {
    const { stdout, exitCode } = await ferrule([
      ...PROGRAM,
      ...args,
      '--json',
      '--kubeconfig',
      cluster.server.kubeconfig,
    ])
    return { json: JSON.parse(stdout), exitCode }
  }
  const { json, exitCode } = await ask('status', '--cluster', '--strict')
  const { unreached = [], unconfirmed }: ClusterStatusReport = json
  const expected = [...verdicts]
    .map(([name, own]) => `${SHOP}/${name} ${statusOf(own)}`)
    .filter((line) => !line.endsWith('True'))
  const listed = unreached.map(
    ({ service, isUncertain }) => `${service} ${isUncertain ? 'Unknown' : 'False'}`,
  )
  assert.deepEqual([listed.sort(), unconfirmed], [expected.sort(), undefined], 'status --cluster')
  if (expected.length > 0) assert.equal(exitCode, 1)
  // Each `explain` costs a second, so one drawn Service stands for all with the same causes.
  const alike = Map.groupBy(verdicts, ([, own]) => own.map(({ cause }) => cause?.text).join(''))
  for (const [name, own] of alike.values().map((some) => random.oneOf(some))) {
    const explained: Explanation = (await ask('explain', `${SHOP}/${name}`)).json
    assertSame(new Map([[name, explained.verdicts!]]), new Map([[name, own]]), {
      what: 'explain',
      faults,
    })
    const nodesOf = (protocol: keyof OnWire) =>
      NAMES.filter((node) => own.some((some) => some[protocol].includes(node)))
    const routing = explained.nodes.filter(({ state }) => state === 'announced')
    const answering = explained.layer2!.nodes.filter(({ answers }) => answers)
    assert.deepEqual(
      [routing, answering].map((rows) => rows.map(({ node }) => node)),
      [nodesOf('bgp'), nodesOf('layer2')],
      `the nodes in explain ${name}`,
    )
  }
}

/** Each node speaks only for itself: in its metrics, on its page, and in `ferrule status`. */
async function compareNode(
  { name, netns, paths }: Layer2Node,
  wire: Wire,
  faults: readonly DrawnFault[],
): Promise<void> {
  // The kernel answers for the address of its node, with or without the speaker.
  const isCompared = (address: string) => !/^192\.0\.2\.1\d$/.test(address)
  const onWire = (protocol: keyof OnWire) =>
    [...wire]
      .flatMap(([address, found]) =>
        found[protocol].includes(name) && isCompared(address) ? address : [],
      )
      .sort()
  const compare = (what: string, protocol: keyof OnWire, said: readonly string[]) =>
    assert.deepEqual(
      said.filter(isCompared).sort(),
      onWire(protocol),
      `${what} of ${name}, ${protocol}, with ${faults.length} faults`,
    )
  const metrics = await fetchIn(netns, '/metrics')
  const page: StatusReport = JSON.parse(await fetchIn(netns, '/status.json'))
  const status: NodeStatusReport = JSON.parse(
    (await ferrule(netns.command([...PROGRAM, 'status', '--json', ...paths]))).stdout,
  )
  for (const protocol of ['bgp', 'layer2'] as const) {
    const series = (metric: string) =>
      [
        ...metrics.matchAll(
          new RegExp(`^${metric}\\{.*protocol="${protocol}".*ip="([^"]+)"`, 'gm'),
        ),
      ].map(([, ip]) => ip!)
    // Over BGP, MetalLB's metric has what the node offers.
    const lost = protocol === 'bgp' ? series('ferrule_speaker_unannounced') : []
    compare(
      'the metrics',
      protocol,
      series('metallb_speaker_announced').filter((ip) => !lost.includes(ip)),
    )
    const shown = page.speaker!.services.rows.flatMap((row) =>
      (protocol === 'layer2' && row.slots ? row.slots : [row]).flatMap((part) => {
        const cell = protocol === 'bgp' ? row.bgp : part.layer2
        if (!cell?.announced || 'sentence' in cell) return []
        return part.addresses.filter(
          (address) => !cell.except?.some((some) => some.address === address),
        )
      }),
    )
    compare('the page', protocol, shown)
  }
  compare(
    'status',
    'layer2',
    status.layer2!.flatMap(({ address, isHere }) => (isHere ? address : [])),
  )
  const announced = page.speaker!.services.rows.filter(({ addresses }) =>
    addresses.some((address) => [...onWire('bgp'), ...onWire('layer2')].includes(address)),
  )
  if (!faults.some(({ extra = '' }) => !isCompared(extra)))
    assert.equal(
      status.services!.announced,
      announced.length,
      `the Services in the status of ${name}`,
    )
}

const pageOf = async (netns: Netns): Promise<StatusReport> =>
  JSON.parse(await fetchIn(netns, '/status.json'))

async function openUi({ cluster }: VerdictSite) {
  const args = [MAIN, 'ui', '--browser=none', '--kubeconfig', cluster.server.kubeconfig]
  const child = execa(process.execPath, args, { reject: false, buffer: false, stderr: 'ignore' })
  const { value: url } = await createInterface(child.stdout)[Symbol.asyncIterator]().next()
  return {
    read: async () => (await (await fetch(`${url}status.json`)).json()) as StatusReport,
    async [Symbol.asyncDispose]() {
      child.kill()
      await child
    },
  }
}
