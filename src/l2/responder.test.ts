// The main thread's side of layer 2, with small workers for each test. The tests in test/net use the real
// worker.
import assert from 'node:assert/strict'
import { Writable } from 'node:stream'
import { test } from 'node:test'
import { eventually } from '../../test/support/harness/eventually.ts'
import { address } from '../net/address.ts'
import { openLog } from '../program/log.ts'
import type { Layer2 } from './layer2.ts'
import { type L2Options, openL2 } from './responder.ts'

const VIP = { address: address('10.0.0.1'), interfaces: [] }

/** A worker from its source text. */
const workerOf = (body: string) =>
  new URL(
    `data:text/javascript,${encodeURIComponent(`
      import { parentPort, workerData } from 'node:worker_threads'
      const say = (report) => parentPort.postMessage(report)
      const counters = new Float64Array(workerData.counters)
      ${body}`)}`,
  )

/** Reports its orders as names of links, so that a test can read them. */
const REPORTING = `
  const links = []
  parentPort.on('message', (order) => {
    if (order.kind === 'stop') return parentPort.close()
    const put = order.put.map((wanted) => wanted.address.text + wanted.interfaces.join())
    links.push({ name: '+' + put + '-' + order.removed })
    say({ kind: 'links', links })
    say({ kind: 'applied', generation: order.generation })
  })`

async function opened(entry: URL | undefined, change: Partial<L2Options> = {}) {
  const lines: string[] = []
  const write = (chunk: Buffer, _: string, done: () => void) => {
    lines.push(String(chunk))
    done()
  }
  const log = openLog('info', new Writable({ write }))
  const l2 = await openL2({ log, ...(entry && { entry }), ...change })
  return { l2, lines }
}
const ordersOf = (l2: Layer2) => l2.links().map(({ name }) => name)

test('an empty list of addresses does not start the worker', async () => {
  const { l2 } = await opened(workerOf(`throw new Error('started')`))
  await l2.apply([])
  await l2[Symbol.asyncDispose]()
  assert.deepEqual(l2.links(), [])
})

test('the first address starts the worker, later calls send differences only', async () => {
  const { l2 } = await opened(workerOf(REPORTING))
  await l2.apply([VIP])
  await l2.apply([VIP])
  await Promise.all([l2.apply([VIP, { ...VIP, address: address('fd00::1') }]), l2.start()])
  await l2.apply([{ ...VIP, interfaces: ['eth0'] }])
  await l2.apply([])
  assert.deepEqual(ordersOf(l2), ['+10.0.0.1-', '+fd00::1-', '+10.0.0.1eth0-fd00::1', '+-10.0.0.1'])
  await l2[Symbol.asyncDispose]()
})

test('a worker that was started without addresses gets them later', async () => {
  const { l2 } = await opened(workerOf(REPORTING))
  await Promise.all([l2.start(), l2.start()])
  await l2.apply([VIP])
  assert.deepEqual(ordersOf(l2), ['+-', '+10.0.0.1-'])
  await l2[Symbol.asyncDispose]()
})

test('an invalid pattern is rejected before the worker starts', async () => {
  await assert.rejects(opened(undefined, { excluded: ['('] }), /announcedInterfacesToExclude\[0\]/)
})

test('apply fails if the worker cannot start, and the next call tries again', async () => {
  const rejecting = `say({ kind: 'cannot-start', message: 'no sockets here' })`
  const { l2, lines } = await opened(workerOf(rejecting))
  await assert.rejects(l2.apply([VIP]), /^Error: no sockets here$/)
  await assert.rejects(l2.apply([VIP]), /^Error: no sockets here$/)
  assert.deepEqual(
    [l2.restarts(), lines],
    [0, []],
    'a worker that cannot start does not count as a death',
  )
  await l2[Symbol.asyncDispose]()
})

/** Counts its lives in the counters of the second address, because that memory outlives a worker. */
const DYING = (lives: number) => `
  counters[4] += 1
  if (counters[4] <= ${lives}) throw new Error('life ' + counters[4])
  ${REPORTING}`

test('a new worker replaces one that died, and gets all addresses', async () => {
  const { l2, lines } = await opened(workerOf(DYING(2)))
  await l2.apply([VIP])
  assert.deepEqual(ordersOf(l2), ['+10.0.0.1-'])
  assert.equal(l2.restarts(), 2)
  const events = lines.map((line) => JSON.parse(line))
  assert.deepEqual(
    events.map(({ event, error }) => [event, error]),
    [
      ['workerDied', 'life 1'],
      ['workerDied', 'life 2'],
    ],
  )
  await l2[Symbol.asyncDispose]()
})

test('three deaths within a minute emit an error', async () => {
  const { l2 } = await opened(workerOf(DYING(9)))
  const { promise, resolve } = Promise.withResolvers<Error>()
  l2.on('error', resolve)
  await assert.rejects(l2.apply([VIP]), /does not stay alive: its thread ended 3 times/)
  assert.match(String((await promise).cause), /life 3/)
  await l2[Symbol.asyncDispose]()
})

