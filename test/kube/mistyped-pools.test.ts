// Drill: kube. Drawn typing errors in pools, through kubectl, `ferrule apply` and Helm. No address changes without a
// confirmation, and every harmless edit arrives. SEED=… draws others.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { isDeepStrictEqual } from 'node:util'
import { execa } from 'execa'
import { seededRandom } from '../sim/random.ts'
import { eventually } from '../support/harness/eventually.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { SEED } from '../support/harness/seed.ts'
import { type StepContext, story } from '../support/harness/story.ts'
import { MAIN } from '../support/repository/program.ts'
import { ROOT } from '../support/repository/source.ts'
import { type Access, get } from './support/access.ts'
import { type ApiServer, startApiServer } from './support/api-server.ts'
import { CALLS_LOCALHOST, Controllers } from './support/controllers.ts'
import { type Helm, openHelm } from './support/helm.ts'
import { losersOf, mistype, POOLS, type Pools, serviceOf, USERS } from './support/mistyped-pools.ts'
import { skipWithoutHelm, skipWithoutKube } from './support/programs.ts'

const NAMESPACE = 'metallb-system'
const POOLS_PATH = `/apis/metallb.io/v1beta1/namespaces/${NAMESPACE}/ipaddresspools`
const CHANGE = 'ferrule.dev/change'
const RELEASE = ['ferrule', join(ROOT, 'charts/ferrule'), '-n', NAMESPACE, '--no-hooks', '-f', '-']
/** Of the harmful edits of each tool. Their confirmation stays behind, and must not count for the next ones. */
const CONFIRMED = 3
const skip = (await skipWithoutKube()) || (await skipWithoutHelm())

/** Writes the pool `name`, or all pools. Resolves with the rejection. `answered` is a rejection to confirm. */
type Tool = (pools: Pools, name: string, answered?: string) => Promise<string | undefined>

const listOf = (items: readonly object[]) =>
  JSON.stringify({ apiVersion: 'v1', kind: 'List', items })

const poolOf = (pools: Pools, name: string, annotations = {}) => ({
  apiVersion: 'metallb.io/v1beta1',
  kind: 'IPAddressPool',
  metadata: { name, namespace: NAMESPACE, annotations },
  spec: pools[name],
})

