// A node with responders and a client, for one test, so that its changes affect no other test.

import assert from 'node:assert/strict'
import { openNet, uniquePrefix } from '../../../tools/lab/netns.ts'
import { anyExists } from '../../../tools/setup/packages.ts'
import { eventually } from '../../support/harness/eventually.ts'
import { skipOutsideCi } from '../../support/harness/skip.ts'
import type { NodeOptions } from './layer2-node.ts'
import { macIn, neighborOf, type Responding, startResponding, whoHas } from './responding.ts'

export const V4 = '192.0.2.100'
export const V6 = '2001:db8:2::100'
export const ONLY_NET_RAW = ['setpriv', '--bounding-set', '-all,+net_raw', '--inh-caps', '-all']

async function reasonToSkip(): Promise<string | false> {
  if (process.getuid?.() !== 0) return 'network namespaces need root'
  if (await anyExists(['/usr/bin/arping', '/usr/sbin/arping'])) return false
  return 'there is no arping: run npm run setup'
}
const missing = await reasonToSkip()

export const skip = skipOutsideCi(missing)

/** They have no link yet. */
export async function openNodeAndClient() {
  assert.equal(missing, false)
  const stack = new AsyncDisposableStack()
  const net = stack.use(await openNet(uniquePrefix('ltwo')))
  const node = await net.addNetns('node')
  const client = await net.addNetns('client')

  const connect = (ifname: string, third: number) =>
    net.link(
      { netns: node, ifname },
      {
        netns: client,
        ifname,
        addresses: [`192.0.${1 + third}.2/24`, `2001:db8:${1 + third}::2/64`],
      },
    )

  const responder = async (options: NodeOptions = {}, before: readonly string[] = []) =>
    stack.use(await startResponding(node, options, before))

  const answered = (target: string, mac: string | undefined, device = 'eth0') =>
    eventually(async () => assert.equal(await whoHas(client, target, device), mac))
  /** Waits until the client's kernel has this MAC address, which it learns without asking. */
  const learns = (target: string, mac: string, device = 'eth0') =>
    eventually(async () => assert.equal((await neighborOf(client, target, device))?.lladdr, mac))

  /** Makes the client send one gratuitous ARP for an address that its kernel has. */
  const claim = (address: string) =>
    client.exec(['arping', '-U', '-c', '1', '-I', 'eth0', '-s', address, address])

  const reportsConflict = async (one: Responding, address: string) => {
    const mac = await macIn(client, 'eth0')
    await eventually(async () => {
      const [{ at, ...conflict } = { at: 0 }] = (await one.state()).conflicts
      assert.deepEqual(conflict, { address, interface: 'eth0', mac })
    })
  }

  return Object.assign(stack, {
    net,
    node,
    client,
    connect,
    responder,
    answered,
    learns,
    claim,
    reportsConflict,
  })
}

/** A cable connects their `eth0`. */
export async function openCabledPair(): ReturnType<typeof openNodeAndClient> {
  const pair = await openNodeAndClient()
  await pair.connect('eth0', 1)
  return pair
}

/** Stops the responder during `change`, so that none of its timers can end before the change is complete. */
export async function unseenBy(one: Responding, change: () => Promise<void>): Promise<void> {
  one.signal('SIGSTOP')
  await change().finally(() => one.signal('SIGCONT'))
}

export const linkIs = (one: Responding, name: string, ndp = true): Promise<void> =>
  eventually(async () => assert.equal((await one.linkNamed(name))?.ndp, ndp))
