// Drill: topologies. `ferrule drain` beside a router that keeps using the node, with speakers that lack NET_ADMIN.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { NODES } from '../nodes/support/network.ts'
import { eventually } from '../support/harness/eventually.ts'
import { skipOutsideCi } from '../support/harness/skip.ts'
import { openHandoverSite, ROUTED } from './support/handover-site.ts'

const skip = skipOutsideCi(process.getuid?.() !== 0 && 'network namespaces need root')
const WITHOUT_NET_ADMIN = ['setpriv', '--bounding-set=-net_admin']

test('a node is drained only while its router sends it no new connection', {
  skip,
  timeout: 240_000,
}, async () => {
  await using site = await openHandoverSite(
    [],
    Object.fromEntries(NODES.map((name) => [name, WITHOUT_NET_ADMIN])),
  )
  const drain = async (...flags: string[]) => {
    const { exitCode, all } = await site.ferrule('drain', 'n1', ...flags)
    return `${exitCode} ${all.split('\n').at(-1)}`
  }
  const failsWithClientsOf = (address: string) =>
    eventually(async () => {
      ;(await site.connect(address)).close()
      const failure = `^1 .*is not drained.*new connections to ${address} still arrive.*65535:0`
      assert.match(await drain('--timeout=0'), new RegExp(failure))
    }, 60_000)

  await site.route('n1')
  await failsWithClientsOf(ROUTED.v4)
  await site.route('n2')
  const drained = drain('--strict')
  ;(await site.connect(ROUTED.v4)).close()
  assert.equal(
    await drained,
    '0 Node n1 is drained: other nodes announce its addresses, and no new connection arrives.',
  )
  await site.route('n1')
  await failsWithClientsOf(ROUTED.v6)
})
