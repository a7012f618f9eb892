// keepalived in the place of `ferrule vip`, on the same site.
import { eventually } from '../../support/harness/eventually.ts'
import { Component } from '../../support/site/component-process.ts'
import type { VipSite } from './vip-site.ts'

/** The same rules as Ferrule's check, as often as keepalived can. */
const configOf = ({ dir, addresses }: VipSite, priority: number) => `
global_defs {
  script_user root
}
vrrp_script api {
  script "/usr/bin/curl -sf --noproxy kubernetes --max-time 2 --cacert ${dir}/ca.crt --resolve kubernetes:6443:127.0.0.1 https://kubernetes:6443/readyz"
  interval 1
  timeout 2
  fall 3
  rise 2
}
vrrp_sync_group both {
  group {
    api0
    api1
  }
  track_script {
    api
  }
}
${addresses.map((address, at) => instanceOf(`api${at}`, address, priority)).join('')}`

const instanceOf = (name: string, address: string, priority: number) => `
vrrp_instance ${name} {
  interface eth0
  virtual_router_id 51
  priority ${priority}
  advert_int 1
  nopreempt
  virtual_ipaddress {
    ${address}
  }
}
`

/** Call it before the members start. */
export function useKeepalived(site: VipSite): void {
  const { dir } = site
  for (const node of site.nodes) {
    const { name, netns } = node
    site.folder.write(`${name}.conf`, configOf(site, 175 - 25 * node.host))
    const program = ['keepalived', '--dont-fork', '--vrrp', '--log-console', '--no-syslog']
    const args = [
      `--use-file=${dir}/${name}.conf`,
      `--pid=${dir}/${name}.pid`,
      `--vrrp_pid=${dir}/${name}-vrrp.pid`,
    ]
    node.vip = new Component({ netns, dir, name, program, args })
  }
}

/** Starts the servers, the members of either program, and the client. */
export async function startSite(site: VipSite): Promise<void> {
  for (const node of site.nodes) await Promise.all([node.startServer(), node.vip.start()])
  await site.startClient()
  await site.served(await eventually(() => site.holder())).catch(site.withLogs)
  // The first requests still run into their time limit.
  await site.askFor(1)
}
