// Plays two controllers, users and troubles from a seed, and checks the Services after every write of a controller.
// `node test/sim/controllers/play.ts SEED` prints a run step by step.
import assert from 'node:assert/strict'
import {
  type Asked,
  FakeApiServer,
  type FakeObject,
} from '../../support/api-server/fake-api-server.ts'
import { NAMESPACE } from '../../support/objects/build.ts'
import { Clock } from '../clock.ts'
import { type Random, seededRandom } from '../random.ts'
import { EPOCH, passTime, VirtualProcess } from '../virtual-process.ts'
import { type ApiAnswer, LATE_WRITE_MAX_MS, LINK_TROUBLES } from './api-link.ts'
import { type ControllerSurroundings, VirtualController } from './virtual-controller.ts'

const ALL_SERVICES = '/api/v1/services'
const SERVICES = '/api/v1/namespaces/default/services'
const POOLS = `/apis/metallb.io/v1beta1/namespaces/${NAMESPACE}/ipaddresspools`
const NAMED = 'metallb.io/loadBalancerIPs'
const POOL_SIZE = 2
const ROUNDS = 4
const CACHE_LAG_MS = 10_000
const TROUBLE_MAX_MS = 25_000
/** Longer than the delays after failures, and than a write without an answer holds its address. */
const SETTLE_MS = 150_000

const TROUBLES = [...LINK_TROUBLES, 'pause', 'kill', 'apart', 'compaction'] as const
type Trouble = (typeof TROUBLES)[number]

export interface PlayOptions {
  readonly seed: number
  /** The API server may carry out a write after another controller has taken the Lease. */
  readonly hasLateWrites?: boolean
  readonly note?: (text: string) => void
}

export interface PlayReport {
  readonly writes: number
  readonly takeovers: number
  /** Writes after which two Services had one address. */
  readonly twice: string[]
  /** Writes that took an address from a Service that had it alone, and had asked for no other one. */
  readonly taken: string[]
}

interface SimService extends FakeObject {
  metadata: FakeObject['metadata'] & { annotations: Record<string, string> }
  status?: { loadBalancer: { ingress: { ip: string }[] } }
}

const addressOf = (service: SimService | undefined) => service?.status?.loadBalancer.ingress[0]?.ip

export async function playControllers(options: PlayOptions): Promise<PlayReport> {
  return await new Play(options).run()
}

class Play implements ControllerSurroundings {
  readonly server = new FakeApiServer()
  readonly clock = new Clock()
  readonly random: Random
  readonly flags: readonly string[]
  readonly #options: PlayOptions
  readonly #controllers = new Map<string, VirtualController>()
  readonly #report = { writes: 0, takeovers: 0, twice: [] as string[], taken: [] as string[] }
  /** The lists of Services that a cache of the API server may still have, the oldest first. */
  readonly #cached: { version: number; answer: ApiAnswer; at: number }[] = []
  #leader: VirtualController | undefined
  #lastSent: string | undefined
  #apartUntil = 0
  #pools = 0
  #names = 0

  constructor(options: PlayOptions) {
    this.#options = options
    this.random = seededRandom(options.seed)
    // The grace period would hide a copy that is behind for less than its time.
    this.flags = this.random.chance(0.5) ? ['--grace-period-ms', '0'] : []
  }

