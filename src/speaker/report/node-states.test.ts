import assert from 'node:assert/strict'
import test from 'node:test'
import { eventually } from '../../../test/support/harness/eventually.ts'
import { build, node, rejection, world } from '../../../test/support/objects/build.ts'
import { problemAt } from '../../config/problem.ts'
import { parseTree } from '../../frr/syntax/tree.ts'
import { openLog } from '../../program/log.ts'
import { type FrrNodeState, NodeStates } from './node-states.ts'

const CONF = 'router bgp 64512\n neighbor 192.0.2.1 remote-as 64513\n neighbor 192.0.2.1 password '
const ROUTER = { asn: 64512, neighbors: [{ address: '192.0.2.1', asn: 64513 }] }
const spec = (router: object = {}) => ({ bgp: { routers: [{ ...ROUTER, ...router }] } })
const part = (name: string, router: object = {}, rack = 'a') =>
  build('FRRConfiguration', name, {
    spec: { ...spec(router), nodeSelector: { matchLabels: { rack } } },
  })
const N1 = node('n1', { rack: 'a' })
const QUIET = { rejected: [], change: undefined, bytes: 0 }
const MISTAKE = rejection('FRRConfiguration', 'b', spec({ asn: 0 }))
const [NEIGHBOR] = ROUTER.neighbors

/** Collects what is written in place of a source. */
function reporting(conf = `${CONF}hidden\n`) {
  const written: FrrNodeState[][] = []
  let reads = 0
  const states = new NodeStates({
    node: 'n1',
    source: {
      writes: {
        setObjects: (_kind, _labels, objects) => void written.push(objects as FrrNodeState[]),
      },
    },
    frr: {
      running: async () => {
        reads++
        return parseTree(conf)
      },
    },
    log: openLog('none'),
  })
  const last = async () => {
    await states.finish()
    return written.at(-1)!
  }
  return { states, written, last, read: () => reads }
}

for (const [name, objects, expected] of [
  ['a part that is in use as written', [part('a')], /^success$/],
  ['a mistake', MISTAKE, /^failed: FRRConfiguration metallb-system\/b spec\S+asn: /],
  ['a field that is not served', [part('a', { evpn: {} })], /^failed: .* EVPN/],
  [
    'an object that is left out comes before one that waits',
    [part('a', { neighbors: [{ ...NEIGHBOR, passwordSecret: { name: 'none' } }] }), ...MISTAKE],
    /^failed: FRRConfiguration metallb-system\/b .*\nFRRConfiguration metallb-system\/a .*none/,
  ],
] as const) {
  test(`lastConversionResult: ${name}`, async () => {
    const { states, last } = reporting()
    states.report(world([N1, ...objects]), QUIET)
    const [state] = await last()
    assert.match(state!.status.lastConversionResult!, expected)
    assert.equal(state!.status.lastReloadResult, 'success')
  })
}

test('the running configuration has no password, and a long one is cut at the end of a line', async () => {
  const networks = Array.from(
    { length: 20_000 },
    (_, at) => ` network 10.${at >> 8}.${at & 255}.0/24`,
  )
  const { states, last } = reporting(`${CONF}hidden\n${networks.join('\n')}\n`)
  states.report(world([N1, part('a')]), QUIET)
  const text = (await last())[0]!.status.runningConfig!
  assert.match(text, /^router bgp 64512\n(?: .*\n)* neighbor \S+ password \*\*\*\n/)
  assert.doesNotMatch(text, /hidden/)
  assert.match(text, /\.0\/24\n! \d+ more bytes; "show running-config" in vtysh prints all\n$/)
  assert.ok(text.length < 256 * 1024 + 100)
})

test('a refusal of FRR is in lastReloadResult', async () => {
  const { states, last } = reporting()
  const rejected = [problemAt({ kind: 'FRR', namespace: '', name: 'bgpd' }, '', 'refused', 'no')]
  states.report(world([N1, part('a')]), { ...QUIET, rejected })
  assert.equal((await last())[0]!.status.lastReloadResult, 'failed: FRR bgpd: no')
})

test('a node without FRRConfigurations has no state, and an earlier one is removed', async () => {
  const { states, last } = reporting()
  states.report(world([N1, part('a', {}, 'other')]), QUIET)
  assert.deepEqual(await last(), [])
  const next = reporting()
  next.states.report(world([N1, part('a')]), QUIET)
  next.states.report(world([N1]), QUIET)
  assert.deepEqual(await next.last(), [])
})

test('the text is read again after a change of FRR, and not without one', async () => {
  const { states, written, read } = reporting()
  const given = world([N1, part('a')])
  states.report(given, QUIET)
  await eventually(() => assert.equal(written.length, 1))
  states.report(given, QUIET)
  states.report(given, { ...QUIET, change: {} })
  // The next text waits for 30 seconds, or for the end.
  assert.equal(read(), 1)
  await states.finish()
  assert.equal(written.length, 2)
})

test('where many nodes write, the first state waits, too', async () => {
  const { states, written } = reporting()
  const given = world([N1, part('a')])
  const nodes = Object.defineProperty(new Map(given.nodes), 'size', { value: 1e9 })
  states.report({ ...given, nodes }, { ...QUIET, bytes: 500 })
  await new Promise(setImmediate)
  assert.equal(written.length, 0)
  await states.finish()
  assert.equal(written.length, 1)
})
