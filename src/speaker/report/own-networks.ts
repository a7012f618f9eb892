// Follows the networks of this node for pools with `nodeNetwork`. Without such a pool it reads nothing.
import { existsSync, readFileSync } from 'node:fs'
import type { ReportedNetwork } from '../../api/status-kinds.ts'
import { keepIdentity } from '../../config/incremental/same.ts'
import { addressOf, parseAddress } from '../../net/address.ts'
import { readMachine, watchInterfaces } from '../../net/interfaces.ts'
import { type Machine, ownSubnets } from '../../net/machine.ts'
import { overlaps, prefix } from '../../net/prefix.ts'

const EVERY_MS = 1_000
const NETWORKS_MAX = 100
const LINK_LOCAL = ['169.254.0.0/16', 'fe80::/10'].map(prefix)
/** Node.js does not show the flags of an address. A kernel without IPv6 lacks this file. */
const IPV6_ADDRESSES = '/proc/net/if_inet6'
/** IFA_F_DEPRECATED (linux/if_addr.h): the router has withdrawn the prefix, or has not repeated it. */
const DEPRECATED = 0x20

export class OwnNetworks implements Disposable {
  readonly #onChange: () => void
  #networks: ReportedNetwork[] | undefined
  #watch: Disposable | undefined

  constructor(onChange: () => void) {
    this.#onChange = onChange
  }

  /** The same list until it changes. */
  of({ isNeeded }: { readonly isNeeded: boolean }): ReportedNetwork[] | undefined {
    if (!isNeeded) this[Symbol.dispose]()
    else if (!this.#watch) {
      this.#networks = networksOf(readMachine())
      this.#watch = watchInterfaces({ everyMs: EVERY_MS, onRead: this.#take })
    }
    return this.#networks
  }

  [Symbol.dispose](): void {
    this.#watch?.[Symbol.dispose]()
    this.#watch = this.#networks = undefined
  }

  readonly #take = (machine: Machine): void => {
    const before = this.#networks
    this.#networks = keepIdentity(before, networksOf(machine))
    if (this.#networks !== before) this.#onChange()
  }
}

function networksOf({ interfaces }: Machine): ReportedNetwork[] {
  const deprecated = readDeprecated()
  const all = Object.entries(interfaces).flatMap(([label, addresses = []]) => {
    const preferred = addresses.filter(
      ({ address }) => !deprecated.has(parseAddress(address)?.text),
    )
    return ownSubnets({ [label]: preferred })
      .filter((subnet) => !LINK_LOCAL.some((local) => overlaps(local, subnet)))
      .map(({ text }) => ({ network: text, interface: label.split(':')[0]! }))
  })
  return all.slice(0, NETWORKS_MAX)
}

function readDeprecated(): ReadonlySet<string | undefined> {
  const lines = existsSync(IPV6_ADDRESSES) ? readFileSync(IPV6_ADDRESSES, 'utf8').split('\n') : []
  return new Set(
    lines.flatMap((line) => {
      const [hex, , , , flags = ''] = line.split(/\s+/)
      return Number.parseInt(flags, 16) & DEPRECATED ? addressOf(6, BigInt(`0x${hex}`)).text : []
    }),
  )
}
