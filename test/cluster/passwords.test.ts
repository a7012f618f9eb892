// Drill: reports.
// 200 drawn passwords in drawn wrong places, for a node that reads a folder and for a cluster, both with a real FRR. No log,
// status, event, page, answer of the webhook, output of a command or file of must-gather may have one. `SEED` chooses others.
import assert from 'node:assert/strict'
import { readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { join, relative } from 'node:path'
import { suite, type TestContext, test } from 'node:test'
import { execa } from 'execa'
import { parseDocument } from 'yaml'
import { programPath, skipWithoutHelm } from '../kube/support/programs.ts'
import { openWholeNode } from '../net/support/whole-node.ts'
import { eventually } from '../support/harness/eventually.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import {
  extrasText,
  filesOf,
  findLeaks,
  type PlantedPassword,
  plantPasswords,
} from '../support/objects/drawn-passwords.ts'
import { serviceText } from '../support/objects/many-services.ts'
import { ROOT } from '../support/repository/source.ts'
import { imageFrr, skipOf } from '../support/site/frr-versions.ts'
import { frrFlagsOf, openSite, type Site, type SiteNode } from '../support/site/site.ts'
import { openCluster, skipWithoutCluster } from './support/cluster.ts'
import { accountOf, addControlPlane, ControlPlane } from './support/control-plane.ts'
import { NAMESPACE, partText, peerText, webText } from './support/objects.ts'
import { connectWebhook } from './support/webhook.ts'

const PLANTED = await plantPasswords(200)
/** A status names only its first problems, so the objects come in several rounds. */
const ROUNDS = Map.groupBy(PLANTED, (_, at) => Math.floor(at / 50))
/** A FRRNodeState changes at most every 30 s. */
const PATIENCE_MS = 120_000

type Outputs = [where: string, text: string][]
type PlantedNode = Pick<SiteNode, 'frr' | 'speaker'>

/** The speaker sends this text last. So FRR has judged all others when it runs this one. */
const markOf = (round: number): string => `ip prefix-list round-${round} seq 5 permit 10.0.0.0/8`
const markText = (round: number): string =>
  partText('mark', { raw: { priority: 100, rawConfig: markOf(round) } })

const version = await imageFrr()
const skipCluster = (await skipWithoutCluster()) || (await skipWithoutHelm())

