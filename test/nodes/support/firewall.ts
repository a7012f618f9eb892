// Pure. The firewall of a node that accepts only the ports of docs/security.md, and what Kubernetes needs. It filters the
// packets to the node itself, and leaves those for Pods to kube-proxy.
import { addressesOf, CONTROL_PLANE, type Dual, NODES, type Racks, routerIn } from './network.ts'

const KUBELET_PORT = 10250

export function firewallRules(racks: Racks): string {
  const accept = (senders: readonly Dual[], match: string) => `
    ip saddr { ${senders.map(({ v4 }) => v4)} } ${match} accept
    ip6 saddr { ${senders.map(({ v6 }) => v6)} } ${match} accept`
  const nodes = NODES.map((name) => addressesOf(name, racks))
  return `table inet firewall {
  chain input {
    type filter hook input priority filter; policy drop;
    ct state established,related accept
    iifname "lo" accept
    icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert, mld-listener-query } accept
    ${accept(racks.map(routerIn), 'udp dport { 3784, 3785, 4784 }')}
    ${accept(nodes, 'tcp dport 7946')}
    ${accept(nodes, 'udp dport 7946')}
    ${accept([CONTROL_PLANE], `tcp dport { 7472, 9120, ${KUBELET_PORT} }`)}
  }
}
`
}
