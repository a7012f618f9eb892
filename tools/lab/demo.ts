// The demo: brings a lab up, applies the sample objects one after another, and shows what the routers
// learned, and a failover on layer 2. Each step waits until the routers themselves report its result.
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { execa } from 'execa'
import { installedFile } from '../../src/program/installed-file.ts'
import { textTable } from '../../src/program/table.ts'
import { someNames } from '../../src/program/words.ts'
import { LAYER2_SAMPLES, showFailover } from './failover.ts'
import type { Lab, LabRouter } from './lab.ts'
import type { Netns } from './netns.ts'
import { describeRouter, lastLines, type Progress, title } from './output.ts'
import type { RouterPath } from './router-state.ts'
import { addressesOf, bareAddress } from './topology.ts'
import { until } from './until.ts'

export interface DemoOptions {
  lab: Lab
  /** The command line that starts ferrule, up to the name of the command. */
  program: readonly string[]
  progress: Progress
  print: (text: string) => void
  signal: AbortSignal
}

export interface SampleFile {
  readonly file: string
  readonly text: string
}

/** The purpose of each sample, for a reader who is new to MetalLB's objects. */
const MEANING: Readonly<Record<string, string>> = {
  '1-pool.yaml': 'a pool: the addresses Services may have',
  '2-bfd-profile.yaml': 'a BFD profile: notice a dead link within a second',
  '3-password.yaml': "a Secret: the routers' password",
  '4-peers.yaml': 'the BGP peers: every router, as the nodes know it',
  '3-passwords.yaml': "two Secrets: the routers' passwords",
  '5-advertisement.yaml': 'an advertisement: announce the pool, with communities',
  '5-advertisements.yaml': 'four advertisements: a community for each router',
  'lan.yaml': "a Service with an address in the nodes' own subnet",
}
const SERVICE = '6-service.yaml'
const APPLYING_SERVICE = 'Applying a Service of type LoadBalancer'

/** The sample objects of a topology, in the order to apply them. Users get the same files. */
export async function readSamples(folder: string): Promise<SampleFile[]> {
  const dir = installedFile('manifests/samples', folder)
  const files = (await readdir(dir)).filter((file) => file.endsWith('.yaml')).sort()
  return await Promise.all(
    files.map(async (file) => ({ file, text: await readFile(join(dir, file), 'utf8') })),
  )
}

export async function bringUp({ lab, program, progress, signal }: DemoOptions): Promise<void> {
  const { routers, nodes, lans } = lab.topology
  const size = `${routers.length} routers, ${nodes.length} nodes, ${lans.length} network${lans.length > 1 ? 's' : ''}`
  await progress.step(`Building a network on this machine: ${size}`, () => lab.buildNetwork())
  for (const router of routers) {
    signal.throwIfAborted()
    const what = `Router ${router.name} (AS ${router.asn}) starts`
    await progress.step(
      what,
      () => lab.startRouter(router),
      ({ make }) => make,
    )
  }
  for (const node of nodes) {
    signal.throwIfAborted()
    const what = `Node ${node.name} (AS ${node.asn}): FRR starts, without any configuration`
    await progress.step(
      what,
      () => lab.startNode(node.name),
      ({ version }) => `FRR ${version}`,
    )
  }
  await progress.step('Ferrule starts: one controller, and a speaker on each node', async () => {
    await lab.writeNodeObjects()
    await lab.startController(program)
    for (const node of nodes) await lab.startSpeaker(program, node.name)
  })
}

/** Applies all samples, the Service last. */
export async function applySamples(options: DemoOptions): Promise<void> {
  const { lab, progress } = options
  const samples = await readSamples(lab.topology.samples)
  await applyConfiguration(options, samples)
  const { file, text } = serviceIn(samples)
  await progress.step(APPLYING_SERVICE, () => lab.writeObjects(file, text))
}

function serviceIn(samples: readonly SampleFile[]): SampleFile {
  const service = samples.find(({ file }) => file === SERVICE)
  if (!service) throw new Error(`the samples have no ${SERVICE}`)
  return service
}

