// The two ways in which tests build a node with a real FRR: with a receiver as its neighbor, which records
// every update, or with the speaker in the test's own process.
import assert from 'node:assert/strict'
import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { openFolder } from '../../../src/folder/folder.ts'
import { openFrr } from '../../../src/frr/apply/apply.ts'
import { Observer } from '../../../src/frr/sessions/observer.ts'
import { Metrics } from '../../../src/metrics/record.ts'
import type { Log } from '../../../src/program/log.ts'
import { Speaker, type SpeakerEdges } from '../../../src/speaker/speaker.ts'
import { type LabFrr, startFrr } from '../../../tools/lab/frr.ts'
import type { Net, Netns } from '../../../tools/lab/netns.ts'
import { Hearing } from '../../support/lab/hearing.ts'
import { startWitness, type WitnessOptions } from '../../support/lab/witness.ts'
import { PLAN_FLAGS } from '../../support/objects/build.ts'
import type { Neighbor } from '../../support/objects/many-services.ts'
import { FakeLayer2 } from '../../support/processes/start-speaker.ts'

export interface FrrPairOptions extends Pick<WitnessOptions, 'habit'> {
  readonly net: Net
  /** Begins the names of both namespaces. */
  readonly name: string
  readonly dir: string
  readonly neighbor: Pick<Neighbor, 'nodeAddress' | 'address' | 'asn'>
  /** The folder in which FRR is unpacked. Absent: the installed FRR. */
  readonly root?: string | undefined
  /** The configuration with which FRR starts. */
  readonly config?: string
}

/** An FRR and its neighbor, joined by a link. */
export interface FrrPair extends AsyncDisposable {
  readonly netns: Netns
  readonly frr: LabFrr
  readonly hearing: Hearing
}

export async function openFrrPair(options: FrrPairOptions): Promise<FrrPair> {
  const { net, name, dir, neighbor, root, config, habit } = options
  const netns = await net.addNetns(`${name}-node`)
  const router = await net.addNetns(`${name}-router`)
  await net.link(
    { netns, ifname: 'eth0', addresses: [`${neighbor.nodeAddress}/24`] },
    { netns: router, ifname: 'eth0', addresses: [`${neighbor.address}/24`] },
  )
  await using stack = new AsyncDisposableStack()
  const witness = stack.use(await startWitness({ netns: router, asn: neighbor.asn, habit }))
  const place = { netns, dir: join(dir, name), ...(root && { root }), ...(config && { config }) }
  const frr = stack.use(await startFrr(place))
  const hearing = new Hearing(witness, neighbor.nodeAddress)
  const open = stack.move()
  return { netns, frr, hearing, [Symbol.asyncDispose]: () => open.disposeAsync() }
}

export interface SpeakerOverFrr extends AsyncDisposable {
  readonly component: Speaker
  readonly metrics: Metrics
  /** The folder below which the speaker writes its statuses. */
  readonly objectsDir: string
}

interface SpeakerOverFrrOptions extends Pick<SpeakerEdges, 'record'> {
  readonly frr: LabFrr
  readonly dir: string
  readonly node: string
  readonly log: Log
}

export async function openSpeakerOverFrr(options: SpeakerOverFrrOptions): Promise<SpeakerOverFrr> {
  const { dir, node, log, record } = options
  const { runDir, configDir } = options.frr
  const objectsDir = join(dir, 'objects')
  await mkdir(objectsDir)
  await using stack = new AsyncDisposableStack()
  const folder = { dir: objectsDir, namespace: 'm', onError: assert.fail, watch: false }
  const source = stack.use(openFolder(folder))
  const observer = stack.use(new Observer({ runDir, log }))
  const frr = stack.use(await openFrr({ runDir, configDir, log }))
  const metrics = new Metrics({ speaker: true })
  const edges = { source, frr, observer, l2: new FakeLayer2(), log, metrics, record }
  const settings = { node, namespace: 'm', serviceBgpStatusMax: 100_000, ...PLAN_FLAGS }
  const component = new Speaker(settings, edges)
  stack.defer(() => component.finish())
  const open = stack.move()
  return { component, metrics, objectsDir, [Symbol.asyncDispose]: () => open.disposeAsync() }
}
