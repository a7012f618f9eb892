// Drill: handover. `--answer-ping` in restarts, failures and moves. The router keeps its route to n1, so only the rules can
// stop a ping.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { readFile, rename, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { describe, test } from 'node:test'
import type { Netns } from '../../tools/lab/netns.ts'
import { addressesOf, bothOf, NODES } from '../nodes/support/network.ts'
import { eventually } from '../support/harness/eventually.ts'
import { story } from '../support/harness/story.ts'
import { allReady, nft, skip, timeout } from './support/handover-checks.ts'
import { ON_LAN, openHandoverSite, ROUTED } from './support/handover-site.ts'
import { assertClean, isReply } from './support/ping-checks.ts'

/** Collects the output of a program that runs until the test ends. */
function follow(stack: AsyncDisposableStack, netns: Netns, argv: readonly string[]): string[] {
  const [file = '', ...args] = netns.command(argv)
  const child = spawn(file, args, { stdio: ['ignore', 'pipe', 'ignore'] })
  stack.defer(() => void child.kill('SIGKILL'))
  const lines: string[] = []
  createInterface(child.stdout).on('line', (line) => lines.push(line))
  return lines
}

/** Waits for five new lines in a row that are replies, or that are none. */
async function allBecome(pings: readonly string[][], state: 'answered' | 'unanswered') {
  for (const lines of pings) lines.length = 0
  await eventually(() => {
    for (const lines of pings) {
      const fitting = lines.slice(-5).filter((line) => isReply(line) === (state === 'answered'))
      assert.equal(fitting.length, 5, lines.slice(-5).join('\n'))
    }
  })
}

/** Prints the local address of each connection, and the text of each datagram. */
const LISTENER = `
  require('net').createServer((socket) => console.log('tcp', socket.end().localAddress)).listen(8080, () =>
    require('dgram').createSocket('udp6').on('message', (text) => console.log('udp', String(text))).bind(8080, () => console.log('up')))`

