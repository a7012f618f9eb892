// Pure. The input of `planHandover` for the node 10.0.0.5, with the default settings of Linux.
import type { HandoverNode, OwnMachine } from '../../../src/handover/paths.ts'
import type { HandoverWorld } from '../../../src/handover/plan.ts'
import { address } from '../../../src/net/address.ts'
import { prefix } from '../../../src/net/prefix.ts'

/** The last byte of the address has one digit. */
export function nodeAt(text: string, more: Partial<HandoverNode> = {}): HandoverNode {
  const number = Number(text.split('.').at(-1))
  return {
    name: `n${number}`,
    address: address(text),
    number,
    mac: `02:00:00:00:00:0${number}`,
    second: undefined,
    secret: String(number).repeat(24),
    isStrict: false,
    isUntracked: false,
    needsTunnel: false,
    isAbsent: false,
    ...more,
  }
}

export const MACHINE: OwnMachine = {
  link: {
    name: 'eth0',
    mac: '02:00:00:00:00:05',
    second: undefined,
    subnet: prefix('10.0.0.0/24'),
  },
  linkIndex: 2,
  mtu: 1_500,
  timeouts: { closedSeconds: 120, openSeconds: [432_000, 60, 300, 300], udpStreamSeconds: 120 },
  isStrict: false,
  isUntracked: false,
  families: [4, 6],
  whyUntracked: undefined,
}

export const HANDOVER_WORLD: HandoverWorld = {
  address: address('10.0.0.5'),
  port: 7946,
  secret: 'a'.repeat(24),
  machine: MACHINE,
  prefixes: [prefix('192.0.2.0/24')],
  udpPrefixes: [],
  nodes: [],
  hasMet: true,
  isBooting: false,
  healthOf: () => 'working',
  canTunnel: true,
}
