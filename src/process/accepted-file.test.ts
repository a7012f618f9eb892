import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import test from 'node:test'
import { configObjects, NAMESPACE, peer, pool, rejection } from '../../test/support/build.ts'
import { temporaryFolder } from '../../test/support/folder.ts'
import { resolveConfig } from '../config/resolve.ts'
import { openLog } from '../program/log.ts'
import { AcceptedFile } from './accepted-file.ts'
import { WorldSnapshot } from './snapshot.ts'

const FILE = `accepted-objects.${NAMESPACE}.json`

function open(dir: string) {
  const lines: string[] = []
  const log = openLog('info', { write: (line) => lines.push(line) })
  const flags = { stateDir: '', frrConfigDir: dir, namespace: NAMESPACE, log }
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

test('a speaker serves what the last one stored when the objects have mistakes by now', async () => {
  using folder = temporaryFolder({ [FILE]: STORED })
  await using file = await open(folder.dir).opened
  const snapshot = new WorldSnapshot({ namespace: NAMESPACE, lbClass: '', stored: file.objects })
  const given = [pool('a', ['192.0.2.0/24']), ...rejection('BGPPeer', 'tor', { myASN: 0 })]
  const wrongAd = rejection('BGPAdvertisement', 'all', { aggregationLength: 33 })
  snapshot.update(
    [...given, ...wrongAd].map((one) =>
      'code' in one
        ? { ref: one, problems: [one] }
        : { ref: { kind: one.kind, namespace: NAMESPACE, name: 'a' }, object: one },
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
  const accept = (name: string) => resolveConfig(configObjects([peer(name)])).accepted
  {
    await using file = await open(folder.dir).opened
    assert.equal(file.objects, undefined)
    file.keep(accept('one'))
    file.keep(accept('two'))
  }
  await using file = await open(folder.dir).opened
  assert.deepEqual(
    file.objects?.map(({ metadata }) => metadata.name),
    ['two'],
  )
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
