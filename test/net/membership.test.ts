// Drill: migration. Runs Ferrule and hashicorp/memberlist in one gossip ring, as in a cluster that migrates from
// MetalLB. After every change all members see the same ring, so they elect the same owners.
import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { connect } from 'node:net'
import { after, before, suite, test } from 'node:test'
import { buildGoMember, skipWithoutGo } from '../membership-go/build.ts'
import { eventually } from '../support/harness/eventually.ts'
import { story } from '../support/harness/story.ts'
import { agreed, FerruleMember, GOSSIP_PORT, GoMember, type Member } from './support/gossip.ts'

/** A key in the form that MetalLB's controller creates. */
const secret = 'AAECAwQFBgcICQoLDA0ODw'
const addressOf = (id: number) => `127.79.0.${id}`

suite('three members of Ferrule and three of memberlist in one ring', {
  skip: await skipWithoutGo(),
}, () => {
  const { step, runSteps } = story()
  let program: string
  const ring = new Map<number, Member>()
  const members = () => [...ring.values()]
  /** The metadata of Ferrule's members. Each start uses new metadata. */
  const metadata = new Map<string, string>()
  const addresses = Array.from({ length: 6 }, (_, i) => addressOf(i + 1))

  /** Members with odd numbers run hashicorp/memberlist. */
  const open = (id: number): Promise<Member> => {
    const name = `${id % 2 ? 'go' : 'ours'}-${id}`
    const options = { name, address: addressOf(id), secret }
    if (id % 2) return GoMember.open(program, options)
    const meta = `ferrule-test=${randomUUID()}`
    metadata.set(name, meta)
    return FerruleMember.open({ ...options, meta })
  }
  const start = async (id: number) => {
    const member = await open(id)
    ring.set(id, member)
    return member
  }
  const remove = (id: number) => {
    const member = ring.get(id)!
    ring.delete(id)
    return member
  }
  async function allAgree(withinMs?: number): Promise<void> {
    await agreed(members(), withinMs)
    const expected = members().map(({ name }) => [name, metadata.get(name) ?? ''])
    await eventually(() => {
      for (const one of members())
        assert.deepEqual(one.metas(), Object.fromEntries(expected), one.name)
    }, withinMs)
  }

  before(async () => {
    program = await buildGoMember()
  })
  after(async () => {
    for (const member of members()) await member[Symbol.asyncDispose]()
  })

  step('all members find each other, in whatever order they join', async () => {
    for (const id of [1, 2, 3, 4, 5, 6]) await start(id)
    ring.get(1)!.join([addressOf(2)])
    ring.get(2)!.join(addresses)
    ring.get(3)!.join([addressOf(1)])
    ring.get(4)!.join([addressOf(3)])
    ring.get(6)!.join([addressOf(5), addressOf(4)])
    await allAgree()
  })

  for (const [what, id] of [
    ['a memberlist member', 3],
    ['a Ferrule member', 4],
  ] as const) {
    step(`${what} dies and comes back`, async () => {
      await remove(id).kill()
      await allAgree()
      const back = await start(id)
      back.join([addressOf(1), addressOf(2)])
      await allAgree()
    })

    step(`${what} restarts before the others notice its end`, async () => {
      await remove(id).kill()
      const back = await start(id)
      back.join([addressOf(1), addressOf(2)])
      await allAgree()
    })

    step(`${what} leaves and comes back`, async () => {
      await remove(id).leave()
      await allAgree()
      const back = await start(id)
      back.join([addressOf(1), addressOf(2)])
      await allAgree()
    })
  }

  step('a member of each kind dies at the same time', async () => {
    await Promise.all([remove(5).kill(), remove(6).kill()])
    await allAgree(60_000)
  })

  step('every member could decode all messages', () => {
    for (const member of members()) {
      if (member instanceof FerruleMember) assert.deepEqual(dropsOf(member), [], member.name)
      if (member instanceof GoMember) assert.doesNotMatch(member.log(), UNREADABLE, member.name)
    }
  })

  step('a flood of random datagrams changes nothing', async () => {
    await using socket = createSocket('udp4')
    const target = ring.get(2) as FerruleMember
    const taken = () => target.running.counters().packetsIn
    const before = taken()
    for (let sent = 0; sent < 20_000; sent += 500) {
      for (let i = 0; i < 500; i++) socket.send(randomBytes(i), GOSSIP_PORT, addressOf(2))
      await eventually(() => assert.ok(taken() > before + sent / 2))
    }
    await agreed(members())
    assert.deepEqual(dropsOf(target), ['no-key', 'not-sealed'])
  })

  step('a flood of random TCP streams changes nothing', async () => {
    const target = ring.get(2) as FerruleMember
    const before = target.running.counters().streamsIn
    for (let round = 0; round < 10; round++) {
      await Promise.all(Array.from({ length: 50 }, (_, i) => pour(randomBytes(i), addressOf(2))))
    }
    // The other members open streams too now and then.
    assert.ok(target.running.counters().streamsIn >= before + 500)
    const late = await start(6)
    late.join([addressOf(2)])
    await agreed(members())
  })

  test('the ring agrees after every change', runSteps)
})

/** Matches memberlist's log when it cannot decode a message. */
const UNREADABLE = /\[ERR\].*(?:decode|decrypt|msgpack|decompress)/i

const dropsOf = ({ running }: FerruleMember): string[] => Object.keys(running.counters().dropped)

/** Resolves when the other side closes the connection. */
async function pour(bytes: Uint8Array, host: string): Promise<void> {
  const socket = connect({ host, port: GOSSIP_PORT })
  socket.on('error', () => {})
  socket.resume().end(bytes)
  await once(socket, 'close')
}

function randomBytes(seed: number): Uint8Array {
  const bytes = crypto.getRandomValues(new Uint8Array(1 + ((seed * 37) % 1_400)))
  // Half of them start like a sealed frame.
  bytes[0] = seed % 2
  return bytes
}