suite('drawn passwords in wrong places', { concurrency: true }, () => {
  test(`a folder and ${version.name}`, { skip: skipOf(version) }, async (t) => {
    await using node = await openWholeNode(version)
    const { site, objectsDir, speaker } = node
    await node.write('web.yaml', serviceText('web', 'n1'))
    await node.start()
    await logToFile(node)
    const outputs: Outputs = []
    for (const [round, planted] of ROUNDS) {
      for (const [at, { yaml }] of planted.entries()) await node.write(`drawn-${at}.yaml`, yaml)
      await node.write('extras.yaml', extrasText(planted[2 * round]!.lines!))
      await node.write('mark.yaml', markText(round))
      const statuses = () => filesIn(join(objectsDir, '.status'), 'status')
      await eventually(async () => assertMarked(await statuses(), round), PATIENCE_MS)
      outputs.push(
        // The copies below .valid are the user's own files.
        ...(await statuses()).filter(([where]) => !where.includes('.valid/')),
        ...(await askNode(site, node, 9120)),
        ...(await askCommands(node, ['--objects', objectsDir], [])),
      )
    }
    outputs.push(['log of the speaker', await speaker.log()])
    outputs.push(['log of the controller', await node.controller.log()], await logOfFrr(node))
    judge(t, outputs, [/FRR refused/, /syntax/, /unknown field/])
  })

  test('a cluster', { skip: skipCluster }, async (t) => {
    await using cluster = await openCluster()
    const { site, server, controller } = cluster
    const [node, ...others] = cluster.nodes
    for (const { speaker } of others) await speaker.end()
    await cluster.apply(webText('web', 'n1'))
    const source = ['--kubeconfig', (await server.access(undefined, 'inside')).kubeconfig]
    const outputs: Outputs = []
    for (const [round, planted] of ROUNDS) {
      await write(cluster, planted)
      await cluster.apply(extrasText(planted[2 * round]!.lines!))
      await cluster.apply(markText(round))
      await eventually(async () => assertMarked(await statusesOf(cluster), round), PATIENCE_MS)
      const dir = site.folder.path(`gathered-${round}`)
      await node!.speaker.ferrule('must-gather', ...source, '--dir', dir)
      outputs.push(
        ...(await statusesOf(cluster)),
        ...(await filesIn(dir, 'must-gather')),
        ...(await askNode(site, node!, 17472)),
        ...(await askCommands(node!, source, ['status --cluster --all', 'events'])),
        ...(await preview(site, node!, source, planted)),
      )
      const drawn = ['-n', NAMESPACE, '--field-selector=metadata.name!=router', '--wait=false']
      await server.kubectl('delete', 'bgppeers,frrconfigurations', ...drawn)
    }
    outputs.push(['log of the speaker', await node!.speaker.log()])
    outputs.push(['log of the controller', await controller.log()])
    judge(t, outputs, [/FRR refused/, /last-applied-configuration/])
  })

  test('the webhook and the chart', { skip: skipCluster }, async (t) => {
    await using site = await openSite()
    const controllerArgs = ['--objects-secret=ferrule-objects', '--frr-image=ferrule-frr:v1']
    const cluster = new ControlPlane(await addControlPlane(site, { controllerArgs }))
    const { server, controller } = cluster
    await cluster.install()
    await cluster.apply(peerText())
    await server.kubectl('apply', '--server-side', '-k', join(ROOT, 'manifests/webhook'))
    // Only the chart has the permissions to apply its values.
    const grant = ['values', '--clusterrole=cluster-admin', `--user=${accountOf('controller')}`]
    await server.kubectl('create', 'clusterrolebinding', ...grant)
    await controller.start()
    await connectWebhook(cluster, site.folder.path('certificate'))
    const outputs = [...(await askWebhook(cluster)), ...(await askChart(cluster))]
    outputs.push(['log of the controller', await controller.log()])
    judge(t, outputs, [/denied the request.*rejects the line/, /ferrule\.dev\/rejected/])
  })
})

/** `expected` shows that the outputs speak of the mistakes. */
function judge(t: TestContext, outputs: Outputs, expected: readonly RegExp[]): void {
  const leaks = findLeaks(PLANTED, outputs)
  t.diagnostic(`${leaks.length} of ${PLANTED.length} passwords in ${outputs.length} outputs`)
  assert.deepEqual(leaks, [])
  const unseen = expected.filter((pattern) => !outputs.some(([, text]) => pattern.test(text)))
  assert.deepEqual(unseen, [])
}

function assertMarked(statuses: Outputs, round: number): void {
  const isMarked = statuses.some(([, text]) => text.includes(markOf(round)))
  assert.ok(isMarked, `no FRRNodeState has the last text of round ${round}`)
}

async function filesIn(dir: string, what: string): Promise<Outputs> {
  const found = await readdir(dir, { recursive: true, withFileTypes: true })
  const paths = found.filter((one) => one.isFile()).map((one) => join(one.parentPath, one.name))
  // A file whose name begins with a dot is still being written.
  const whole = paths.filter((path) => !/\/\.[^/]*$/.test(path))
  const read = async (path: string): Promise<Outputs[number]> => [
    `${what} ${relative(dir, path)}`,
    await readFile(path, 'utf8'),
  ]
  return await Promise.all(whole.map(read))
}

const logToFile = ({ frr }: PlantedNode) =>
  frr.vtysh('configure terminal', 'log file /var/tmp/frr/all.log debugging')

const logOfFrr = async ({ frr }: PlantedNode): Promise<Outputs[number]> => [
  'log of FRR',
  await readFile(join(frr.runDir, '../state/all.log'), 'utf8'),
]

/** The pages of the speaker, and the commands that read the node itself. */
async function askNode(site: Site, { frr, speaker }: PlantedNode, port: number): Promise<Outputs> {
  const outputs: Outputs = []
  for (const path of ['/', '/status.json', '/plan.json', '/metrics', '/readyz'])
    outputs.push([path, await speaker.page(path, port)])
  outputs.push(['status', await speaker.ferrule('status', ...frrFlagsOf(frr))])
  const dir = site.folder.path('gathered')
  await speaker.ferrule('must-gather', '--node', ...frrFlagsOf(frr), '--dir', dir)
  outputs.push(...(await filesIn(dir, 'must-gather --node')))
  await rm(dir, { recursive: true })
  return outputs
}

