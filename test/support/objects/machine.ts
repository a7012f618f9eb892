// Builds the interfaces of a node as the speaker reads them.
import type { Machine } from '../../../src/net/machine.ts'

/** Takes the addresses of each interface. `eth1@red` is in the VRF red, and `red@red` is the device of that VRF. */
export function machine(given: Readonly<Record<string, readonly string[]>>): Machine {
  const all = Object.entries({ lo: ['127.0.0.1', '::1'], ...given }).map(([key, addresses]) => {
    const [name = '', vrf = 'default'] = key.split('@')
    return { name, vrf, addresses: addresses.map((address) => ({ address })) }
  })
  return {
    interfaces: Object.fromEntries(all.map(({ name, addresses }) => [name, addresses])),
    vrfOf: (name) => all.find((link) => link.name === name)?.vrf,
  }
}
