import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import test from 'node:test'
import { eventually } from '../../test/support/harness/eventually.ts'
import { temporaryFolder } from '../../test/support/harness/folder.ts'
import {
  basicAuth,
  build,
  NAMESPACE,
  node,
  peer,
  pool,
  rejection,
  world,
} from '../../test/support/objects/build.ts'
import { refOfKind } from '../config/objects.ts'
import { openLog } from '../program/log.ts'
import { AcceptedFile } from './accepted-file.ts'
import { WorldSnapshot } from './snapshot.ts'

const FILE = `accepted-objects.${NAMESPACE}.json`

function open(dir: string) {
  const lines: string[] = []
  const log = openLog('info', { write: (line) => lines.push(line) })
  const flags = { stateDir: '', frrConfigDir: dir, namespace: NAMESPACE, nodeName: 'n1', log }
  return { lines, opened: AcceptedFile.open(flags) }
}

/** Format 1, as speakers have written it. Never change this text: later versions must read it. */
const STORED = `{"format":1,"objects":[
{"apiVersion":"metallb.io/v1beta2","kind":"BGPPeer","metadata":{"name":"tor","namespace":"metallb-system","labels":{}},"spec":{"myASN":64500,"peerASN":64501,"peerAddress":"10.0.0.1","passwordSecret":{"name":"s"},"bfdProfile":"fast"}},
{"apiVersion":"metallb.io/v1beta1","kind":"BGPAdvertisement","metadata":{"name":"all","namespace":"metallb-system","labels":{}},"spec":{"communities":["of all"]}},
{"apiVersion":"metallb.io/v1beta1","kind":"Community","metadata":{"name":"of all","namespace":"metallb-system"},"spec":{"communities":[{"name":"of all/0","value":"64500:1"}]}},
{"apiVersion":"metallb.io/v1beta1","kind":"BFDProfile","metadata":{"name":"fast","namespace":"metallb-system"},"spec":{"echoMode":false,"passiveMode":false}},
{"apiVersion":"v1","kind":"Secret","metadata":{"name":"s","namespace":"metallb-system"},"type":"kubernetes.io/basic-auth","stringData":{"password":"hush"}},
{"apiVersion":"metallb.io/v1beta1","kind":"Unknown","metadata":{"name":"of a later version"},"spec":{}}
]}
`

const SERVED = `{"settings":{"podRevision":"7d9c","lbClass":"","ignoreExcludeLb":false,"layer2Only":false,"ignoreFrrConfigurations":false,"frrk8sNamespace":""},"frrVersion":"10.7.0","sessions":["default 10.0.0.1"],"rejected":[],"interfaces":{"eth0":["10.0.0.0/24"]}}`

/** The fields that releases have added to format 1. Never change these texts either. */
for (const [release, fields, sessions] of [
  ['0.2.0', '', undefined],
  ['0.3.0', '"namespaceUid":"n",', undefined],
  ['0.4.0', '"version":"0.4.0","namespaceUid":"n",', undefined],
  ['0.5.0', `"version":"0.5.0","namespaceUid":"n","served":${SERVED},`, ['default 10.0.0.1']],
] as const) {
  test(`the file of release ${release} opens`, async () => {
    using folder = temporaryFolder({ [FILE]: STORED.replace('"objects"', `${fields}"objects"`) })
    await using file = await open(folder.dir).opened
    assert.deepEqual([file.objects?.length, file.served?.sessions], [6, sessions])
  })
}

test('a speaker serves what the last one stored when the objects have mistakes by now', async () => {
  using folder = temporaryFolder({ [FILE]: STORED })
  await using file = await open(folder.dir).opened
  const snapshot = new WorldSnapshot({
    namespace: NAMESPACE,
    lbClass: '',
    stored: file.objects,
    isOfOtherCluster: (found) => file.isOfOtherCluster(found),
  })
  const home = build('Namespace', NAMESPACE, {}, { uid: 'n' })
  const given = [home, pool('a', ['192.0.2.0/24']), ...rejection('BGPPeer', 'tor', { myASN: 0 })]
  const wrongAd = rejection('BGPAdvertisement', 'all', { aggregationLength: 33 })
  snapshot.update(
    [...given, ...wrongAd].map((one) =>
      'code' in one
        ? { ref: one, problems: [one] }
        : { ref: refOfKind(one, one.kind), object: one },
    ),
  )
  const { peers, pools } = snapshot.world(0).config
  assert.deepEqual(
    [peers[0]?.peerASN, peers[0]?.password?.reveal(), peers[0]?.bfd?.name],
    [64501, 'hush', 'fast'],
  )
  assert.deepEqual(
    pools[0]?.bgp.flatMap(({ communities }) => communities.map(({ text }) => text)),
    ['64500:1'],
  )
})