test('closing gives up on a stuck thread and rejects waiting calls', async () => {
  const { l2 } = await opened(workerOf(`parentPort.on('message', () => {})`))
  const waiting = l2.apply([VIP])
  const rejected = assert.rejects(waiting, /layer 2 was closed/)
  await new Promise(setImmediate)
  await l2[Symbol.asyncDispose]()
  await rejected
})

test('conflicts are logged and emitted, and listed until they are over', async () => {
  const conflict = { address: '10.0.0.1', interface: 'eth0', mac: '02:00:00:00:00:01', at: 5 }
  const { l2, lines } = await opened(
    workerOf(`${REPORTING}
      const conflict = ${JSON.stringify(conflict)}
      say({ kind: 'conflict', conflict })
      parentPort.on('message', ({ removed }) => {
        if (removed?.length === 0) say({ kind: 'conflict-over', conflict })
      })`),
  )
  const seen: unknown[] = []
  const { promise, resolve } = Promise.withResolvers<void>()
  l2.on('conflict', () => {
    seen.push(l2.conflicts())
    if (seen.length === 2) resolve()
  })
  await l2.start()
  await promise
  assert.deepEqual(seen, [[conflict], []])
  const events = lines.map((line) => JSON.parse(line)).map(({ event, mac }) => [event, mac])
  assert.deepEqual(events, [
    ['conflict', conflict.mac],
    ['conflictOver', conflict.mac],
  ])
  await l2[Symbol.asyncDispose]()
})

test('the worker learns whether all nodes are alive at each change and after a restart', async () => {
  const reporting = `
    const links = []
    const once = counters[4] += 1
    parentPort.on('message', (order) => {
      if (order.kind === 'stop') return parentPort.close()
      if (order.kind === 'nodes') {
        links.push({ name: once + ' ' + order.allAlive })
        return say({ kind: 'links', links })
      }
      if (order.removed.length > 0) throw new Error('it fails')
      say({ kind: 'applied', generation: order.generation })
    })`
  const { l2 } = await opened(workerOf(reporting))
  const has = (...names: string[]) => eventually(() => assert.deepEqual(ordersOf(l2), names))
  await l2.apply([VIP])
  await l2.apply([VIP], { allNodesAlive: true })
  await l2.apply([VIP], { allNodesAlive: true })
  await l2.apply([VIP])
  await has('1 true', '1 false')
  await l2.apply([], { allNodesAlive: true })
  await has('2 true')
  await l2[Symbol.asyncDispose]()
})

test('announceAgain sends an order to a running worker only', async () => {
  const reporting = `
    parentPort.on('message', ({ kind, generation }) => {
      if (kind === 'stop') return parentPort.close()
      if (kind === 'announce-all') return say({ kind: 'links', links: [{ name: 'again' }] })
      say({ kind: 'applied', generation })
    })`
  const { l2 } = await opened(workerOf(reporting))
  l2.announceAgain()
  await l2.apply([VIP])
  assert.deepEqual(ordersOf(l2), [])
  l2.announceAgain()
  await eventually(() => assert.deepEqual(ordersOf(l2), ['again']))
  await l2[Symbol.asyncDispose]()
})

test('a stalled worker resumes after the next apply, and gets signs of life only while others take over', async () => {
  const reporting = `
    const links = []
    parentPort.on('message', (order) => {
      if (order.kind === 'stop') return parentPort.close()
      if (order.kind === 'change') return say({ kind: 'applied', generation: order.generation })
      if (order.kind === 'nodes') return say({ kind: 'stalled' })
      links.push({ name: order.kind + (counters.at(-1) > 0 ? ' watched' : ' alone') })
      say({ kind: 'links', links })
    })`
  const { l2, lines } = await opened(workerOf(reporting))
  const has = (...names: string[]) => eventually(() => assert.deepEqual(ordersOf(l2), names))
  await l2.apply([VIP], { hasOtherCandidates: true })
  const changed = Promise.withResolvers<void>()
  l2.on('change', changed.resolve)
  await l2.apply([VIP], { hasOtherCandidates: true, allNodesAlive: true })
  await changed.promise
  assert.match(lines.at(-1)!, /"event":"mainThreadHung"/)
  await l2.apply([VIP], { hasOtherCandidates: true, allNodesAlive: true })
  await has('resume watched')
  await l2.apply([], { hasOtherCandidates: true, allNodesAlive: true })
  l2.announceAgain()
  await has('resume watched', 'announce-all alone')
  await l2[Symbol.asyncDispose]()
})

test('the return of a link is emitted', async () => {
  const { l2 } = await opened(workerOf(`${REPORTING}\nsay({ kind: 'link-back' })`))
  const back = Promise.withResolvers<void>()
  l2.on('back', back.resolve)
  await l2.start()
  await back.promise
  await l2[Symbol.asyncDispose]()
})

test('counters are listed with their addresses', async () => {
  const { l2 } = await opened(workerOf(`counters[1] = 7\ncounters[2] = 10\n${REPORTING}`))
  await l2.apply([VIP])
  const expected = { requests: 0, responses: 7, gratuitous: 10, conflicts: 0 }
  assert.deepEqual(l2.counters(), [{ address: '10.0.0.1', ...expected }])
  await l2[Symbol.asyncDispose]()
})
