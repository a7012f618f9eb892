// A node with FRR, a controller and a speaker that read a folder, and an FRR as its router on the same LAN. For tests of
// sessions that need a password, BFD or both IP families, which the receiver of `whole-node.ts` does not have.
import { mkdir, mkdtemp, rename, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type LabFrr, startFrr } from '../../../tools/lab/frr.ts'
import { type Netns, openNet, uniquePrefix } from '../../../tools/lab/netns.ts'
import { Component } from '../../support/site/component-process.ts'
import { assertThere, type FrrVersion } from '../../support/site/frr-versions.ts'
import { openRejectingProxy } from './rejecting-proxy.ts'

const NODE = 'n1'

interface Parts {
  readonly stack: AsyncDisposableStack
  readonly objectsDir: string
  readonly netns: Netns
  readonly frr: LabFrr
  readonly router: LabFrr
  readonly controller: Component
  readonly speaker: Component
}

interface RouterSession {
  readonly state: string
  readonly connectionsEstablished: number
}

export class RoutedNode implements AsyncDisposable {
  readonly netns: Netns
  readonly frr: LabFrr
  readonly router: LabFrr
  readonly controller: Component
  readonly speaker: Component
  readonly #parts: Parts

  /**
   * `session` are more lines of the router about each neighbor, such as `password one`. The node's FRR rejects the lines that
   * match `rejected`.
   */
  static async open(
    version: FrrVersion,
    session: readonly string[] = [],
    rejected?: Pick<RegExp, 'test'>,
  ): Promise<RoutedNode> {
    assertThere(version)
    await using stack = new AsyncDisposableStack()
    const dir = await mkdtemp(join(tmpdir(), 'ferrule-routed-'))
    stack.defer(() => rm(dir, { recursive: true, force: true }))
    const objectsDir = join(dir, 'objects')
    await mkdir(objectsDir)
    const net = stack.use(await openNet(uniquePrefix('routed')))
    const lan = await net.addLan('lan')
    const far = await net.addNetns('router', { forwarding: true })
    const netns = await net.addNetns(NODE)
    const on = (last: number) => ({
      ifname: 'eth0',
      addresses: [`192.0.2.${last}/24`, `2001:db8:2::${last}/64`],
    })
    await net.attach(lan, far, on(1))
    await net.attach(lan, netns, on(11))
    const root = version.root === undefined ? {} : { root: version.root }
    const config = routerConf(session)
    const place = { netns: far, dir: join(dir, 'router'), config, listen: true, ...root }
    const router = stack.use(await startFrr(place))
    const frr = stack.use(await startFrr({ netns, dir: join(dir, 'node'), ...root }))
    const runDir = rejected ? join(dir, 'proxy') : frr.runDir
    if (rejected) {
      const isRejected = (line: string) => rejected.test(line)
      stack.use(await openRejectingProxy({ runDir, frrRunDir: frr.runDir, isRejected }))
    }
    const paths = ['--frr-run-dir', runDir, '--frr-config-dir', frr.configDir]
    const component = (name: string, ...flags: string[]) => {
      const started = new Component({
        netns,
        dir,
        name,
        args: [name, '--objects', objectsDir, ...flags],
      })
      stack.defer(() => started.end())
      return started
    }
    const controller = component('controller', '--port', '0')
    const speaker = component('speaker', '--node-name', NODE, ...paths)
    const parts = { objectsDir, netns, frr, router, controller, speaker }
    return new RoutedNode({ ...parts, stack: stack.move() })
  }

  private constructor(parts: Parts) {
    this.netns = parts.netns
    this.frr = parts.frr
    this.router = parts.router
    this.controller = parts.controller
    this.speaker = parts.speaker
    this.#parts = parts
  }

  async start(): Promise<void> {
    await this.controller.start()
    await this.speaker.start()
  }

  /** Replaces the file as a whole; without a text, removes it. */
  async write(file: string, text?: string): Promise<void> {
    const { objectsDir } = this.#parts
    const path = join(objectsDir, file)
    if (text === undefined) return await rm(path)
    const draft = join(objectsDir, `.${file}`)
    await writeFile(draft, text)
    await rename(draft, path)
  }

  /** Prefix → next hops, as the router has them. */
  async routes(family: 4 | 6 = 4): Promise<Record<string, string[]>> {
    const { routes = {} } = await this.router.show<RouterTable>(`show bgp ipv${family} unicast`)
    const hops = Object.entries(routes).map(([prefix, paths]) => [
      prefix,
      paths.flatMap(({ nexthops }) => nexthops.map(({ ip }) => ip)).sort(),
    ])
    return Object.fromEntries(hops)
  }

  /** The sessions of the router by the node's address. */
  async sessions(): Promise<Record<string, RouterSession>> {
    const families = await this.router.show<RouterSummary>('show bgp summary')
    const peers = Object.values(families).map((one) => one.peers ?? {})
    return Object.assign({}, ...peers)
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#parts.stack.disposeAsync()
  }
}

interface RouterTable {
  readonly routes?: Readonly<
    Record<string, readonly { readonly nexthops: readonly { readonly ip: string }[] }[]>
  >
}
type RouterSummary = Record<string, { readonly peers?: Record<string, RouterSession> }>

/** Accepts the node at its first address, and at another one that it may get later. */
const routerConf = (session: readonly string[]): string => `bfd
 profile node
  receive-interval 300
  transmit-interval 300
 exit
exit
router bgp 64512
 bgp router-id 192.0.2.1
 no bgp ebgp-requires-policy
 no bgp default ipv4-unicast
 neighbor NODE peer-group
 neighbor NODE remote-as 64513
 neighbor NODE passive
${session.map((line) => ` neighbor NODE ${line}\n`).join('')}${[
  '192.0.2.11',
  '192.0.2.21',
  '2001:db8:2::11',
]
  .map((address) => ` neighbor ${address} peer-group NODE\n`)
  .join('')} address-family ipv4 unicast
  neighbor NODE activate
 exit-address-family
 address-family ipv6 unicast
  neighbor NODE activate
 exit-address-family
exit
`
