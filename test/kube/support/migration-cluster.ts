// A cluster that migrates from MetalLB to Ferrule with the commands of a documentation page. It has three nodes, real
// controllers, a real scheduler and a fake kubelet. The class also checks what must hold after each step.

import assert from 'node:assert/strict'
import { join } from 'node:path'
import { stringify } from 'yaml'
import type { Step } from '../../support/docs/migration-steps.ts'
import { eventually } from '../../support/harness/eventually.ts'
import { temporaryFolder } from '../../support/harness/folder.ts'
import { METALLB_NAMESPACE } from '../../support/metallb/installation.ts'
import { metallbCrds } from '../../support/metallb/manifest.ts'
import { ROOT } from '../../support/repository/source.ts'
import { type ApiServer, startApiServer } from './api-server.ts'
import { startControllerManager } from './controller-manager.ts'
import { type FakeKubelet, startFakeKubelet } from './fake-kubelet.ts'
import { addNodes } from './nodes.ts'
import { type PageCommands, pageCommands } from './page-commands.ts'
import { startScheduler } from './scheduler.ts'

export const NODES = ['n1', 'n2', 'n3'] as const
export const PATIENCE_MS = 180_000
const USER_FILES = [
  'guide-bgp-peer/input.yaml',
  'guide-bgp-advertisement/input.yaml',
  'guide-communities/input.yaml',
  'guide-communities/bgp-communities.yaml',
].map((path) => `test/cases/${path}`)
/** MetalLB's chart uses the second label, all other manifests use the first. */
const SPEAKER_LABELS = ['component=speaker', 'app.kubernetes.io/component=speaker']

export type SpeakerKind = 'MetalLB' | 'Ferrule'

export interface Pod {
  readonly metadata: { readonly uid: string; readonly deletionTimestamp?: string }
  readonly spec: { readonly nodeName?: string; readonly containers: { readonly image: string }[] }
}

export class MigrationCluster implements AsyncDisposable {
  readonly folder: ReturnType<typeof temporaryFolder>
  readonly server: ApiServer
  readonly page: PageCommands
  readonly #kubelet: FakeKubelet
  readonly #stack: AsyncDisposableStack

  /** Follows this page. One that uses Helm needs `helm`, the path of the program. */
  static async start(path: string, helm?: string): Promise<MigrationCluster> {
    await using stack = new AsyncDisposableStack()
    const folder = stack.use(temporaryFolder())
    const server = stack.use(await startApiServer({ dir: folder.path('server') }))
    stack.use(await startControllerManager(server))
    stack.use(await startScheduler(server))
    const watched = { namespace: METALLB_NAMESPACE, exclusive: SPEAKER_LABELS }
    const kubelet = stack.use(await startFakeKubelet(server, watched))
    const nodes = NODES.map((name, index) => ({ name, address: `192.0.2.${11 + index}` }))
    await addNodes(server, nodes)
    const page = await pageCommands(path, server, { dir: folder.dir, ...(helm && { helm }) })
    return new MigrationCluster({ folder, server, page, kubelet, stack: stack.move() })
  }

  private constructor(parts: {
    readonly folder: ReturnType<typeof temporaryFolder>
    readonly server: ApiServer
    readonly page: PageCommands
    readonly kubelet: FakeKubelet
    readonly stack: AsyncDisposableStack
  }) {
    this.folder = parts.folder
    this.server = parts.server
    this.page = parts.page
    this.#kubelet = parts.kubelet
    this.#stack = parts.stack
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#stack.disposeAsync()
  }

  /** Creates CRDs, the namespace and users' objects. Must run before a webhook is registered: none answers here. */
  async prepare(namespace: object): Promise<void> {
    for (const one of [...metallbCrds(), namespace]) await this.server.apply(stringify(one))
    await this.server.crdsEstablished()
    await this.createUserObjects()
  }

  async createUserObjects(): Promise<void> {
    for (const path of USER_FILES) await this.server.kubectl('apply', '-f', join(ROOT, path))
  }

  async get(...what: string[]) {
    return JSON.parse(
      await this.server.kubectl('get', ...what, '-n', METALLB_NAMESPACE, '-o', 'json'),
    )
  }

  jsonpath(path: string, ...what: string[]): Promise<string> {
    return this.server.kubectl('get', ...what, '-n', METALLB_NAMESPACE, '-o', `jsonpath=${path}`)
  }

  async userObjects(): Promise<unknown> {
    return (await this.get('bgppeers,bgpadvertisements,ipaddresspools,communities')).items
  }

  async speakers(): Promise<Pod[]> {
    const found: Pod[] = []
    for (const label of SPEAKER_LABELS) found.push(...(await this.get('pods', '-l', label)).items)
    // Ferrule's Pods have both labels.
    const unique = new Map(found.map((pod) => [pod.metadata.uid, pod]))
    const node = ({ spec }: Pod) => spec.nodeName ?? ''
    return [...unique.values()].toSorted((a, b) => node(a).localeCompare(node(b)))
  }

  async speakerUids(): Promise<string[]> {
    return (await this.speakers()).map(({ metadata }) => metadata.uid)
  }

  /** Waits until each node has one speaker, of this kind, and checks that no node ever had two. */
  async speakersBecome(...kinds: SpeakerKind[]): Promise<void> {
    await eventually(async () => {
      assert.deepEqual(
        (await this.speakers()).map((pod) => [
          pod.spec.nodeName,
          kindOf(pod),
          pod.metadata.deletionTimestamp,
        ]),
        NODES.map((node, index) => [node, kinds[index], undefined]),
      )
    }, PATIENCE_MS)
    assert.deepEqual([...this.#kubelet.conflicts], [])
  }

  /** Waits until frr-k8s runs on these nodes alone. */
  async frrK8sBecomes(nodes: readonly string[]): Promise<void> {
    await eventually(async () => {
      const { items } = await this.get('pods', '-l', 'app.kubernetes.io/component=frr-k8s')
      const found = (items as Pod[]).map(({ spec }) => spec.nodeName)
      assert.deepEqual(found.toSorted(), nodes)
    }, PATIENCE_MS)
  }

  /** Runs a step of the page, and resolves with the output of each command. */
  async run({ section, blocks }: Step, node = 'n1'): Promise<string[]> {
    const all = this.page.blocks(section)
    return await this.page.run(
      blocks.flatMap((at) => all[at]!),
      { NODE: node },
    )
  }

  /** Waits until Kubernetes has finished with the present version of the DaemonSet. */
  async daemonSetObserved(): Promise<void> {
    await eventually(async () => {
      const { metadata, status } = await this.get('daemonset', 'speaker')
      assert.equal(status.observedGeneration, metadata.generation)
      assert.equal(status.updatedNumberScheduled, NODES.length)
    }, PATIENCE_MS)
  }
}

const kindOf = ({ spec }: Pod): SpeakerKind =>
  spec.containers.some(({ image }) => image.includes('metallb')) ? 'MetalLB' : 'Ferrule'