test('the file has the last accepted objects when the speaker ends', async () => {
  using folder = temporaryFolder()
  {
    await using file = await open(folder.dir).opened
    assert.equal(file.objects, undefined)
    for (const one of [world([peer('one')]), world([peer('two')])]) file.keep(one.accepted, one)
  }
  await using file = await open(folder.dir).opened
  assert.deepEqual(
    file.objects?.map(({ metadata }) => metadata.name),
    ['two'],
  )
})

test('the file has the passwords of this node only, also after its labels have changed', async () => {
  using folder = temporaryFolder()
  const ofRack = (rack: string, host: number) => {
    const nodeSelector = { matchLabels: { rack } }
    const peerWith = (name: string, net: number, fields: object) =>
      peer(`${name}-${rack}`, {
        peerAddress: `10.0.${net}.${host}`,
        nodeSelectors: [nodeSelector],
        ...fields,
      })
    const neighbors = [
      { address: `10.1.0.${host}`, asn: 64501, password: `hush-${rack}-4` },
      { address: `10.1.1.${host}`, asn: 64501, passwordSecret: { name: `third-${rack}` } },
    ]
    const raw = { rawConfig: `password hush-${rack}-6` }
    const spec = { nodeSelector, raw, bgp: { routers: [{ asn: 64500, neighbors }] } }
    return [
      peerWith('open', 0, {}),
      peerWith('inline', 1, { password: `hush-${rack}-1` }),
      peerWith('named', 2, { password: `first-${rack}` }),
      peerWith('secret', 3, { passwordSecret: { name: `second-${rack}` } }),
      basicAuth(`first-${rack}`, `hush-${rack}-2`),
      basicAuth(`second-${rack}`, `hush-${rack}-3`),
      basicAuth(`third-${rack}`, `hush-${rack}-5`),
      build('FRRConfiguration', rack, { spec }),
    ]
  }
  const objects = [...ofRack('a', 1), ...ofRack('b', 2)]
  const { accepted } = world(objects)
  await using file = await open(folder.dir).opened
  for (const rack of ['a', 'b']) {
    file.keep(accepted, world([node('n1', { rack })]))
    await eventually(() => {
      const text = readFileSync(folder.path(FILE), 'utf8')
      const expected = [1, 2, 3, 4, 5, 6].map((number) => `hush-${rack}-${number}`)
      assert.deepEqual(text.match(/hush-\w-\d/g)?.sort(), expected)
      assert.match(text, /open-a.*open-b/)
    })
  }
})

test('the previous release can read the file after a rollback', async () => {
  using folder = temporaryFolder()
  {
    await using file = await open(folder.dir).opened
    const now = world([build('Namespace', NAMESPACE, {}, { uid: 'n' }), peer('tor')])
    file.keep(now.accepted, now)
  }
  // That release needs these two fields, and ignores others.
  const { format, objects } = JSON.parse(readFileSync(folder.path(FILE), 'utf8'))
  assert.deepEqual([format, objects[0].kind, objects[0].metadata.name], [1, 'BGPPeer', 'tor'])
})

for (const text of ['hush', '{"format":2}']) {
  test(`a speaker starts with a file that it cannot read: ${text}`, async () => {
    using folder = temporaryFolder({ [FILE]: text })
    const { lines, opened } = open(folder.dir)
    await using file = await opened
    assert.equal(file.objects, undefined)
    assert.match(lines.join(), /cannot read which versions/)
    assert.doesNotMatch(lines.join(), /hush/)
    assert.equal(readFileSync(folder.path(FILE), 'utf8'), text)
  })
}

test('a speaker names the stored objects whose kinds it does not know', async () => {
  using folder = temporaryFolder({ [FILE]: STORED })
  const { lines, opened } = open(folder.dir)
  await using _file = await opened
  const named = lines.map((line) => (JSON.parse(line) as { objects: string[] }).objects)
  assert.deepEqual(named, [['Unknown of a later version']])
})
