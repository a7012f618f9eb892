// Connects Ferrule's members with each other over loopback. In test/net they share a ring with members of
// hashicorp/memberlist.
import assert from 'node:assert/strict'
import { suite, type TestContext, test } from 'node:test'
import { eventually } from '../../test/support/harness/eventually.ts'
import { freePort } from '../../test/support/harness/free-port.ts'
import { openLog } from '../program/log.ts'
import { GossipKeys } from './keys.ts'
import { type Members, type MembersOptions, openMembers } from './members.ts'
import { GOSSIP_PROFILES, openCodec } from './settings.ts'
import { openGossipSocket } from './udp.ts'
import { wireAddress } from './wire/endpoint.ts'

const PORT = await freePort()
const secret = Buffer.from('AAECAwQFBgcICQoLDA0ODw')
const LAN = GOSSIP_PROFILES.LAN

async function open(
  t: TestContext,
  name: string,
  bindAddress: string,
  change: Partial<MembersOptions> = {},
): Promise<Members> {
  const log = openLog('none')
  const basic = { name, bindAddress, port: PORT, secret, settings: LAN, log }
  const members = await openMembers({ ...basic, ...change })
  t.after(() => members[Symbol.asyncDispose]())
  return members
}
const sees = (members: Members, ...names: string[]) =>
  eventually(() => assert.deepEqual([...members.alive()], names))
const states = (members: Members) => members.list().map(({ name, state }) => `${name} ${state}`)