async function askCommands(
  { speaker }: PlantedNode,
  source: readonly string[],
  more: readonly string[],
): Promise<Outputs> {
  const outputs: Outputs = []
  const always = ['check', 'plan --node n1 --json', 'render --node n1', 'explain shop/web']
  for (const command of [...always, ...more])
    outputs.push([command, await speaker.ferrule(...command.split(' '), ...source)])
  return outputs
}

/**
 * As a user who turns kubectl's check off: the API server drops misspelt fields, and an annotation keeps them. kubectl goes
 * on after a file that it cannot write. Resolves with its complaints.
 */
async function write(
  { server }: ControlPlane,
  planted: readonly PlantedPassword[],
  ...flags: readonly string[]
): Promise<string> {
  using files = temporaryFolder(filesOf(planted))
  const applied = server.kubectl('apply', '--validate=false', '-f', files.dir, ...flags)
  return await applied.catch(({ message }: Error) => message)
}

async function statusesOf({ server }: ControlPlane): Promise<Outputs> {
  const kinds = 'configurationstates,frrnodestates,bgpsessionstates,services,events'
  return [['statuses and events', await server.kubectl('get', kinds, '-A', '-o', 'json')]]
}

/** The command stops at a file that is no YAML, and at a kind that it does not write. So it also gets the valid peers alone. */
async function preview(
  { folder }: Site,
  { speaker }: PlantedNode,
  source: readonly string[],
  planted: readonly PlantedPassword[],
): Promise<Outputs> {
  const outputs: Outputs = []
  for (const some of [planted, PLANTED.filter(({ place }) => place === 'its field').slice(0, 1)]) {
    folder.write('preview.yaml', some.map(({ yaml }) => yaml).join('---\n'))
    const args = ['apply', '--dry-run', '-o', 'json', '-f', folder.path('preview.yaml'), ...source]
    outputs.push(['apply --dry-run', await speaker.ferrule(...args)])
  }
  return outputs
}

/** kubectl and the API server quote wrong values themselves, so only the webhook's answers count. */
async function askWebhook(cluster: ControlPlane): Promise<Outputs> {
  const lines = (await write(cluster, PLANTED, '--dry-run=server')).split('\n')
  const answers = lines.flatMap((line) => /(?:Warning:|denied the request).*/.exec(line) ?? [])
  return answers.map((answer) => ['the webhook', answer])
}

/** The chart stores its values in a Secret, and the controller reports why it does not apply them. */
async function askChart({ site, server }: ControlPlane): Promise<Outputs> {
  const peers = PLANTED.filter(({ yaml }) => yaml.includes('kind: BGPPeer')).flatMap(specsIn)
  const values = site.folder.path('values.json')
  const chart = [join(ROOT, 'charts/ferrule'), '-n', NAMESPACE, '-s', 'templates/objects.yaml']
  const read = ['get', 'secret', 'ferrule-objects', '-n', NAMESPACE]
  const outputs: Outputs = []
  let before = ''
  // The controller names only its first reasons.
  for (const some of Map.groupBy(peers, (_, at) => Math.floor(at / 4)).values()) {
    await writeFile(values, JSON.stringify({ bgpPeers: Object.fromEntries(some) }))
    const helm = await execa(await programPath('helm'), ['template', ...chart, '-f', values])
    await server.apply(helm.stdout)
    before = await eventually(async () => {
      const verdict = await server.kubectl(...read, '-o', 'jsonpath={.metadata.annotations}')
      assert.notEqual(verdict, before)
      return verdict
    }, PATIENCE_MS)
    outputs.push(['helm', helm.stderr], ['the verdict on the values', before])
  }
  return outputs
}

/** Empty for a text that is no YAML: Helm rejects such values itself. */
function specsIn({ yaml }: PlantedPassword): [string, object][] {
  const document = parseDocument(yaml, { logLevel: 'error' })
  if (document.errors.length > 0 || yaml.includes(': *')) return []
  const { metadata, spec } = document.toJS()
  return [[metadata.name, spec]]
}
