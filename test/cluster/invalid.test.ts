// Drill: kube. Puts about a hundred invalid objects into a cluster at once. Its CRDs check nothing, and no webhook
// answers. Ferrule ignores each of them, reports it in the same words everywhere, and keeps serving what it served
// before.

import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { execa } from 'execa'
import { MESSAGE_MAX } from '../../src/api/fields/condition.ts'
import type { RawObject } from '../../src/api/kinds.ts'
import { IN_FORCE } from '../../src/config/acceptance.ts'
import { parseObject } from '../../src/config/parse.ts'
import { type Problem, printProblem, refKey } from '../../src/config/problem.ts'
import { reviewWrite } from '../../src/webhook/review.ts'
import { eventually } from '../support/harness/eventually.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { story } from '../support/harness/story.ts'
import { configObjects, type Given } from '../support/objects/build.ts'
import { MAIN } from '../support/repository/program.ts'
import { type Cluster, openCluster, skipWithoutCluster } from './support/cluster.ts'
import { NAMES, NAMESPACE, objectText, webText } from './support/objects.ts'
import { relaxCrds, restoreCrds } from './support/relaxed-crds.ts'
import { settled, unnoticed } from './support/unnoticed.ts'
import { goodObjects, LABEL, toYaml, wrongObjects } from './support/wrong-objects.ts'

const SPEAKERS = NAMES.map((node) => `speaker-${node}`)
const STATES = ['controller', ...SPEAKERS]
/** The controller reports nothing about the other kinds: only speakers use them. */
const OF_CONTROLLER = new Set(['IPAddressPool', 'AddressPool', 'Community'])
const WRONG_KINDS = 'addresspools,bfdprofiles,bgpadvertisements,bgppeers,communities,ipaddresspools'
const CONFIGURATION_KINDS = [
  ...['ipaddresspools', 'addresspools', 'bgppeers', 'bgpadvertisements', 'l2advertisements'],
  ...['communities', 'bfdprofiles', 'secrets', 'configmaps', 'nodes', 'namespaces'],
]
const { wrong, beside } = wrongObjects()
/** On a busy machine, four processes must read all objects again. */
const PATIENCE_MS = 180_000