  async run(): Promise<PlayReport> {
    const { random, clock } = this
    for (let count = 0; count < 3; count++) this.#create()
    for (const name of ['a', 'b']) await this.#start(name)
    for (let round = 0; round < ROUNDS; round++) {
      // The leader needs this time to accept its stand-by.
      await passTime(clock, random.between(8_000, 18_000))
      await (random.chance(0.7) ? this.#failOver() : this.#steps(18, 0.4))
    }
    await passTime(clock, TROUBLE_MAX_MS + LATE_WRITE_MAX_MS)
    for (const end = clock.now + SETTLE_MS; this.#unsettled(); await passTime(clock, 5_000)) {
      assert.ok(clock.now < end, `seed ${this.#options.seed}: ${this.#unsettled()}`)
    }
    return this.#report
  }

  note(text: string): void {
    this.#options.note?.(`${(this.clock.now / 1000).toFixed(3)} ${text}`)
  }

  reach(name: string): VirtualController | undefined {
    return this.clock.now < this.#apartUntil ? undefined : this.#controllers.get(name)
  }

  receive(asked: Asked): () => ApiAnswer {
    const sender = VirtualProcess.current() as VirtualController
    const { takeovers } = this.#report
    if (asked.path.startsWith(SERVICES))
      this.#lastSent = addressOf(asked.body as SimService) ?? this.#lastSent
    return () => {
      if (asked.path.includes('/leases')) return this.#answerLease(asked, sender)
      if (asked.path === ALL_SERVICES) return this.#listServices(asked)
      if (!asked.path.startsWith(SERVICES)) return this.server.answer(asked)
      const isLost = takeovers !== this.#report.takeovers && !this.#options.hasLateWrites
      return isLost ? [504, {}] : this.#writeService(asked, sender)
    }
  }

  #answerLease(asked: Asked, sender: VirtualController): ApiAnswer {
    const answer = this.server.answer(asked)
    const { spec } = answer[1] as { spec?: { holderIdentity: string } }
    const isClaim = asked.method !== 'GET' && spec?.holderIdentity === sender.name
    if (isClaim && sender !== this.#leader) {
      if (this.#leader) this.#report.takeovers++
      this.#leader = sender
      this.note(`${sender.name} has the Lease`)
    }
    return answer
  }

  #listServices(asked: Asked): ApiAnswer {
    if (!asked.query.has('resourceVersion')) return this.server.answer(asked)
    const since = Number(asked.query.get('resourceVersion'))
    const oldest = this.clock.now - CACHE_LAG_MS
    const cached = this.#cached.find(({ version, at }) => version >= since && at > oldest)
    return cached?.answer ?? this.server.answer(asked)
  }

