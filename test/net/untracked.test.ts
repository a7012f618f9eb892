// Whether conntrack has the connections of Services, in namespaces with the traces that each kind of proxy leaves.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { openNet, uniquePrefix } from '../../tools/lab/netns.ts'
import { skipOutsideCi } from '../support/harness/skip.ts'
import { ROOT } from '../support/repository/source.ts'

const skip = skipOutsideCi(process.getuid?.() !== 0 && 'network namespaces need root')

const chain = (type: string, hook: string) =>
  `nft 'table ip proxy { chain in { type ${type} hook ${hook} priority 0; }; }'`
const NAT = chain('nat', 'prerouting')
const KUBE_SERVICES = `nft 'table ip nat { chain KUBE-SERVICES {}; }'`
const link = (name: string) => `ip link add ${name} type bridge`
const ASK = `import('${join(ROOT, 'src/handover/connections.ts')}').then((m) => m.whyUntracked()).then(console.log, (e) => console.log(e.message))`

for (const [what, commands, expected, prefix = []] of [
  ['a NAT chain', [NAT], /^undefined/],
  ['only masquerading', [chain('nat', 'postrouting')], /no NAT rules/],
  ['only a filter', [chain('filter', 'prerouting')], /no NAT rules/],
  ['only the rules for ping', [NAT.replace('proxy', 'ferrule_ping')], /no NAT rules/],
  ['IPVS', [KUBE_SERVICES, link('kube-ipvs0')], /IPVS/],
  ["Calico's eBPF mode", [NAT, link('bpfin.cali')], /Calico/],
  ['Cilium alone', [NAT, link('cilium_host')], /Cilium/],
  ['Cilium beside kube-proxy', [NAT, KUBE_SERVICES, link('cilium_host')], /^undefined/],
  ['no NET_ADMIN', [NAT], /NET_ADMIN/, ['setpriv', '--bounding-set=-net_admin']],
] as [string, string[], RegExp, string[]?][]) {
  test(`the tracking of connections on a node with ${what}`, { skip }, async () => {
    await using net = await openNet(uniquePrefix('track'))
    const node = await net.addNetns('node')
    await node.exec(['sh', '-ec', commands.join('\n')])
    assert.match(await node.exec([...prefix, process.execPath, '-e', ASK]), expected)
  })
}
