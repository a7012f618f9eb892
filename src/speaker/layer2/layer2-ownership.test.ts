import assert from 'node:assert/strict'
import { EventEmitter } from 'node:events'
import { type TestContext, test } from 'node:test'
import { eventually } from '../../../test/support/harness/eventually.ts'
import { freePort } from '../../../test/support/harness/free-port.ts'
import type { HoldersWatch } from '../../kube/cluster/layer2-holders.ts'
import { objectsFlag } from '../../program/component-flags.ts'
import { onlyFlags } from '../../program/flags.ts'
import { openLog } from '../../program/log.ts'
import type { Holders } from '../../reconciler/speaker/election/l2-world.ts'
import { gossipFlags, openGossip } from './gossip.ts'
import {
  AgreedOwnership,
  checkOwnership,
  l2Ownership,
  ownershipMetadata,
} from './layer2-ownership.ts'

const GOSSIP = ['--ml-bindaddr=10.0.0.1', '--ml-labels=app=speaker']
const flagsOf = (...args: string[]) =>
  onlyFlags({ ...gossipFlags, objects: objectsFlag, l2Ownership }, args, {})

for (const [name, args, rejection] of [
  ['the default, with a folder', ['--objects=here'], undefined],
  ['hash, without gossip', ['--l2-ownership=hash'], undefined],
  ['sticky, with a cluster and gossip', ['--l2-ownership=sticky', ...GOSSIP], undefined],
  [
    'spread, with the addresses of other speakers',
    ['--l2-ownership=spread', '--ml-bindaddr=10.0.0.1', '--ml-join=10.0.0.2'],
    undefined,
  ],
  [
    'spread, with a folder',
    ['--l2-ownership=spread', '--objects=here', ...GOSSIP],
    /^--l2-ownership=spread needs a cluster: a folder does not say which node answers for an address$/,
  ],
  [
    'sticky, without an address for gossip',
    ['--l2-ownership=sticky', GOSSIP[1]!],
    /^--l2-ownership=sticky needs the gossip/,
  ],
  ['sticky, without other speakers', ['--l2-ownership=sticky', GOSSIP[0]!], /needs the gossip/],
] as [string, string[], RegExp | undefined][]) {
  test(`--l2-ownership is ${rejection ? 'rejected' : 'accepted'}: ${name}`, () => {
    const check = () => checkOwnership(flagsOf(...args))
    if (rejection) assert.throws(check, { name: 'UsageError', message: rejection })
    else check()
  })
}

test('an unknown value of --l2-ownership is rejected', () => {
  assert.throws(() => flagsOf('--l2-ownership=stick'), {
    message: '--l2-ownership: "stick" is none of hash, sticky, spread',
  })
})

class FakeHolders extends EventEmitter implements HoldersWatch {
  refreshed = 0
  #known: Holders | undefined

  known = () => this.#known
  refresh = () => {
    this.refreshed++
  }

  become(known: Holders): void {
    this.#known = known
    this.emit('change')
  }

  async [Symbol.asyncDispose](): Promise<void> {}
}

class FakeRing extends EventEmitter {
  #isUnanimous = false

  isUnanimous = () => this.#isUnanimous

  become(isUnanimous: boolean): void {
    this.#isUnanimous = isUnanimous
    this.emit('change')
  }
}

test('the hash decides until all speakers have the same flag; then no node is elected until the holders are known', async () => {
  const lines: string[] = []
  const log = openLog('info', { write: (line) => lines.push(JSON.parse(line).msg) })
  const [ring, holders] = [new FakeRing(), new FakeHolders()]
  await using ownership = new AgreedOwnership({ mode: 'sticky', gossip: ring, holders, log })
  let changes = 0
  ownership.on('change', () => changes++)
  assert.equal(ownership.ruling(), 'hash')
  ring.become(true)
  assert.equal(ownership.ruling(), 'unknown')
  const known: Holders = new Map()
  holders.become(known)
  assert.deepEqual(ownership.ruling(), { mode: 'sticky', holders: known })
  assert.equal(changes, 1)
  ring.become(true)
  ring.become(false)
  assert.equal(ownership.ruling(), 'hash')
  assert.deepEqual(lines, [
    'all living speakers have --l2-ownership=sticky: it takes effect',
    'not all living speakers have --l2-ownership=sticky: the hash decides',
  ])
  ring.emit('regained')
  assert.equal(holders.refreshed, 1)
})

test('speakers tell each other their --l2-ownership by gossip', async (t: TestContext) => {
  const port = await freePort()
  const open = async (node: string, address: string, metadata: string) => {
    const args = [`--ml-bindaddr=${address}`, `--ml-bindport=${port}`, '--ml-join=127.0.0.1']
    const flags = { ...flagsOf(...args), namespace: 'm', once: false }
    const { signal } = new AbortController()
    const ring = await openGossip({ flags, node, metadata, log: openLog('none'), signal })
    ring?.joinElection({ unable: new Set(), lans: '', isMute: false })
    t.after(() => ring?.[Symbol.asyncDispose]())
    return ring!
  }
  const first = await open('n1', '127.0.0.1', ownershipMetadata('sticky'))
  const second = await open('n2', '127.0.0.2', ownershipMetadata('sticky'))
  const agrees = (size: number, expected: boolean) =>
    eventually(() => {
      for (const ring of [first, second]) {
        assert.deepEqual([ring.alive().size, ring.isUnanimous()], [size, expected])
      }
    })
  await agrees(2, true)
  const third = await open('n3', '127.0.0.3', ownershipMetadata('hash'))
  await agrees(3, false)
  assert.ok(!third.isUnanimous())
  await third[Symbol.asyncDispose]()
  await agrees(2, true)
})
