// Defines a case of the drill `probes`, and the changes that it can make to the site. Each change registers its undo.
import type { Netns } from '../../../../tools/lab/netns.ts'
import { type ProbedService, probedServiceText } from './services.ts'
import type { ProbeNode, ProbeSite } from './site.ts'

export interface HealthyCase {
  /** Also the name of its Service. */
  readonly name: string
  readonly about: string
  readonly client: 'near' | 'far'
  readonly service: ProbedService
  /** The case changes nothing that another Service uses, and raises no alarm, so it runs beside others. */
  readonly isContained?: true
  /** More flags of `explain`. */
  readonly flags?: readonly string[]
  /** Runs before the Service exists. */
  prepare?(scene: Scene, site: ProbeSite): Promise<unknown>
}

export interface FaultCase extends HealthyCase {
  /** Runs when the Service works. */
  cause(scene: Scene, site: ProbeSite): Promise<unknown>
  /** The truth: how many real requests get an answer during the fault. */
  readonly answered: 'some' | 'none'
  /** Where a failing path may end. */
  readonly ends: readonly string[]
  /** Matches the texts and remedies of the failing paths. */
  readonly says: RegExp
  /**
   * Matches each problem and warning of `status --cluster`, and the probes wait for the first one. `nothing wrong`: no node
   * can see the fault, so the command must not blame anything.
   */
  readonly status: RegExp | 'nothing wrong'
}

export type ProbeCase = HealthyCase | FaultCase

export const isFault = (probeCase: ProbeCase): probeCase is FaultCase => 'cause' in probeCase

export const expectedStatusOf = (probeCase: ProbeCase): FaultCase['status'] =>
  isFault(probeCase) ? probeCase.status : 'nothing wrong'

interface Chain {
  readonly family?: 'inet' | 'bridge'
  readonly type?: 'filter' | 'nat'
  readonly hook: 'prerouting' | 'input' | 'forward' | 'output' | 'postrouting'
  readonly priority?: number
}

let tables = 0

/** Disposing of it undoes all changes, the last one first. */
export class Scene extends AsyncDisposableStack {
  /** The Service as it is now. */
  service: ProbedService
  readonly #name: string
  readonly #site: ProbeSite

  constructor(site: ProbeSite, { name, service }: ProbeCase) {
    super()
    this.service = service
    this.#name = name
    this.#site = site
  }

  get address(): string {
    return this.service.addresses[0]
  }

  async create(yaml: string): Promise<void> {
    await this.#site.cluster.apply(yaml)
    this.defer(async () => void (await this.#site.cluster.server.delete(yaml)))
  }

  async editService(change: Partial<ProbedService>): Promise<void> {
    const write = (service: ProbedService) => {
      this.service = service
      return this.#site.cluster.apply(probedServiceText(this.#name, service))
    }
    const before = this.service
    await write({ ...before, ...change })
    this.defer(() => write(before))
  }

  /** Runs a line of `ip` with the verb `add` or `del`. The undo is the same line with the other verb. */
  async ip(netns: Netns, line: string): Promise<void> {
    await netns.ip(line)
    const opposite = line.replace(/\b(?:add|del)\b/, (verb) => (verb === 'add' ? 'del' : 'add'))
    this.defer(() => netns.ip(opposite))
  }

  async sysctl(netns: Netns, key: string, value: number): Promise<void> {
    const before = await netns.exec(['cat', `/proc/sys/net/${key}`])
    await netns.sysctl({ [key]: value })
    this.defer(() => netns.sysctl({ [key]: before }))
  }

  /** Adds rules of nftables, in a table of their own. */
  async rules(netns: Netns, chain: Chain, ...rules: string[]): Promise<void> {
    const { family = 'inet', type = 'filter', hook, priority = 0 } = chain
    const table = `table ${family} site${++tables}`
    const lines = [`type ${type} hook ${hook} priority ${priority}`, ...rules]
    await netns.exec(['nft', `${table} { chain main { ${lines.join('; ')}; }; }`])
    this.defer(async () => void (await netns.exec(['nft', `delete ${table}`])))
  }

  /**
   * Gives the Service's address to another machine, which announces it as keepalived and DHCP clients do. Without that,
   * chance would decide whether the speaker hears the machine: it probes only in the first seconds of an address.
   */
  async giveAddressTo(netns: Netns, prefixLength: number): Promise<void> {
    // Otherwise the speaker's next announcement would win the client back between two probes.
    await this.sysctl(this.#site.near, 'ipv4/conf/all/drop_gratuitous_arp', 1)
    await this.ip(netns, `address add ${this.address}/${prefixLength} dev eth0`)
    await netns.exec(['arping', '-U', '-c', '1', '-I', 'eth0', '-s', this.address, this.address])
  }

  /** The rules of kube-proxy stay in the kernel. */
  async killProxy({ proxy }: ProbeNode): Promise<void> {
    await proxy.kill('SIGKILL')
    this.defer(() => proxy.start())
  }
}
