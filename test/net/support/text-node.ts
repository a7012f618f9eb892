// A running node that gets raw text, seen from outside: through its files, its status page, vtysh and a real router.
// After each change FRR must run what a fresh FRR makes of frr.conf, and the node must still announce a new Service.
import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { stringify } from 'yaml'
import type { ProblemRow } from '../../../src/status/status-report.ts'
import { attachFrr, type LabFrr } from '../../../tools/lab/frr.ts'
import { eventually } from '../../support/harness/eventually.ts'
import {
  advertisementText,
  nodeText,
  poolText,
  serviceText,
} from '../../support/objects/many-services.ts'
import type { FrrVersion } from '../../support/site/frr-versions.ts'
import { freshLines, runningLines, withAllDaemons } from './fresh-frr.ts'
import { openRoutedNode, type RoutedNode } from './routed-node.ts'
import { NEIGHBOR } from './whole-node.ts'

export type TextSource = 'bgpextras' | 'rawConfig'

/** The texts that must be in frr.conf, and for each rejected text the line that its problem must name, by words or number. */
export interface TextOutcome {
  readonly inForce?: readonly string[]
  readonly rejected?: Partial<Record<TextSource, string>>
}

export interface NodeState {
  readonly conf: string
  readonly running: readonly string[]
}

/** The table must end in minutes also when many texts fail. */
const PATIENCE_MS = 20_000

const STEADY = ['198.18.0.1', '198.18.0.2']
const NEW_ADDRESS = '198.18.7.7'
const KINDS = { bgpextras: 'ConfigMap', rawConfig: 'FRRConfiguration' } as const

const objectText = (apiVersion: string, kind: string, name: string, body: object): string =>
  `---\n${stringify({ apiVersion, kind, metadata: { name, namespace: 'metallb-system' }, ...body })}`

export const bgpPeerText = (name: string, peerAddress: string, more: object = {}): string =>
  objectText('metallb.io/v1beta2', 'BGPPeer', name, {
    spec: { myASN: 64513, peerASN: 64512, peerAddress, connectTime: '1s', ...more },
  })

/** Only the first peer answers. */
export const peersText = (myASN = 64513): string =>
  bgpPeerText('router', '192.0.2.1', { myASN }) +
  bgpPeerText('spare', '192.0.2.2', { myASN, bfdProfile: 'fast' }) +
  bgpPeerText('spare6', '2001:db8:2::2', { myASN })

const serviceAt = (address: string): string =>
  serviceText(`at-${address.replaceAll('.', '-')}`, NEIGHBOR.node).replace(
    'type: LoadBalancer',
    `$&\n  loadBalancerIP: ${address}`,
  )

const OTHER_OBJECTS = [
  poolText(),
  nodeText(NEIGHBOR),
  advertisementText('64513:100'),
  objectText('metallb.io/v1beta1', 'BFDProfile', 'fast', { spec: { receiveInterval: 200 } }),
  ...STEADY.map(serviceAt),
].join('')

export class TextNode implements AsyncDisposable {
  readonly routed: RoutedNode
  /** With staticd. */
  readonly frr: LabFrr
  readonly #version: FrrVersion
  readonly #texts = new Map<TextSource, string | undefined>()
  /** By the text of frr.conf. */
  readonly #fresh = new Map<string, Promise<readonly string[]>>()

