// Data that any release stored still opens whole. Each release wrote its folder in `fixtures` itself: `.status` and the files
// beside `objects`. Never write these files again, because users have such files too. A release with a new format adds a folder.
import assert from 'node:assert/strict'
import { cpSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { gunzipSync } from 'node:zlib'
import { execaNode } from 'execa'
import { parse } from 'yaml'
import { ValuesLoop } from '../../src/apply/values-loop.ts'
import { refOfKind } from '../../src/config/objects.ts'
import { FatalLines } from '../../src/frr/raw/fatal-lines.ts'
import { commandsIn } from '../../src/frr/raw/split.ts'
import { readHistory } from '../../src/kube/cluster/history-store.ts'
import { NO_FENCE } from '../../src/kube/write/write.ts'
import { AcceptedFile } from '../../src/process/accepted-file.ts'
import { WorldSnapshot } from '../../src/process/snapshot.ts'
import { openLog } from '../../src/program/log.ts'
import { fakeCluster } from '../support/api-server/fake-cluster.ts'
import { servingCluster } from '../support/api-server/serving-cluster.ts'
import { eventually } from '../support/harness/eventually.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { build, NAMESPACE, rejection } from '../support/objects/build.ts'
import { serviceText } from '../support/objects/many-services.ts'
import { MAIN } from '../support/repository/program.ts'

const log = openLog('none')
const storedBy = (release: string, ...path: string[]): string =>
  join(import.meta.dirname, 'fixtures', `stored-by-${release}`, ...path)
const readStored = (release: string, name: string): string =>
  readFileSync(storedBy(release, name), 'utf8')

/** By Service, the last number of its address after these Services have been added to the folder. */
async function addressesWith(release: string, added: readonly string[]) {
  using folder = temporaryFolder({
    'added.yaml': added.map((name) => serviceText(name, 'n1')).join(''),
  })
  cpSync(storedBy(release, 'objects'), folder.dir, { recursive: true })
  const flags = [`--objects=${folder.dir}`, '--node=n1', '--json', '--strict']
  const { controller } = JSON.parse((await execaNode(MAIN, ['plan', ...flags])).stdout)
  const decisions: { key: string; addresses: string[] }[] = controller.decisions
  return Object.fromEntries(
    decisions.map(({ key, addresses }) => [
      key.replace('shop/', ''),
      Number(addresses.join().replace('198.18.0.', '')),
    ]),
  )
}

// Without the statuses, the Service "a-new" would get an address that another one has. Since 0.3.0 the pool retains the
// address of the deleted Service "gone".
for (const [release, added, expected] of [
  ['0.1.0', ['a-new'], { a: 0, b: 1, c: 2, d: 3, e: 4, f: 5, 'a-new': 6 }],
  ['0.2.0', ['a-new', 'b-new'], { 'a-new': 0, web: 1, 'b-new': 2 }],
  ['0.3.0', ['a-new', 'gone'], { gone: 0, web: 1, 'a-new': 2 }],
  ['0.4.0', ['a-new', 'gone'], { gone: 0, web: 1, 'a-new': 2 }],
  ['0.5.0', ['a-new', 'gone'], { gone: 0, web: 1, 'a-new': 2 }],
] as const) {
  test(`with the statuses of ${release}, every address stays with its Service`, async () =>
    assert.deepEqual(await addressesWith(release, added), expected))
}

/** The world of a speaker that starts with this file, in a cluster whose BGPPeer has become invalid. */
function worldAfter(file: AcceptedFile, namespaceUid: string) {
  const snapshot = new WorldSnapshot({
    namespace: NAMESPACE,
    lbClass: '',
    stored: file.objects,
    isOfOtherCluster: (found) => file.isOfOtherCluster(found),
  })
  const home = build('Namespace', NAMESPACE, {}, { uid: namespaceUid })
  const problems = rejection('BGPPeer', 'router', { myASN: 0 })
  snapshot.update([
    { ref: refOfKind(home, home.kind), object: home },
    { ref: problems[0]!, problems },
  ])
  return snapshot.world(0)
}

for (const release of ['0.2.0', '0.3.0', '0.4.0', '0.5.0']) {
  test(`a speaker reads all of the node's file of ${release}, and serves its last valid peer`, async () => {
    const name = `accepted-objects.${NAMESPACE}.json`
    const text = readStored(release, name)
    const { objects, served, namespaceUid } = JSON.parse(text)
    using folder = temporaryFolder({ [name]: text })
    const paths = { stateDir: folder.dir, frrConfigDir: '' }
    await using file = await AcceptedFile.open({ ...paths, namespace: NAMESPACE, log })
    assert.deepEqual([file.objects, file.served], [objects, served])
    const peersIn = (uid: string) => worldAfter(file, uid).config.peers.map((peer) => peer.peerASN)
    assert.deepEqual(peersIn('uid-of-the-namespace'), [64512])
    if (namespaceUid) assert.deepEqual(peersIn('of-another-cluster'), [])
  })
}

test('FRR does not get the lines again that 0.2.0 stored as fatal together', () => {
  const fatalLines = new FatalLines(storedBy('0.2.0'), log)
  const find = (...lines: string[]) =>
    fatalLines.find(commandsIn(['route-map own permit 1', ...lines].join('\n ')), '10.3')?.line
  assert.equal(find('match metric 0', 'set metric 5'), 'match metric 0')
  assert.equal(find('set metric 5'), undefined)
})

test('every entry of the history of 0.5.0 is read', async () => {
  const { binaryData } = parse(readStored('0.5.0', 'ferrule-history.yaml'))
  await using fake = await fakeCluster()
  fake.put('ConfigMap', 'ferrule-history', { binaryData })
  const { signal } = new AbortController()
  assert.deepEqual(
    await readHistory({ client: fake.client, namespace: NAMESPACE, signal }),
    JSON.parse(gunzipSync(Buffer.from(binaryData['history.json.gz'], 'base64')).toString()),
  )
})

test('the controller applies the Secret of the chart of 0.5.0, with its confirmation of a loss', async () => {
  const { metadata, data } = parse(readStored('0.5.0', 'ferrule-objects.yaml'))
  await using fake = await servingCluster()
  fake.put('Secret', metadata.name, { data })
  await using _loop = new ValuesLoop({
    client: fake.client,
    fence: { ...NO_FENCE, isLeading: true, onChange: () => {} },
    name: metadata.name,
    namespace: NAMESPACE,
    lbClass: '',
    log,
  })
  await eventually(() =>
    assert.deepEqual(fake.server.get(fake.path('IPAddressPool', 'lan'))?.spec, {
      addresses: ['203.0.113.0/24'],
    }),
  )
})
