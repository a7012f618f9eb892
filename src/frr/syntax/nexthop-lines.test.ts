import assert from 'node:assert/strict'
import { test } from 'node:test'
import { nexthopCommands, type RunningNexthops } from './nexthop-lines.ts'

const CONF = 'ip nht resolve-via-default\nipv6 nht resolve-via-default\n'
const VRF = 'vrf red\n ip nht resolve-via-default\nexit-vrf\n'
const OBJECTS = 'zebra nexthop kernel enable'
const FRR_8: RunningNexthops = {
  config: 'frr version 8.4.4\n!\nno ip forwarding\n',
  ip: '\nVRF default:\n\nVRF red:\n',
  ipv6: '\nVRF default:\n\nVRF red:\n',
}
const shown = (state: string): string =>
  `\nVRF default:\n Resolve via default: ${state}\n192.0.2.1\n unresolved\n`

for (const [name, conf, running, commands] of [
  ['FRR 8 has it off', CONF, FRR_8, ['ip nht resolve-via-default', 'ipv6 nht resolve-via-default']],
  ['FRR 8 prints what is on', CONF, { ...FRR_8, config: CONF }, []],
  [
    'FRR 8 has it per VRF',
    `${VRF}${CONF}`,
    { ...FRR_8, config: CONF },
    ['vrf red', 'ip nht resolve-via-default', 'exit-vrf'],
  ],
  ['FRR 8 runs it in a VRF', VRF, { ...FRR_8, config: VRF }, []],
  [
    'FRR 10 does not print what is on',
    CONF,
    { config: '', ip: shown('on'), ipv6: shown('on') },
    [],
  ],
  [
    'FRR 10 with the defaults of data centers',
    CONF,
    { config: 'frr defaults datacenter\n', ip: shown('off'), ipv6: shown('on') },
    ['ip nht resolve-via-default'],
  ],
  [
    'a user turned it off',
    `${CONF}no ip nht resolve-via-default\n`,
    { config: '', ip: shown('on'), ipv6: shown('on') },
    ['no ip nht resolve-via-default'],
  ],
  ['zebra starts with next hop objects', `no ${OBJECTS}\n`, FRR_8, [`no ${OBJECTS}`]],
  ['zebra runs without them', `no ${OBJECTS}\n`, { ...FRR_8, config: `no ${OBJECTS}\n` }, []],
  [
    'a user wants them',
    `no ${OBJECTS}\n${OBJECTS}\n`,
    { ...FRR_8, config: `no ${OBJECTS}\n` },
    [OBJECTS],
  ],
  ['a configuration that leaves it to the user', 'hostname n1\n', FRR_8, []],
] as const) {
  test(name, () => assert.deepEqual(nexthopCommands(conf, running), commands))
}