  static async open(version: FrrVersion): Promise<TextNode> {
    await using stack = new AsyncDisposableStack()
    const routed = stack.use(await openRoutedNode(version))
    const { root } = version
    const place = { netns: routed.netns, dir: dirname(routed.frr.runDir), root }
    const frr = await attachFrr(await withAllDaemons(place))
    if (!routed.frr.daemons.includes('staticd')) await frr.start('staticd')
    // The speaker would send these lines only when mgmtd has run for ten seconds.
    await frr.vtysh('configure terminal', 'log stdout informational', 'log timestamp precision 3')
    await routed.netns.ip('link add eth1 up type veth peer name eth2', 'link set eth2 up')
    await routed.write('objects.yaml', OTHER_OBJECTS)
    await routed.write('peers.yaml', peersText())
    for (const process of [routed.controller, routed.speaker]) {
      process.setFlags('--grace-period-ms', '0')
    }
    await routed.start()
    const node = new TextNode(routed, frr, version)
    await eventually(() => node.#routerHas(STEADY))
    await eventually(() => node.#problems())
    stack.move()
    return node
  }

  private constructor(routed: RoutedNode, frr: LabFrr, version: FrrVersion) {
    this.routed = routed
    this.frr = frr
    this.#version = version
  }

  /** Without a text, deletes the object. */
  setText(source: TextSource, text?: string): Promise<void> {
    this.#texts.set(source, text)
    const object =
      source === 'bgpextras'
        ? objectText('v1', KINDS[source], source, { data: { extras: text } })
        : objectText('frrk8s.metallb.io/v1beta1', KINDS[source], 'raw', {
            spec: { raw: { rawConfig: text } },
          })
    return this.write(`${source}.yaml`, text === undefined ? undefined : object)
  }

  /** Changes a file of objects, and waits until frr.conf or the problems change. */
  async write(file: string, text?: string): Promise<void> {
    const shown = async () => JSON.stringify([await this.#conf(), await this.#problems()])
    const before = await shown()
    await this.routed.write(file, text)
    const hasReacted = async () => assert.ok((await shown()) !== before, `${file} has no effect`)
    await eventually(hasReacted, PATIENCE_MS)
  }

  /** Checks everything that must hold after a change. With `isRouted: false` the router does not accept the node. */
  async settles(outcome: TextOutcome, { isRouted = true } = {}): Promise<NodeState> {
    await eventually(() => this.#shows(outcome), PATIENCE_MS)
    // The fresh FRR starts early to save time. It counts only if frr.conf is still the same afterwards.
    const [, served] = await Promise.allSettled([
      this.#freshLines(await this.#conf()),
      this.#servesNewService(isRouted),
    ])
    if (served.status === 'rejected') throw served.reason
    // frr.conf may still change: the speaker tries another hold time with a router that rejects the node.
    const state = await eventually(async () => {
      const conf = await this.#conf()
      const running = await this.#freshLines(conf)
      assertSameLines(await runningLines(this.frr), running, 'a fresh FRR with its frr.conf')
      return { conf, running }
    }, PATIENCE_MS)
    await this.#shows(outcome)
    return state
  }

  async restartSpeaker(meanwhile?: () => Promise<void>): Promise<void> {
    await this.routed.speaker.kill('SIGTERM')
    await meanwhile?.()
    await this.routed.speaker.start()
  }

  /** The number of sessions that the router has had with the node. */
  async sessions(): Promise<number | undefined> {
    return (await this.routed.sessions())[NEIGHBOR.nodeAddress]?.connectionsEstablished
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.routed[Symbol.asyncDispose]()
  }

  #freshLines(conf: string): Promise<readonly string[]> {
    const lines = this.#fresh.get(conf) ?? freshLines(this.#version, conf)
    this.#fresh.set(conf, lines)
    return lines
  }

  /** Adds a Service and deletes it. Afterwards the speaker has also finished all earlier changes. */
  async #servesNewService(isRouted: boolean): Promise<void> {
    for (const isThere of [true, false]) {
      await this.routed.write('new.yaml', isThere ? serviceAt(NEW_ADDRESS) : undefined)
      await eventually(async () => {
        const hasLine = (await this.#conf()).includes(`network ${NEW_ADDRESS}/32`)
        const fault = isThere ? 'a new Service has no route' : 'a deleted Service keeps its route'
        assert.equal(hasLine, isThere, `${fault} in frr.conf`)
        const { routes = {} } = await this.frr.show<{ routes?: object }>('show bgp ipv4 unicast')
        assert.equal(`${NEW_ADDRESS}/32` in routes, isThere, `${fault} in bgpd`)
        if (isRouted) await this.#routerHas(isThere ? [...STEADY, NEW_ADDRESS] : STEADY)
      }, PATIENCE_MS)
    }
  }

  async #routerHas(addresses: readonly string[]): Promise<void> {
    const routes = Object.keys(await this.routed.routes()).sort()
    const wanted = addresses.map((address) => `${address}/32`)
    assert.deepEqual(routes, wanted, `the router has [${routes}], not [${wanted}]`)
  }

  async #shows({ inForce = [], rejected = {} }: TextOutcome): Promise<void> {
    const problems = await this.#problems()
    const rows = problems.map(({ kind, path, message }) => words(`${kind} ${path}: ${message}`))
    const reported = `the speaker reports:\n  ${rows.join('\n  ') || 'no problem'}`
    assert.ok(!reported.includes('hush-'), `a password is visible; ${reported}`)
    for (const source of ['bgpextras', 'rawConfig'] as const) {
      const line = rejected[source]
      if (line === undefined) continue
      const lines = this.#texts.get(source)?.split('\n') ?? []
      const at = lines.findLastIndex((written) => words(written).startsWith(line))
      const namesLine = (row: string) =>
        row.includes(line) || new RegExp(`\\bline ${at + 1}\\b`).test(row)
      const isNamed = rows.some((row) => row.startsWith(KINDS[source]) && namesLine(row))
      assert.ok(isNamed, `${source} must be rejected for "${line}", but ${reported}`)
    }
    const kinds: string[] = Object.keys(rejected).map((source) => KINDS[source as TextSource])
    const isExpected = problems.every(({ kind }) => kinds.includes(kind))
    assert.ok(isExpected, `a problem is not expected; ${reported}`)
    // FRR would stop reading the file at an `exit` too many, so frr.conf has it as a comment.
    const conf = words((await this.#conf()).replaceAll('\n! exit\n', '\nexit\n'))
    for (const text of inForce) assert.ok(conf.includes(words(text)), `frr.conf lacks:\n${text}`)
  }

  #conf(): Promise<string> {
    return readFile(join(this.frr.configDir, 'frr.conf'), 'utf8')
  }

  async #problems(): Promise<readonly ProblemRow[]> {
    return (await this.routed.speaker.status()).problems.rows
  }
}

const words = (text: string): string => text.trim().replaceAll(/\s+/g, ' ')

function assertSameLines(
  actual: readonly string[],
  wanted: readonly string[],
  other: string,
): void {
  const differences = [
    ...actual.filter((line) => !wanted.includes(line)).map((line) => `  surplus: ${line}`),
    ...wanted.filter((line) => !actual.includes(line)).map((line) => `  missing: ${line}`),
  ]
  assert.ok(differences.length === 0, `the node differs from ${other}:\n${differences.join('\n')}`)
}

export function assertSameState(now: NodeState, before: NodeState): void {
  assertSameLines(now.running, before.running, 'its earlier state')
  assertSameLines(now.conf.split('\n'), before.conf.split('\n'), 'its earlier frr.conf')
  assert.equal(now.conf, before.conf)
}
