// The answers of a real kernel to the health gate after a boot.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { openNet, uniquePrefix } from '../../tools/lab/netns.ts'
import { installedFrr, skipOf } from '../support/site/frr-versions.ts'

const SOURCE = join(import.meta.dirname, '../../src')
const SCRIPT = `
  import { address } from '${SOURCE}/net/address.ts'
  import { openHealthEdge } from '${SOURCE}/speaker/health/health-edge.ts'
  const edge = openHealthEdge()
  const pods = {}
  for (const pod of process.argv.slice(1).map(address))
    pods[pod.text] = [await edge.hasRouteTo([pod]), await edge.reaches(pod)]
  const startMs = Number(process.hrtime.bigint() / 1_000_000n) - (await edge.networkAgeMs())
  console.log(JSON.stringify({ pods, startMs }))`

/** Whether a route covers the address, and whether it answers. */
const PODS = {
  '10.1.0.5': [true, false],
  '10.2.0.5': [false, true],
  '10.3.0.5': [false, false],
  '10.4.0.5': [true, false],
  'fd00:1::5': [true, false],
  'fd00:2::5': [false, false],
}
const ROUTES = [
  'default via 10.0.0.1',
  '::/0 dev eth0',
  '10.1.0.0/24 via 10.0.0.1',
  'blackhole 10.3.0.0/24',
  '10.4.0.0/24 via 10.0.0.1 table 7',
  'fd00:1::/64 dev eth0',
]

test('routes and answers of Pods, and the start of a network', {
  skip: skipOf(await installedFrr()),
}, async () => {
  const beforeMs = Number(process.hrtime.bigint() / 1_000_000n)
  await using net = await openNet(uniquePrefix('boot'))
  const [netns, far] = [await net.addNetns('node'), await net.addNetns('far')]
  await net.link(
    { netns, ifname: 'eth0', addresses: ['10.0.0.11/24'] },
    { netns: far, ifname: 'eth0', addresses: ['10.0.0.1/24', '10.2.0.5/32'] },
  )
  for (const route of ROUTES) await netns.ip(`route add ${route}`)
  const argv = [process.execPath, '--input-type=module', '-e', SCRIPT, ...Object.keys(PODS)]
  const { pods, startMs } = JSON.parse(await netns.exec(argv))
  assert.deepEqual(pods, PODS)
  // The kernel counts this time in ticks, from a slightly different moment.
  assert.ok(
    startMs > beforeMs - 5_000,
    `the network started at ${startMs}, the test at ${beforeMs}`,
  )
})
