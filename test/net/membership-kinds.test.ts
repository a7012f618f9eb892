// Drill: migration. Rings of one Ferrule member and one of hashicorp/memberlist that differ from MetalLB's usual ring:
// the shorter key of MetalLB v0.13, no key, IPv6.

import assert from 'node:assert/strict'
import { suite, type TestContext, test } from 'node:test'
import { buildGoMember, skipWithoutGo } from '../membership-go/build.ts'
import { eventually } from '../support/harness/eventually.ts'
import { assertWithinLimit } from '../support/harness/limit.ts'
import { agreed, FerruleMember, GOSSIP_PORT, GoMember, type Member } from './support/gossip.ts'

const secret = 'AAECAwQFBgcICQoLDA0ODw'

suite('one member of Ferrule and one of memberlist', { skip: await skipWithoutGo() }, () => {
  test('MetalLB v0.13: memberlist v0.3.1 and a key of 16 bytes', async (t) => {
    const go = await openGo(t, 'v0.3.1', { address: '127.79.1.1', keyBytes: 16 })
    const ferrule = await openFerrule(t, { address: '127.79.1.2', keyBytes: 16 })
    ferrule.join(['127.79.1.1'])
    await agreed([ferrule, go])
    await go.leave()
    await agreed([ferrule])
  })

  test('members with keys of different lengths do not find each other, and Ferrule counts the dropped message', async (t) => {
    const go = await openGo(t, 'v0.5.1', { address: '127.79.2.1', keyBytes: 16 })
    const ferrule = await openFerrule(t, { address: '127.79.2.2' })
    go.join(['127.79.2.2'])
    await eventually(() => assert.equal(ferrule.running.counters().dropped['no-key'], 1))
    await eventually(() => assert.match(go.lines.at(-1)!.error ?? '', /decrypt/i))
    assert.deepEqual([ferrule.members(), go.members()], [['ours'], ['go']])
  })

  for (const first of ['ours', 'go'] as const) {
    test(`MetalLB v0.16 hashes the secret: ${first === 'ours' ? 'Ferrule' : 'memberlist'} joins the other`, async (t) => {
      const go = await openGo(t, 'v0.5.1', { address: '127.79.5.1', isKeyHashed: true })
      const ferrule = await openFerrule(t, { address: '127.79.5.2' })
      if (first === 'ours') ferrule.join(['127.79.5.1'])
      else go.join(['127.79.5.2'])
      await agreed([ferrule, go])
      // Speakers of MetalLB v0.15 and v0.16 cannot hear each other, but Ferrule asks each of them for the other.
      const older = await openGo(t, 'v0.5.1', { address: '127.79.5.3', name: 'older' })
      older.join(['127.79.5.2'])
      await agreed([ferrule, go, older])
      await go.leave()
      await agreed([ferrule, older])
    })

    test(`without a key, ${first === 'ours' ? 'Ferrule' : 'memberlist'} joins the other`, async (t) => {
      const go = await openGo(t, 'v0.5.1', { address: '127.79.3.1', secret: '' })
      const ferrule = await openFerrule(t, { address: '127.79.3.2', secret: '' })
      if (first === 'ours') ferrule.join(['127.79.3.1'])
      else go.join(['127.79.3.2'])
      await agreed([ferrule, go])
      await ferrule.leave()
      await agreed([go])
    })
  }

  test('over IPv6', async (t) => {
    const port = GOSSIP_PORT + 1
    const ferrule = await openFerrule(t, { address: '::1' })
    const go = await openGo(t, 'v0.5.1', { address: '::1', port })
    go.joinEndpoints([`[::1]:${GOSSIP_PORT}`])
    await agreed([ferrule, go])
    const { address } = ferrule.running.list().find(({ name }) => name === 'go')!
    assert.equal(address, '::1')
    await go.kill()
    await agreed([ferrule])
  })

  test('without the fast detector, Ferrule detects a dead member as memberlist does', async (t) => {
    const go = await openGo(t, 'v0.5.1', { address: '127.79.4.1' })
    const ferrule = await openFerrule(t, { address: '127.79.4.2', fastDetector: false })
    ferrule.join(['127.79.4.1'])
    await agreed([ferrule, go])
    const started = performance.now()
    await go.kill()
    await agreed([ferrule])
    const value = performance.now() - started
    assertWithinLimit(t, { what: 'memberlist’s detection', value, limit: 20_000, unit: 'ms' })
  })
})

type Place = {
  address: string
  port?: number
  secret?: string
  keyBytes?: 16
  name?: string
  isKeyHashed?: true
  fastDetector?: false
}

async function openGo(
  t: TestContext,
  version: 'v0.5.1' | 'v0.3.1',
  place: Place,
): Promise<GoMember> {
  return endAfter(
    t,
    await GoMember.open(await buildGoMember(version), { name: 'go', secret, ...place }),
  )
}

async function openFerrule(t: TestContext, place: Place): Promise<FerruleMember> {
  return endAfter(t, await FerruleMember.open({ name: 'ours', secret, ...place }))
}

function endAfter<One extends Member>(t: TestContext, member: One): One {
  t.after(() => member[Symbol.asyncDispose]())
  return member
}
