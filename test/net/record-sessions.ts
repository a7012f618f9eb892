// Records a real FRR's answers to the commands of `src/frr/sessions/observer.ts`, for its unit tests: sessions of
// every kind, up and down. Writes `fixtures/sessions/frr-VERSION.json`. ROOT is the directory of an unpacked
// FRR; without it the installed one is used.
//   node test/net/record-sessions.ts [ROOT]

import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { LabFrr } from '../../tools/lab/frr.ts'
import { until } from '../../tools/lab/until.ts'
import { openSite } from '../support/site/site.ts'

const NODE = `\
router bgp 64512
 bgp router-id 10.9.0.1
 no bgp ebgp-requires-policy
 no bgp network import-check
 no bgp default ipv4-unicast
 neighbor 10.9.0.2 remote-as 64513
 neighbor 10.9.0.2 timers connect 1
 neighbor 10.9.0.2 bfd
 neighbor 10.9.0.3 remote-as 64513
 neighbor 10.9.0.3 shutdown
 neighbor 10.9.0.99 remote-as 64513
 neighbor 10.9.0.99 bfd
 neighbor 2001:db8:9::2 remote-as 64513
 neighbor 2001:db8:9::2 timers connect 1
 neighbor eth1 interface remote-as external
 neighbor eth1 timers connect 1
 address-family ipv4 unicast
  network 192.0.2.1/32
  network 192.0.2.2/32
  neighbor 10.9.0.2 activate
  neighbor 10.9.0.3 activate
  neighbor 10.9.0.99 activate
  neighbor eth1 activate
 exit-address-family
 address-family ipv6 unicast
  network 2001:db8:1::1/128
  neighbor 2001:db8:9::2 activate
  neighbor eth1 activate
 exit-address-family
exit
router bgp 64512 vrf red
 bgp router-id 10.9.0.1
 no bgp ebgp-requires-policy
 neighbor 10.8.0.2 remote-as 64513
exit
`
const ROUTER = `\
router bgp 64513
 bgp router-id 10.9.0.2
 no bgp ebgp-requires-policy
 no bgp default ipv4-unicast
 neighbor 10.9.0.1 remote-as 64512
 neighbor 10.9.0.1 bfd
 neighbor 2001:db8:9::1 remote-as 64512
 neighbor eth1 interface remote-as external
 neighbor eth1 timers connect 1
 address-family ipv4 unicast
  neighbor 10.9.0.1 activate
  neighbor eth1 activate
 exit-address-family
 address-family ipv6 unicast
  neighbor 2001:db8:9::1 activate
  neighbor eth1 activate
 exit-address-family
exit
`
const QUESTIONS = [
  'show bgp vrf all summary json',
  'show bgp vrf all neighbors json',
  'show bfd peers json',
  'show bfd peers counters json',
  'show bgp ipv4 unicast neighbors 10.9.0.2 advertised-routes json',
  'show bgp ipv4 unicast neighbors eth1 advertised-routes json',
  'show bgp ipv6 unicast neighbors 2001:db8:9::2 advertised-routes json',
  'show bgp ipv4 unicast neighbors 10.9.0.99 advertised-routes json',
]
const TEXTS = ['show bgp vrfs', 'show bfd peers brief']
/** These fields are long, and Ferrule does not read them. */
const OMITTED = new Set(['neighborCapabilities', 'gracefulRestartInfo'])

await record(process.argv[2])

async function record(root: string | undefined): Promise<void> {
  await using site = await openSite({ name: 'FRR', root })
  const { net } = site
  const [node, router] = [await net.addNetns('node'), await net.addNetns('router')]
  const link = (ifname: string, own: string[], far: string[]) =>
    net.link({ netns: node, ifname, addresses: own }, { netns: router, ifname, addresses: far })
  await link('eth0', ['10.9.0.1/24', '2001:db8:9::1/64'], ['10.9.0.2/24', '2001:db8:9::2/64'])
  await link('eth1', [], [])
  const far = await site.startRouter(router, ROUTER)
  const frr = await site.startFrr(node, { config: NODE })
  await settled(frr)
  // Resets one session, so that it has a last reset to report.
  await far.vtysh('clear bgp 10.9.0.1')
  await settled(frr)
  const file = join(import.meta.dirname, `fixtures/sessions/frr-${frr.version}.json`)
  await writeFile(file, `${JSON.stringify(await answersOf(frr), undefined, 1)}\n`)
  process.stdout.write(`${file}\n`)
}

async function answersOf(frr: LabFrr): Promise<Record<string, unknown>> {
  const answers: Record<string, unknown> = { version: frr.version }
  for (const question of QUESTIONS) {
    const text = await frr.vtysh(question)
    answers[question] = JSON.parse(text, (key, value) => (OMITTED.has(key) ? undefined : value))
  }
  for (const question of TEXTS) answers[question] = await frr.vtysh(question)
  return answers
}

interface Peers {
  readonly [family: string]: { readonly peers?: Record<string, { readonly pfxSnt: number }> }
}

async function settled(frr: LabFrr): Promise<void> {
  await until('every session that can come up has sent its routes', async () => {
    const families = Object.values(await frr.show<Peers>('show bgp summary'))
    const sent = families.flatMap(({ peers = {} }) =>
      Object.entries(peers).flatMap(([name, { pfxSnt }]) => (pfxSnt > 0 ? [name] : [])),
    )
    const bfd = await frr.show<{ peer: string; status: string }[]>('show bfd peers')
    const isWatched = bfd.some(({ peer, status }) => peer === '10.9.0.2' && status === 'up')
    const missing = ['10.9.0.2', '2001:db8:9::2', 'eth1'].filter((name) => !sent.includes(name))
    return missing.length === 0 && isWatched
  })
}
