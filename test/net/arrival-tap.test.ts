// The packet sockets with which a drained node sees new connections: real packets from a router and from a Pod, and a speaker's
// capabilities without the hand-over.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { test } from 'node:test'
import { type Netns, openNet, uniquePrefix } from '../../tools/lab/netns.ts'
import { skipOutsideCi } from '../support/harness/skip.ts'
import { ROOT } from '../support/repository/source.ts'

const skip = skipOutsideCi(process.getuid?.() !== 0 && 'network namespaces need root')

/** More addresses than the filter has ranges. Prints what the taps have seen, for each line of its input. */
const WATCH = `
const { ArrivalTap } = await import('${join(ROOT, 'src/speaker/report/arrival-tap.ts')}')
const { address } = await import('${join(ROOT, 'src/net/address.ts')}')
const addresses = Array.from({ length: 100 }, (_, n) => ['198.51.100.' + 2 * n, '2001:db8:64::' + 2 * n]).flat().map(address)
const taps = ['tcp', 'udp'].map((transport) => new ArrivalTap({ transport, addresses, routers: [] }))
process.stdin.on('data', () => console.log(taps.map((tap) => tap.take() ?? '-').join(' ')))`

/** Ends when the node has answered, so its taps have the packet. */
const SEND = `
const [transport, host, localPort] = process.argv.slice(1)
const socket = transport === 'tcp' ? net.connect(80, host) : dgram.createSocket(host.includes(':') ? 'udp6' : 'udp4')
if (transport === 'udp') socket.bind(Number(localPort), () => socket.connect(80, host, () => socket.send('x')))
socket.on('error', ({ code }) => process.exit(code === 'ECONNREFUSED' ? 0 : 1))`

test('a tap sees the new connections from outside, and no others', {
  skip,
  timeout: 120_000,
}, async () => {
  await using net = await openNet(uniquePrefix('tap'))
  const node = await net.addNetns('node')
  const [router, pod] = [await net.addNetns('router'), await net.addNetns('pod')]
  for (const [netns, ifname, n] of [
    [router, 'eth0', 1],
    [pod, 'pod0', 2],
  ] as const) {
    const addressesOf = (host: number) => [`10.0.${n}.${host}/24`, `fd00:${n}::${host}/64`]
    await net.link(
      { netns: node, ifname, addresses: addressesOf(1) },
      { netns, ifname: 'eth0', addresses: addressesOf(2) },
    )
    for (const gateway of [`10.0.${n}.1`, `fd00:${n}::1`]) await netns.addRoute('default', gateway)
  }
  await node.addRoute('default', '10.0.1.2')
  await node.ip('route add local 198.51.100.0/24 dev lo', 'route add local 2001:db8:64::/48 dev lo')
  await node.exec([
    'sysctl',
    '-w',
    'net.ipv4.icmp_ratemask=0',
    'net.ipv6.icmp.ratelimit=0',
    'net.ipv6.ip_nonlocal_bind=1',
  ])
  const program = [process.execPath, '--input-type=module', '-e', WATCH]
  const [file = '', ...args] = node.command(['setpriv', '--bounding-set=-all,+net_raw', ...program])
  const watcher = spawn(file, args, { stdio: ['pipe', 'pipe', 'inherit'] })
  using _ = { [Symbol.dispose]: () => void watcher.kill() }
  const lines = createInterface(watcher.stdout)[Symbol.asyncIterator]()
  async function seen(): Promise<string> {
    watcher.stdin.write('\n')
    return String((await lines.next()).value)
  }
  assert.equal(await seen(), '- -')
  for (const [from, packet, expected] of [
    [router, 'tcp 198.51.100.0', '198.51.100.0 -'],
    [router, 'tcp 2001:db8:64::198', '2001:db8:64::198 -'],
    [router, 'tcp 198.51.100.197', '- -'],
    [router, 'tcp 2001:db8:64:1::198', '- -'],
    [router, 'udp 198.51.100.198 5000', '- 198.51.100.198'],
    [router, 'udp 198.51.100.198 5000', '- -'],
    [router, 'udp 2001:db8:64::2 5001', '- 2001:db8:64::2'],
    [pod, 'tcp 198.51.100.0', '- -'],
    [node, 'tcp 198.51.100.0', '- -'],
  ] as [Netns, string, string][]) {
    await from.exec([process.execPath, '-e', SEND, ...packet.split(' ')])
    assert.equal(await seen(), expected, `${from.id}: ${packet}`)
  }
})