suite('a hundred invalid objects', { skip: await skipWithoutCluster() }, () => {
  let cluster: Cluster
  let address: string
  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  before(async () => {
    cluster = await openCluster()
    // This advertisement must not match the pool of the valid objects, because their advertisement has another
    // preference.
    await cluster.apply(objectText('BGPAdvertisement', 'all', { ipAddressPools: ['all'] }))
    await cluster.apply(toYaml([...goodObjects(), ...beside]) + webText('web', 'n2'))
    address = await cluster.addressOf('web')
    await cluster.announcedBy(`${address}/32`, NAMES)
    // Speakers may announce the route again until they have received the last of the valid objects.
    await settled(cluster)
  })
  after(() => cluster?.[Symbol.asyncDispose]())

  step('each is ignored and reported, and no route is withdrawn', async () => {
    await unnoticed(cluster, async () => {
      await relaxCrds(cluster)
      await cluster.apply(toYaml(wrong))
      await untilAllReport(await problems())
    })
    const found = new Set((await problems()).map(refKey))
    assert.deepEqual([...found].sort(), wrong.map(keyOfRaw).sort())
    assert.ok(found.size >= 60)
  })

  step('the webhook reports them in the same words', async () => {
    const names = new Set(wrong.map(keyOfRaw))
    const others = (await configurationOf(cluster)).filter((one) => !names.has(keyOfRaw(one)))
    const world = { objects: configObjects(others.flatMap(givenOf)) }
    const replies = new Map(wrong.map((one) => [keyOfRaw(one), replyTo(one)]))
    for (const problem of await problems()) {
      const { path, message } = problem
      const sentence = path === '' ? message : `${path}: ${message}`
      const reply = replies.get(refKey(problem)) ?? ''
      assert.ok(reply.includes(sentence), `${printProblem(problem)}\nwebhook: ${reply}`)
    }

    function replyTo(object: RawObject): string {
      const reply = reviewWrite(reviewOf(object), world)
      assert.ok('response' in reply)
      const { status, warnings = [] } = reply.response
      return [status?.message ?? '', ...warnings].join('; ')
    }
  })

  step(
    'after the CRDs get their rules back and all roles restart, no route is withdrawn',
    async () => {
      await unnoticed(cluster, async () => {
        await restoreCrds(cluster)
        for (const component of [
          cluster.controller,
          ...cluster.nodes.map(({ speaker }) => speaker),
        ]) {
          await component.kill('SIGTERM')
          await component.start()
        }
        await untilAllReport(await problems())
      })
      assert.equal(await cluster.addressOf('web'), address)
    },
  )

  step('a status with too many problems counts those that do not fit', async () => {
    const communities = Array.from({ length: 300 }, (_, at) => `nobody-defines-${at}`)
    const many = (name: string) => objectText('BGPAdvertisement', name, { communities })
    await cluster.apply(many('many-1') + many('many-2'))
    await eventually(async () => {
      for (const name of SPEAKERS) {
        const { errorSummary, conditions } = await stateOf(name)
        assert.match(errorSummary, /\nand \d+ more; "ferrule check" on these objects lists all/)
        assert.equal(conditions[0].message, errorSummary)
        assert.ok(errorSummary.length <= MESSAGE_MAX)
      }
    }, PATIENCE_MS)
    for (const name of ['many-1', 'many-2'])
      await cluster.remove('BGPAdvertisement', name, NAMESPACE)
  })

  step(
    'after they are deleted, every role reports a valid configuration, and no route is withdrawn',
    async () => {
      await unnoticed(cluster, async () => {
        const what = [`${WRONG_KINDS},l2advertisements,secrets`, '-A', '-l', LABEL, '--wait=false']
        await cluster.server.kubectl('delete', ...what)
        await eventually(async () => {
          for (const name of STATES) {
            const { result, errorSummary } = await stateOf(name)
            assert.deepEqual({ result, errorSummary }, { result: 'Valid', errorSummary: undefined })
          }
        }, PATIENCE_MS)
      })
      assert.equal(await cluster.addressOf('web'), address)
      for (const { hearing } of cluster.nodes)
        assert.equal(hearing.sessions, 1, 'the session was never interrupted')
    },
  )

  const problems = (): Promise<readonly Problem[]> => checkProblems(cluster)

  /** Waits until every role reports exactly those that concern it, in the words of `ferrule check`. */
  async function untilAllReport(expected: readonly Problem[]): Promise<void> {
    const ofController = expected.filter(({ kind }) => OF_CONTROLLER.has(kind))
    await eventually(async () => {
      for (const name of STATES) {
        const { result, errorSummary = '' } = await stateOf(name)
        const lines = (name === 'controller' ? ofController : expected).map(printProblem)
        assert.deepEqual(errorSummary.replaceAll(IN_FORCE, '').split('\n'), lines, name)
        assert.equal(result, 'Invalid')
      }
    }, PATIENCE_MS)
  }

  async function stateOf(name: string) {
    return (await cluster.find('ConfigurationState', name, NAMESPACE))?.status ?? {}
  }
})

const keyOfRaw = ({ kind, metadata }: RawObject) => `${kind}/${NAMESPACE}/${metadata.name}`

function givenOf(object: RawObject): Given[] {
  const parsed = parseObject(object, NAMESPACE)
  return 'object' in parsed ? [parsed.object] : parsed.problems
}

function reviewOf(object: RawObject) {
  const [group, version] = object.apiVersion.split('/')
  const { kind, metadata } = object
  const request = {
    uid: 'u',
    kind: { group, version, kind },
    operation: 'CREATE',
    object,
    name: metadata.name,
    namespace: NAMESPACE,
  }
  return { apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', request }
}

/** All objects of the configuration, in the cluster. */
async function configurationOf({ server }: Cluster): Promise<readonly RawObject[]> {
  return JSON.parse(await server.kubectl('get', CONFIGURATION_KINDS.join(), '-A', '-o', 'json'))
    .items
}

/** The problems that `ferrule check` reports for these objects, in a folder as `kubectl get` prints them. */
async function checkProblems(cluster: Cluster): Promise<readonly Problem[]> {
  using folder = temporaryFolder({ 'objects.yaml': toYaml(await configurationOf(cluster)) })
  const args = [MAIN, 'check', '--objects', folder.dir, '--json']
  const { stdout, stderr, exitCode } = await execa(process.execPath, args, { reject: false })
  if (exitCode !== 0 && exitCode !== 1) throw new Error(`ferrule check: ${stderr}`)
  return JSON.parse(stdout)
}