suite(`seed ${SEED}: typing errors in pools`, { skip }, () => {
  const folder = temporaryFolder()
  const random = seededRandom(SEED)
  let server: ApiServer
  let admin: Access
  let controllers: Controllers
  let helm: Helm
  let present = POOLS
  let held: Record<string, string[]>

  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  before(async () => {
    server = await startApiServer({ dir: folder.path('server'), flags: CALLS_LOCALHOST })
    admin = await server.access()
    helm = await openHelm(folder.path('helm'), server.kubeconfig)
    await server.installCrds(NAMESPACE, 'shop', 'bank')
    // An upgrade would revert the way to the webhook, so the release leaves that out.
    const without = { crds: { enabled: false }, controller: { webhookMode: 'disabled' } }
    const values = { ...without, ipAddressPools: POOLS, l2Advertisements: { all: {} } }
    await helm.run(['install', ...RELEASE], JSON.stringify(values))
    await server.kubectl('apply', '-k', join(ROOT, 'manifests/webhook'))
    controllers = new Controllers(server)
    // Without a grace period, a loss shows at once.
    const flags = ['--objects-secret=ferrule-objects', '--grace-period-ms=0']
    await controllers.callAt(await controllers.start('one', ...flags))
    const node = { apiVersion: 'v1', kind: 'Node', metadata: { name: 'n1' } }
    await server.apply(listOf([node, ...USERS.map(serviceOf)]))
    await settle()
  })
  after(async () => {
    await controllers?.[Symbol.asyncDispose]()
    await server?.[Symbol.asyncDispose]()
    folder[Symbol.dispose]()
  })

  const read = async (path: string) => JSON.parse((await get(admin, path)).body)

  async function addresses(): Promise<Record<string, string[]>> {
    const found: Record<string, string[]> = {}
    for (const { metadata, status } of (await read('/api/v1/services')).items) {
      const ingress: { ip: string }[] = status.loadBalancer.ingress ?? []
      found[`${metadata.namespace}/${metadata.name}`] = ingress.map(({ ip }) => ip)
    }
    return found
  }

  const settle = () =>
    eventually(async () => {
      held = await addresses()
      for (const { key, isDualStack } of USERS) assert.equal(held[key]!.length, isDualStack ? 2 : 1)
      assert.deepEqual(losersOf(present, held), [])
    })

  async function assertStored(pools: Pools): Promise<void> {
    const { items } = await read(POOLS_PATH)
    for (const { metadata, spec } of items) {
      assert.partialDeepStrictEqual(spec, pools[metadata.name])
      assert.deepEqual(spec.addresses, pools[metadata.name]!.addresses)
    }
  }

  let changes = 0
  const withKubectl: Tool = async (pools, name, answered) => {
    // The removal of this annotation marks a rollback of several objects, in which pools may overlap for a moment. So an
    // invalid edit keeps it. All others may remove it, which must confirm no loss.
    const stored = (await read(`${POOLS_PATH}/${name}`)).metadata.annotations?.[CHANGE]
    const kept = losersOf(pools, held) ? undefined : stored
    const value = answered ? `change-${++changes}` : kept
    const confirmation = value ? { [CHANGE]: value } : {}
    const file = folder.path('pool.json')
    folder.write('pool.json', JSON.stringify(poolOf(pools, name, confirmation)))
    const args = random.oneOf([
      ['apply', '--server-side', '--force-conflicts', '-f', file],
      ['replace', '-f', file],
      ['patch', '--type=merge', '-f', file, '--patch-file', file],
    ])
    return await server.kubectl(...args).then(() => undefined, String)
  }

  const withApply: Tool = async (pools, name, answered) => {
    const confirmation = answered ? ['--allow-service-loss'] : []
    const args = [MAIN, 'apply', '-f', '-', '--kubeconfig', server.kubeconfig, ...confirmation]
    const input = JSON.stringify(poolOf(pools, name))
    const { failed, stderr } = await execa(process.execPath, args, { input, reject: false })
    return failed ? stderr : undefined
  }

  const withHelm: Tool = async (ipAddressPools, _name, answered) => {
    const path = `/api/v1/namespaces/${NAMESPACE}/secrets/ferrule-objects`
    const former = await read(path)
    const allowServiceLoss = answered && /allowServiceLoss=([\w-]+)/.exec(answered)![1]
    const reuse = random.oneOf(['--reuse-values', '--reset-then-reuse-values'])
    const values = JSON.stringify({ ipAddressPools, allowServiceLoss })
    await helm.run(['upgrade', ...RELEASE, reuse, '--history-max=2'], values)
    return await eventually(async () => {
      const { metadata, data } = await read(path)
      const judged = 'ferrule.dev/judged'
      if (!isDeepStrictEqual(data, former.data)) {
        assert.notEqual(metadata.annotations[judged], former.metadata.annotations[judged])
      }
      return metadata.annotations['ferrule.dev/rejected']
    })
  }

  /** Shows that the loss is real, and then returns to the first version of the pool. */
  async function confirm(tool: Tool, pools: Pools, name: string, rejection: string): Promise<void> {
    assert.equal(await tool(pools, name, rejection), undefined)
    // A Service whose class no pool serves keeps its status, although no node answers for it.
    const losers = losersOf(pools, held)!
    const isPlain = (key: string) => !USERS.find((user) => user.key === key)?.loadBalancerClass
    await eventually(async () => {
      const now = await addresses()
      const moved = Object.keys(held).filter((key) => !isDeepStrictEqual(now[key], held[key]))
      assert.deepEqual(moved.filter(isPlain).sort(), losers.filter(isPlain))
    })
    present = { ...pools, [name]: POOLS[name]! }
    const again = await tool(present, name)
    if (again) assert.equal(await tool(present, name, again), undefined)
    await settle()
  }

  async function play(tool: Tool, rounds: number, t: StepContext): Promise<void> {
    const counts = { harmless: 0, harmful: 0, invalid: 0 }
    for (let round = 0; round < rounds;) {
      const name = random.oneOf(Object.keys(POOLS))
      const pools = { ...present, [name]: mistype(random, POOLS[name]!) }
      if ([POOLS, present].some((some) => isDeepStrictEqual(some[name], pools[name]))) continue
      const losers = losersOf(pools, held)
      const rejection = await tool(pools, name)
      const about = `round ${++round}: ${JSON.stringify(pools[name])}: ${rejection}`
      const verdict = !losers ? 'invalid' : losers.length > 0 ? 'harmful' : 'harmless'
      counts[verdict]++
      assert.equal(rejection === undefined, verdict === 'harmless', `${verdict} in ${about}`)
      if (!rejection) present = pools
      await assertStored(present)
      assert.deepEqual(await addresses(), held, about)
      if (!rejection || !losers) continue
      const named = [...new Set(rejection.match(/\b(?:default|shop|bank)\/\w+/g))].sort()
      // The chart's rejection names three Services, and counts the rest.
      assert.deepEqual(named, losers.slice(0, tool === withHelm ? 3 : undefined), about)
      if (counts.harmful <= CONFIRMED) await confirm(tool, pools, name, rejection)
    }
    t.diagnostic(`${t.name}: ${JSON.stringify(counts)}`)
    assert.ok(counts.harmless > 0 && counts.harmful > CONFIRMED, 'the draws cover both verdicts')
  }

  step('Helm', (t) => play(withHelm, 30, t))
  step('ferrule apply', (t) => play(withApply, 70, t))
  step('kubectl', (t) => play(withKubectl, 400, t))
})
