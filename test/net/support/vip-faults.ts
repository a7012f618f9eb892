// The faults of a control plane node, each with its repair. They work with `ferrule vip` and with keepalived.
import { kill } from '../../../tools/lab/process.ts'
import { type VipNode, type VipSite, vipOf } from './vip-site.ts'

type Repair = () => unknown
export type VipFault = (site: VipSite, holder: VipNode) => Promise<Repair>

const serverDies: VipFault = async (_, node) => {
  await node.server.stop('SIGKILL')
  return node.startServer
}

const serverHangs: VipFault = async (_, { server }) => {
  server.signal('SIGSTOP')
  return () => server.signal('SIGCONT')
}

const isCut: VipFault = async ({ lan }, { netns }) => {
  await lan.cut(netns)
  return () => lan.heal(netns)
}

const isDeaf: VipFault = async (_, { netns }) => {
  const chain = 'chain in { type filter hook ingress device eth0 priority 0; policy drop; }'
  await netns.exec(['nft', `table netdev deaf { ${chain}; }`])
  return () => netns.exec(['nft', 'delete table netdev deaf'])
}

const onStandby =
  (fault: VipFault): VipFault =>
  (site, holder) =>
    fault(site, site.without(holder)[0]!)

const whileAll =
  (mode: string, fault: VipFault): VipFault =>
  async (site, holder) => {
    for (const node of site.nodes) node.setMode(mode)
    await site.askFor(4)
    const repair = await fault(site, holder)
    return () => {
      for (const node of site.nodes) node.setMode('ready')
      return repair()
    }
  }

/** The address moves after each of them. */
export const VIP_MOVES = {
  'the API server dies': serverDies,
  'the API server fails': async (_, node) => {
    node.setMode('fails')
    return () => node.setMode('ready')
  },
  'the program gets SIGTERM': async (_, { vip }) => {
    await vip.kill('SIGTERM')
    return () => vip.start()
  },
  'the program crashes': async (_, { vip }) => {
    kill(-vip.pid, 'SIGKILL')
    return () => vip.start()
  },
  'the link loses its carrier': async ({ lan }, { netns }) => {
    await lan.unplug(netns)
    return () => lan.plug(netns)
  },
  'the link drops everything': isCut,
} satisfies Record<string, VipFault>

/** For nodes with both families. */
export const VIP_FAULTS = {
  ...VIP_MOVES,
  'the API server hangs': serverHangs,
  'all are unready, and one dies': whileAll('unready', serverDies),
  'all reject the check, and one dies': whileAll('denies', serverDies),
  'all are slow, and one hangs': whileAll('slow', serverHangs),
  'the holder receives nothing': isDeaf,
  'a standby receives nothing': onStandby(isDeaf),
  'a standby is cut off': onStandby(isCut),
  'the IPv6 prefix is lost': async (_, { netns, host }) => {
    await netns.ip(`address del ${vipOf(6, host)}/64 dev eth0`)
    return () => netns.addAddresses('eth0', [`${vipOf(6, host)}/64`])
  },
  'the node is renumbered': async (_, { netns, host }) => {
    const renumber = (from: number, to: number) =>
      netns.ip(
        `address del ${vipOf(4, from)}/24 dev eth0`,
        `address add ${vipOf(4, to)}/24 dev eth0`,
      )
    await renumber(host, host + 50)
    return () => renumber(host + 50, host)
  },
  'the addresses move to a bridge': async (_, { netns, host }) => {
    const own = [`${vipOf(4, host)}/24`, `${vipOf(6, host)}/64`]
    await netns.ip(
      'link add br1 up type bridge',
      'link set eth0 master br1',
      ...own.map((at) => `address del ${at} dev eth0`),
      ...own.map((at) => `address add ${at} dev br1`),
    )
    return async () => {
      await netns.ip('link del br1')
      await netns.addAddresses('eth0', own)
    }
  },
} satisfies Record<string, VipFault>