/** Applies all samples but the Service, and waits until every router has a session with every node. */
async function applyConfiguration(
  options: DemoOptions,
  samples: readonly SampleFile[],
): Promise<void> {
  const { lab, progress } = options
  for (const { file, text } of samples) {
    if (file === SERVICE) continue
    await progress.step(`Applying ${MEANING[file] ?? file}`, () => lab.writeObjects(file, text))
  }
  await waitForSessions(options)
}

async function waitForSessions(options: DemoOptions): Promise<void> {
  const { lab, progress } = options
  for (const router of await lab.routers()) {
    const what = `Router ${router.spec.name} has a session with every node, watched by BFD`
    await progress.step(what, () => waitFor(options, what, () => hasAllSessions(router, lab)))
  }
}

async function hasAllSessions({ spec, state }: LabRouter, { topology }: Lab): Promise<boolean> {
  const legs = topology.nodes.flatMap((node) => node.legs.filter((leg) => leg.lan === spec.lan))
  const expected = legs.flatMap(({ v4, v6 }) => [v4, v6]).filter((address) => address !== undefined)
  const sessions = new Map((await state.sessions()).map((session) => [session.peer, session]))
  return expected.every((address) => {
    const session = sessions.get(bareAddress(address))
    return session?.established && (session.bfdUp || !topology.bfd)
  })
}

interface LearnedRoutes {
  router: LabRouter
  paths: RouterPath[]
  /** Milliseconds from writing the Service to the router's first route, and to the last change of it. */
  firstMs: number
  lastMs: number
}

/** Writes the Service and waits until every router has its route from every node, in all IP families. */
async function announceService(
  options: DemoOptions,
  service: SampleFile,
): Promise<LearnedRoutes[]> {
  const { lab, progress } = options
  const routers = await lab.routers()
  await using watches = new AsyncDisposableStack()
  const watched = routers.map((router) => ({
    router,
    watch: watches.use(watchRoutes(lab.net.netns(router.spec.name))),
  }))
  const v6 = lab.topology.lans[0]?.v6
  const families = v6 ? 2 : 1
  const written = await progress.step(APPLYING_SERVICE, async () => {
    const at = performance.timeOrigin + performance.now()
    await lab.writeObjects(service.file, service.text)
    return at
  })
  const learned: LearnedRoutes[] = []
  for (const { router, watch } of watched) {
    const what = `Router ${router.spec.name} has the route by all ${lab.topology.nodes.length} nodes`
    const paths = await progress.step(
      `${what}${v6 ? ', IPv4 and IPv6' : ''}`,
      () =>
        waitFor(options, what, async () => {
          const all = await completePaths(router, lab, families)
          return (
            all && prefixesOf(all).every((prefix) => watch.isSettled(bareAddress(prefix))) && all
          )
        }),
      (all) => prefixesOf(all).join(' and '),
    )
    const times = prefixesOf(paths).map((prefix) => watch.times(bareAddress(prefix)))
    const firstMs = Math.max(...times.map((time) => (time?.first ?? Number.NaN) - written))
    const lastMs = Math.max(...times.map((time) => (time?.last ?? Number.NaN) - written))
    learned.push({ router, paths, firstMs, lastMs })
  }
  return learned
}

/** What `ferrule explain` prints once all speakers have reported. The routers have the routes before that. */
async function explainService(options: DemoOptions): Promise<string> {
  const { lab, program, progress } = options
  const [file = '', ...args] = [...program, 'explain', '--objects', lab.objectsDir]
  const verdict = `Announced over BGP by ${someNames(lab.topology.nodes.map(({ name }) => name))}\n`
  const what = 'Every speaker reports that it has sent the routes'
  return await progress.step(what, () =>
    waitFor(options, what, async () => {
      const { stdout } = await execa(file, [...args, 'service', 'default/web'])
      return stdout.includes(verdict) && stdout
    }),
  )
}