  #writeService(asked: Asked, { name: sender }: VirtualController): ApiAnswer {
    const path = asked.path.replace('/status', '')
    const before = this.server.get(path) as SimService | undefined
    const answer = this.server.answer(asked)
    const [had, has] = [addressOf(before), addressOf(this.server.get(path) as SimService)]
    this.#cache()
    if (!before || had === has) return answer
    const text = `${sender} writes ${before.metadata.name}: ${had} → ${has}`
    this.note(text)
    this.#report.writes++
    if (has && this.#holders(has) > 1) this.#report.twice.push(text)
    const isUnwanted = (before.metadata.annotations[NAMED] ?? had) !== had
    if (had && !isUnwanted && this.#holders(had) === 0) this.#report.taken.push(text)
    return answer
  }

  /** Undefined when one controller leads, and each Service has an address of its own or names one in use. */
  #unsettled(): string | undefined {
    const controllers = [...this.#controllers.values()]
    const leaders = controllers.filter((at) => at.run(() => at.opened?.leadership.isLeading))
    if (leaders.length !== 1) return `${leaders.length} controllers lead`
    const wrong = this.#services().find((service) => {
      const [named, address] = [service.metadata.annotations[NAMED], addressOf(service)]
      return this.#holders(address ?? named ?? '') !== 1 || (address && named && address !== named)
    })
    return wrong && `${wrong.metadata.name} has ${addressOf(wrong)}`
  }

  /** Chance alone rarely brings a stand-by that is behind together with a leader that fails. */
  async #failOver(): Promise<void> {
    const { random, clock } = this
    const leader = this.#leader!.name
    const standBy = leader === 'a' ? 'b' : 'a'
    const { until } = this.#controllers.get(standBy)!.link
    await this.#trouble(standBy, ['lateServices', 'latePools', 'halfLists'], TROUBLE_MAX_MS)
    if (until.halfLists > clock.now) until.refused = until.halfLists
    await this.#trouble(leader, ['lateWrites', 'lateServices', 'compaction'])
    await this.#steps(10, 0.1)
    await this.#trouble(leader, ['kill', 'pause', 'silent'], random.between(3_000, TROUBLE_MAX_MS))
    await this.#steps(4, 0)
    until.refused = 0
    await this.#steps(4, 0.1)
  }

  async #steps(count: number, partOfTroubles: number): Promise<void> {
    const { random, clock } = this
    for (let step = 0; step < count; step++) {
      await (random.chance(partOfTroubles)
        ? this.#trouble(random.oneOf(['a', 'b']), TROUBLES)
        : this.#use())
      await passTime(clock, random.between(0, random.oneOf([30, 300, 2_000])))
    }
  }

  async #trouble(
    name: string,
    troubles: readonly Trouble[],
    ms = this.random.between(500, this.random.oneOf([6_000, TROUBLE_MAX_MS])),
  ): Promise<void> {
    const { random, clock } = this
    const controller = this.#controllers.get(name)!
    const trouble = random.oneOf(troubles)
    const until = clock.now + ms
    this.note(`${controller.name}: ${trouble} for ${Math.round(ms)} ms`)
    if (trouble === 'pause') controller.resumesAt = Math.max(controller.resumesAt, until)
    else if (trouble === 'apart') this.#apartUntil = until
    else if (trouble === 'compaction') this.#compact()
    else if (trouble !== 'kill') controller.link.until[trouble] = until
    else {
      controller.resumesAt = Infinity
      await this.#start(controller.name, until)
    }
  }

  /** Watches that are behind must list again. */
  #compact(): void {
    this.server.put('/api/v1/other', {
      apiVersion: 'v1',
      kind: 'Other',
      metadata: { name: 'other' },
    })
    this.server.forget()
    for (const list of [ALL_SERVICES, POOLS]) this.server.endWatches(list, 'close')
  }

  async #start(name: string, at = 0): Promise<void> {
    const controller = new VirtualController(name, this)
    controller.resumesAt = at
    controller.link.until.silent = at
    this.#controllers.set(name, controller)
    await controller.start()
  }

  #use(): void {
    const { random } = this
    const services = this.#services()
    const [a, b] = [random.oneOf(services), random.oneOf(services)]
    const step = services.length < 2 ? 0 : random.whole(0, 9)
    if (step < 6) this.#create(step > 3 ? this.#contestedAddress() : undefined)
    else if (step < 8) {
      this.note(`a user deletes ${a.metadata.name}`)
      this.server.remove(`${SERVICES}/${a.metadata.name}`)
    } else if (step === 8) this.#put(a, this.#contestedAddress())
    else if (addressOf(a) && addressOf(b)) {
      this.#put(a, addressOf(b))
      this.#put(b, addressOf(a))
    }
    this.#cache()
  }

  /** Pools grow with the Services, so a copy that is behind lacks the pool of an address. */
  #create(named?: string): void {
    if (this.#services().length >= this.#pools * POOL_SIZE) this.#addPool()
    const metadata = {
      // The order of a list differs from the order of age.
      name: `s${this.random.whole(0, 9)}-${this.#names++}`,
      namespace: 'default',
      creationTimestamp: new Date(EPOCH + this.clock.now).toISOString().replace(/\.\d+/, ''),
      annotations: {},
    }
    const ports = [{ port: 80, protocol: 'TCP' }]
    const spec = { type: 'LoadBalancer', clusterIPs: ['10.96.0.1'], ipFamilies: ['IPv4'], ports }
    this.#put({ apiVersion: 'v1', kind: 'Service', metadata, spec }, named)
  }

  #put(service: SimService, named: string | undefined): void {
    this.note(`a user writes ${service.metadata.name}, which asks for ${named ?? 'any address'}`)
    const annotations = { ...service.metadata.annotations, ...(named ? { [NAMED]: named } : {}) }
    this.server.put(SERVICES, { ...service, metadata: { ...service.metadata, annotations } })
  }

  #addPool(): void {
    const metadata = { name: `p${this.#pools}`, namespace: NAMESPACE }
    const spec = { addresses: [`192.0.2.${this.#pools++ * POOL_SIZE}/31`] }
    this.note(`a user creates the pool ${spec.addresses}`)
    this.server.put(POOLS, {
      apiVersion: 'metallb.io/v1beta1',
      kind: 'IPAddressPool',
      metadata,
      spec,
    })
  }

  /** Often the address that a controller has just sent to another Service. */
  #contestedAddress(): string {
    const any = `192.0.2.${this.random.whole(0, this.#pools * POOL_SIZE - 1)}`
    return this.random.oneOf([any, this.#lastSent ?? any])
  }

  #services(): SimService[] {
    const paths = this.server.paths().filter((path) => path.startsWith(SERVICES))
    return paths.map((path) => this.server.get(path) as SimService)
  }

  #holders(address: string): number {
    return this.#services().filter((service) => addressOf(service) === address).length
  }

  #cache(): void {
    const asked = { method: 'GET', path: ALL_SERVICES, query: new URLSearchParams(), headers: {} }
    const answer = this.server.answer({ ...asked, body: undefined })
    const { metadata } = answer[1] as { metadata: { resourceVersion: string } }
    this.#cached.push({ version: Number(metadata.resourceVersion), answer, at: this.clock.now })
  }
}

if (import.meta.main) {
  const [seed, late] = process.argv.slice(2)
  console.log(
    await playControllers({
      seed: Number(seed),
      hasLateWrites: late === 'late',
      note: console.log,
    }),
  )
}