describe('--answer-ping', { skip, concurrency: true }, () => {
  test('an address answers while it is announced, beside the hand-over', { timeout }, async (t) => {
    await using site = await openHandoverSite(['--handover=10m'])
    await using stack = new AsyncDisposableStack()
    const { client, server: neighbor, nodes } = site
    const { netns: n1, speaker } = nodes.n1
    await site.route('n1')
    const running = (from: Netns, address: string) =>
      follow(stack, from, ['ping', '-n', '-O', '-i0.05', address])
    const routed = bothOf(ROUTED).map((address) => running(client, address))
    const onLan = bothOf(ON_LAN).map((address) => running(neighbor, address))
    const path = join(site.objects, 'all.yaml')
    const objects = await readFile(path, 'utf8')
    const setObjects = async (text: string) => {
      await writeFile(`${site.objects}.new`, text)
      await rename(`${site.objects}.new`, path)
    }
    const { step, runSteps } = story()

    step('without the flag, no ping gets an answer and no node has the table', async () => {
      await allReady(site)
      await allBecome([...routed, ...onLan], 'unanswered')
      assert.doesNotMatch(await nft(n1, 'list tables'), /ping/)
    })
    step('with the flag, the running pings get answers', async () => {
      const restarts = Object.values(nodes).map(async ({ speaker }) => {
        await speaker.kill('SIGTERM')
        speaker.setFlags('--answer-ping')
        await speaker.start()
      })
      await Promise.all(restarts)
      await allReady(site)
      await allBecome([...routed, ...onLan], 'answered')
    })
    step('the output is clean, also with fragments and on the node', async () => {
      await assertClean(client, [...bothOf(ROUTED), ...bothOf(ON_LAN)])
      await assertClean(neighbor, bothOf(ON_LAN))
      await assertClean(neighbor, bothOf(ON_LAN), '-s3000')
      await assertClean(n1, bothOf(ROUTED))
    })
    step('a Pod gets answers through an interface without an address', async () => {
      const pod = await site.net.addNetns('pod')
      await n1.ip(
        `link add pod type veth peer eth0 netns ${pod.id}`,
        'address add fe80::1/64 dev pod nodad',
        'link set pod up',
        'route add 10.0.0.9 dev pod',
        'route add 2001:db8:9::9 dev pod',
      )
      await pod.ip(
        'link set eth0 up',
        'address add 10.0.0.9/32 dev eth0',
        'address add 2001:db8:9::9/128 dev eth0 nodad',
        `route add default via ${addressesOf('n1').v4} dev eth0 onlink`,
        'route add ::/0 via fe80::1 dev eth0',
      )
      await eventually(() => assertClean(pod, bothOf(ROUTED)))
    })
    step('the Service works, and the ports of the node stay closed at its address', async () => {
      for (const address of bothOf(ROUTED)) {
        assert.match(String(await (await site.connect(address)).send()), /^\d/)
      }
      await nft(n1, 'delete table inet firewall')
      const seen = follow(stack, n1, [process.execPath, '-e', LISTENER])
      await eventually(() => assert.deepEqual(seen, ['up']))
      const knock = (address: string) =>
        client.exec([
          'bash',
          '-c',
          `printf ${address} >/dev/udp/${address}/8080; timeout 1 bash -c ': </dev/tcp/${address}/8080'; true`,
        ])
      await Promise.all(bothOf(ROUTED).map(knock))
      const { v4, v6 } = addressesOf('n1')
      await Promise.all([v4, v6].map(knock))
      const expected = ['up', `tcp ::ffff:${v4}`, `tcp ${v6}`, `udp ${v4}`, `udp ${v6}`].sort()
      await eventually(() => assert.deepEqual(seen.toSorted(), expected))
    })
    step('a running ping stops with the withdrawal, and resumes with the return', async () => {
      await setObjects(objects.replaceAll('[{ addresses: [10.0.0.1] }]', '[]'))
      await allBecome([...routed, ...onLan], 'unanswered')
      await setObjects(objects)
      await allBecome([...routed, ...onLan], 'answered')
    })
    step('a restart of the speaker costs a routed address no reply', async () => {
      await allBecome(routed, 'answered')
      await speaker.kill('SIGTERM')
      await speaker.start()
      await allReady(site)
      for (const lines of routed) {
        const numbers = lines.filter(isReply).map((line) => Number(/seq=(\d+)/.exec(line)![1]))
        assert.equal(numbers.length, Math.max(...numbers) - Math.min(...numbers) + 1)
      }
      await allBecome(routed, 'answered')
    })
    step('one node answers on layer 2, and a running ping follows its failover', async () => {
      const owner = await eventually(async () => {
        const sets = await Promise.all(
          NODES.map((name) => nft(nodes[name].netns, 'list set ip ferrule_ping announced')),
        )
        const owners = NODES.filter((_, at) => sets[at]!.includes(ON_LAN.v4))
        assert.equal(owners.length, 1)
        return owners[0]!
      })
      await nodes[owner].netns.ip('link set eth0 down')
      await allBecome(onLan, 'answered')
    })
    await runSteps(t)
  })

  test('a speaker reports a failure, and repairs a flushed ruleset', { timeout }, async () => {
    await using site = await openHandoverSite(
      ['--answer-ping'],
      { n2: ['setpriv', '--bounding-set=-net_admin'] },
      {
        prepare: async (netns, name) =>
          name === 'n3' && netns.exec(['sysctl', '-w', 'net.ipv6.conf.all.disable_ipv6=1']),
      },
    )
    await site.route('n1')
    await eventually(() => assertClean(site.client, bothOf(ROUTED)))
    await site.reports('n2', 'NoRules')
    const warning = /cannot load the rules that answer ping: nft needs the capability NET_ADMIN/
    assert.match(await site.nodes.n2.speaker.log(), warning)
    const { all } = await site.ferrule('status', '--cluster')
    assert.match(all.replaceAll(/\s+/g, ' '), warning)

    await eventually(() => assertClean(site.nodes.n3.netns, [ROUTED.v4]))
    await site.reports('n3')

    await nft(site.nodes.n1.netns, 'flush ruleset')
    await eventually(() => assertClean(site.client, bothOf(ROUTED)))
  })
})