export async function runDemo(options: DemoOptions): Promise<void> {
  const { lab, print } = options
  const samples = await readSamples(lab.topology.samples)
  await bringUp(options)
  await applyConfiguration(options, samples)
  const learned = await announceService(options, serviceIn(samples))
  const explanation = await explainService(options)

  for (const { router } of learned) print(`\n${await describeRouter(lab.topology, router)}`)
  print(`\n${title('Ferrule explains the Service')} (ferrule explain service default/web)`)
  print(explanation)
  print(`\n${title('From writing the Service to the route in a router’s kernel, both families')}`)
  print(
    textTable(
      ['ROUTER', 'BY THE FIRST NODE', 'BY ALL NODES'],
      learned.map(({ router, firstMs, lastMs }) => [
        `${router.spec.name} (${router.make})`,
        `${firstMs.toFixed(0)} ms`,
        `${lastMs.toFixed(0)} ms`,
      ]),
    ),
  )

  print(`\n${title('Layer 2')}`)
  for (const { file, text } of await readSamples(LAYER2_SAMPLES)) {
    await options.progress.step(`Applying ${MEANING[file]}`, () => lab.writeObjects(file, text))
  }
  const failover = await showFailover(options)
  await waitForSessions(options)
  print(failover)
}

/**
 * The paths of a router once every node's own path is there, for as many prefixes as there are IP families;
 * undefined before. Paths that another router passes on do not count.
 */
async function completePaths(
  { state }: LabRouter,
  { topology }: Lab,
  families: number,
): Promise<RouterPath[] | undefined> {
  const nodes = topology.nodes.map((node) => new Set(addressesOf(node)))
  const byPrefix = Map.groupBy(await state.paths(), ({ prefix }) => prefix)
  const complete = [...byPrefix.values()].filter((paths) =>
    nodes.every((addresses) => paths.some(({ nextHop }) => addresses.has(nextHop))),
  )
  return complete.length >= families ? complete.flat() : undefined
}

const prefixesOf = (paths: readonly RouterPath[]) => [...new Set(paths.map(({ prefix }) => prefix))]

/** Waits for `check`. Fails at once, with the last lines of its log, when a process of the lab has ended. */
async function waitFor<T>(
  { lab, signal }: DemoOptions,
  what: string,
  check: () => Promise<T>,
): Promise<Exclude<T, undefined | false>> {
  let ended: string | undefined
  const result = await until(
    what,
    async () => {
      const gone = (await lab.processes()).find(({ running }) => !running)
      ended = gone && `${gone.name} has ended. Its last lines:\n${lastLines(gone.log)}`
      return ended !== undefined || (await check())
    },
    { timeoutMs: 180_000, everyMs: 50, signal },
  )
  if (ended !== undefined) throw new Error(ended)
  return result as Exclude<T, undefined | false>
}

/** Milliseconds since 1970, with fractions. */
interface RouteTimes {
  first: number
  last: number
}

interface RouteWatch extends AsyncDisposable {
  /** First and last change of the route to a host; undefined before the first. */
  times(address: string): RouteTimes | undefined
  /** True when the last change is a while ago. A router's kernel gets a route later than its daemon. */
  isSettled(address: string): boolean
}

const SETTLED_MS = 100

/** Listens to a router's kernel: it reports routes without polling, and the same way for every make. */
function watchRoutes(netns: Netns): RouteWatch {
  const times = new Map<string, RouteTimes>()
  const child = execa('ip', ['-n', netns.id, '-o', 'monitor', 'route'], {
    buffer: false,
    reject: false,
  })
  createInterface({ input: child.stdout }).on('line', (line) => {
    // `ip` prints the route to a host without a prefix length: "198.51.100.1 proto bgp …".
    const [address = ''] = line.split(' ')
    const now = performance.timeOrigin + performance.now()
    times.set(address, { first: times.get(address)?.first ?? now, last: now })
  })
  return {
    times: (address) => times.get(address),
    isSettled: (address) => {
      const { last = Number.POSITIVE_INFINITY } = times.get(address) ?? {}
      return performance.timeOrigin + performance.now() - last > SETTLED_MS
    },
    [Symbol.asyncDispose]: async () => {
      child.kill('SIGTERM')
      await child
    },
  }
}