suite('members', () => {
  test('a member joins the address that it is given', async (t) => {
    const a = await open(t, 'a', '127.80.1.1')
    const b = await open(t, 'b', '127.80.1.2')
    let changes = 0
    a.on('change', () => changes++)
    const alone = a.alive()
    assert.equal(a.alive(), alone)
    a.join(['127.80.1.2', '127.80.1.1', 'node-c'])
    await sees(a, 'a', 'b')
    await sees(b, 'a', 'b')
    assert.equal(changes, 1)
    assert.equal(a.alive(), a.alive())
    assert.deepEqual([...alone], ['a'], 'an earlier result stays as it was')
    const [, row] = a.list()
    assert.deepEqual([row!.address, row!.port, row!.state], ['127.80.1.2', PORT, 'alive'])
  })

  test('IPv6 works like IPv4', async (t) => {
    const a = await open(t, 'a', '::1')
    assert.equal(a.list()[0]!.address, '::1')
    a.join(['::1'])
    await sees(a, 'a')
    assert.equal(a.counters().streamsIn, 0, 'it does not join itself')
  })

  test('a member that leaves disappears from all views, its own included', async (t) => {
    const a = await open(t, 'a', '127.80.2.1')
    const b = await open(t, 'b', '127.80.2.2')
    a.join(['127.80.2.2'])
    await sees(b, 'a', 'b')
    const leaving = b.leave()
    assert.equal(b.leave(), leaving)
    await leaving
    await sees(a, 'a')
    await sees(b, 'a')
    assert.deepEqual(states(a), ['a alive', 'b left'])
  })

  test('a member without others leaves at once', async (t) => {
    const a = await open(t, 'a', '127.80.3.1')
    await a.leave()
    assert.deepEqual([...a.alive()], [])
  })

  test('a member that crashes and restarts in time stays a member', async (t) => {
    const a = await open(t, 'a', '127.80.4.1')
    const b = await open(t, 'b', '127.80.4.2')
    b.join(['127.80.4.1'])
    await sees(a, 'a', 'b')
    await b[Symbol.asyncDispose]()
    assert.deepEqual(states(a), ['a alive', 'b alive'])
    const again = await open(t, 'b', '127.80.4.2')
    again.join(['127.80.4.1'])
    await sees(again, 'a', 'b')
    await eventually(() => assert.deepEqual(states(a), ['a alive', 'b alive']))
  })

  test('a member that another one declared dead learns this, and stays a member in its own view', async (t) => {
    const a = await open(t, 'a', '127.80.11.1')
    const b = await open(t, 'b', '127.80.11.2')
    b.join(['127.80.11.1'])
    await sees(b, 'a', 'b')
    let [revived, left] = [0, 0]
    a.on('revived', () => revived++)
    b.on('change', () => left++)
    const keys = new GossipKeys()
    keys.replace([secret])
    const udp = await openGossipSocket({
      address: '127.80.11.3',
      port: PORT,
      ...openCodec(keys, LAN),
      onPacket: () => {},
      onDrop: () => {},
      onError: assert.fail,
    })
    t.after(() => udp.close())
    const incarnation = 0xf000_0000
    const dead = { kind: 'dead', node: 'a', incarnation, from: 'c' } as const
    for (let nth = 0; nth < 2; nth++) {
      udp.send({ addr: wireAddress('127.80.11.2')!, port: PORT }, [dead])
    }
    await eventually(() => assert.ok(left >= 2, 'the other member saw it die and return'))
    await sees(b, 'a', 'b')
    assert.deepEqual([revived, a.counters().happened.revived], [1, 1])
    assert.deepEqual(states(a), ['a alive', 'b alive'])
  })

  test('a member that enters later gives nobody its table before', async (t) => {
    const a = await open(t, 'a', '127.80.12.1')
    const b = await open(t, 'b', '127.80.12.2', { entersLater: true })
    b.join(['127.80.12.1'])
    a.join(['127.80.12.2'])
    await eventually(() => assert.ok(a.counters().happened.notExchanged))
    assert.deepEqual(
      [b.counters().streamsIn > 0, [...a.alive()], [...b.alive()]],
      [true, ['a'], []],
    )
    b.setMeta(Buffer.from('ready'))
    b.enter()
    await sees(b, 'a', 'b')
    await sees(a, 'a', 'b')
    assert.equal(a.list()[1]!.meta, 'ready')
  })

  test('a member leaves and returns in the same process, and changes its metadata', async (t) => {
    const a = await open(t, 'a', '127.80.13.1')
    const b = await open(t, 'b', '127.80.13.2')
    b.join(['127.80.13.1'])
    await sees(a, 'a', 'b')
    await b.leave()
    await sees(a, 'a')
    b.enter()
    await sees(a, 'a', 'b')
    await sees(b, 'a', 'b')
    // Returns before it has quite left.
    const leaving = b.leave()
    b.enter()
    await leaving
    await sees(b, 'a', 'b')
    b.setMeta(Buffer.from('x=2'))
    await eventually(() => assert.equal(a.list()[1]!.meta, 'x=2'))
  })

  test('a member joins a speaker that starts later', async (t) => {
    const a = await open(t, 'a', '127.80.5.1')
    a.join(['127.80.5.2'])
    await eventually(() => assert.ok(a.counters().happened.notExchanged))
    const b = await open(t, 'b', '127.80.5.2')
    await sees(b, 'a', 'b')
  })

  test("all members see a member's metadata, and its changes", async (t) => {
    const says = (text: string) => ({ meta: Buffer.from(text) })
    const a = await open(t, 'a', '127.80.10.1')
    const b = await open(t, 'b', '127.80.10.2', says('x=1'))
    b.join(['127.80.10.1'])
    await sees(a, 'a', 'b')
    const listed = () => a.list().map(({ meta }) => meta)
    assert.deepEqual(listed(), ['', 'x=1'])
    let changes = 0
    a.on('change', () => changes++)
    await b[Symbol.asyncDispose]()
    const again = await open(t, 'b', '127.80.10.2', says('x=\xff'))
    again.join(['127.80.10.1'])
    await eventually(() => assert.deepEqual(listed(), ['', 'x=\xc3\xbf']))
    assert.ok(changes > 0, 'a change of metadata is an event')
  })

  test('a few joins are enough in a large ring, because the first answer names the others', async (t) => {
    const addresses = Array.from({ length: 12 }, (_, i) => `127.80.6.${i + 1}`)
    const ring = await Promise.all(addresses.map((address, i) => open(t, `n${10 + i}`, address)))
    const names = addresses.map((_, i) => `n${10 + i}`)
    ring[0]!.join(addresses.slice(0, 11))
    for (const one of ring.slice(0, 11)) await sees(one, ...names.slice(0, 11))
    ring[11]!.join(addresses)
    await sees(ring[11]!, ...names)
    assert.ok(ring[11]!.counters().happened.exchanges! < 11)
  })

  test('members with different keys form two rings, and both count the failure', async (t) => {
    const a = await open(t, 'a', '127.80.7.1')
    const b = await open(t, 'b', '127.80.7.2', { keyBytes: 16 })
    a.join(['127.80.7.2'])
    await eventually(() => assert.ok(a.counters().happened.notExchanged))
    assert.ok(b.counters().dropped['no-key'])
    assert.deepEqual([[...a.alive()], [...b.alive()]], [['a'], ['b']])
  })

  test('a running ring gets its key: first all accept both forms, then all send sealed', async (t) => {
    const settings = { ...LAN, verifyIncoming: false, verifyOutgoing: false }
    const a = await open(t, 'a', '127.80.8.1', { settings })
    const b = await open(t, 'b', '127.80.8.2', { settings: { ...LAN, verifyIncoming: false } })
    const plain = await open(t, 'plain', '127.80.8.3', { secret: new Uint8Array() })
    plain.join(['127.80.8.1'])
    await sees(plain, 'a', 'plain')
    b.join(['127.80.8.1'])
    await sees(a, 'a', 'b', 'plain')
  })

  for (const [address, message] of [
    ['node-a', /^cannot gossip from "node-a": it is not an IP address$/],
    ['', /^cannot gossip from "": it is not an IP address$/],
    [
      '0.0.0.0',
      /^cannot gossip from 0.0.0.0: it has to be the address at which others reach this node$/,
    ],
    ['::', /^cannot gossip from ::: it has to be the address at which others reach this node$/],
    ['192.0.2.1', `cannot gossip from 192.0.2.1, UDP port ${PORT}`],
  ] as const) {
    test(`an unusable address is refused: "${address}"`, async (t) => {
      await assert.rejects(open(t, 'a', address), { message })
    })
  }

  test('a port in use is named in the error, and the other one is released', async (t) => {
    const first = await open(t, 'a', '127.80.9.1')
    await assert.rejects(open(t, 'b', '127.80.9.1'), { message: new RegExp(`UDP port ${PORT}$`) })
    await first[Symbol.asyncDispose]()
    await open(t, 'b', '127.80.9.1')
  })
})
