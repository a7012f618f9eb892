// Pure. The words for a node that attracts traffic and cannot deliver it. `speaker/report/delivery.ts` finds these faults, and
// they travel as fields of the speaker's ConfigurationState.
import type { DeliveryFault } from '../api/status-kinds.ts'
import { type Problem, problemAt } from '../config/problem.ts'
import { printCause } from '../program/words.ts'

export const CANNOT_DELIVER = 'cannot-deliver'

/** The subject of the text is the node. */
export function deliveryCause(fault: DeliveryFault): { text: string; remedy: string } {
  const { reason, family, interface: link, via, subnet } = fault
  switch (reason) {
    case 'NoForwarding':
      return {
        text: `does not forward IPv${family} packets, so they reach no Pod`,
        remedy: `set the sysctl ${family === 4 ? `net.ipv4.ip_forward and net.ipv4.conf.${link}.forwarding` : 'net.ipv6.conf.all.forwarding'} to 1`,
      }
    case 'ReversePathFilter':
      return {
        text: `drops packets of distant clients on ${link}, because of rp_filter and its route back through ${via}`,
        remedy: `route the clients through ${link}, or set the sysctls net.ipv4.conf.all.rp_filter and net.ipv4.conf.${link}.rp_filter to 0`,
      }
    case 'NoWayBack':
      return {
        text: `has no IPv${family} default route, so its answers reach only clients that it has another route to`,
        remedy: 'give it a default route, or a route to the clients',
      }
    case 'OtherWayBack':
      return {
        text: `gets packets of distant clients on ${link} and answers through ${via}, where a firewall or a VPN may drop the answers`,
        remedy: `route the clients through ${link}`,
      }
    case 'LanElsewhere':
      return {
        text: `routes its own LAN ${subnet} through ${via} instead of ${link}, so its answers miss the clients there`,
        remedy: `remove that route; a VPN that accepts subnet routes often adds it, and "ip route show table all" lists it`,
      }
    case 'ProxyUnhealthy':
      return {
        text: 'has a kube-proxy that calls itself unhealthy, so its rules may be old',
        remedy: 'read the log of kube-proxy there',
      }
    case 'ProxyStopped':
      return {
        text: 'has a kube-proxy that no longer answers on port 10256, so new Services and Pods get no rules',
        remedy: 'start kube-proxy there; if you have replaced it, restart the speaker',
      }
    default:
      return { text: `cannot deliver packets (${reason})`, remedy: 'read the log of its speaker' }
  }
}

export const deliveryWarning = (node: string, fault: DeliveryFault): Problem => ({
  ...problemAt(
    { kind: 'Node', namespace: '', name: node },
    '',
    CANNOT_DELIVER,
    printCause(deliveryCause(fault)),
  ),
  severity: 'warning',
})

/** Whether the fault can hit this address. */
export const concernsAddress = (
  { family, pools }: DeliveryFault,
  { address, pool = '' }: { readonly address: string; readonly pool?: string | undefined },
): boolean =>
  (!family || address.includes(':') === (family === 6)) && (!pools || pools.includes(pool))
