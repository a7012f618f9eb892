// Puts the address of the API server on the interface, because no rule of kube-proxy accepts its packets. The address has a
// short lifetime, so the kernel removes it when this process crashes or hangs.
import { setTimeout as delay } from 'node:timers/promises'
import { SystemError } from '../l2/kernel/libc.ts'
import { readDump } from '../l2/kernel/socket.ts'
import type { L2Link } from '../l2/layer2.ts'
import { bytesOf } from '../l2/table.ts'
import { decodeRoute, encodeHostAddress } from '../l2/wire/rtnetlink.ts'
import { type Address, withoutAddresses } from '../net/address.ts'
import { readMachine } from '../net/interfaces.ts'
import { interfacesWith } from '../net/machine.ts'
import type { Log } from '../program/log.ts'
import { resetConnectionsAt } from './connections.ts'
import type { VipPlace } from './place.ts'

const VALID_SECONDS = 3
/** Once a second, because `set` comes once or twice a second. */
const RENEW_MS = 750
/** The kernel looks for expired addresses only about once a second. */
const EXPIRY_MS = 1_000 * (VALID_SECONDS + 2)
/** The address or the interface has just gone, or IPv6 is turned off. The next pass sees that, too. */
const GONE = ['EADDRNOTAVAIL', 'ENODEV', 'ENXIO', 'EACCES', 'ENOTSUP']

type Wishes = Record<'wanted' | 'taken', readonly Address[]>

export class KernelAddresses implements Disposable {
  /** The kernel has confirmed these. */
  held: readonly Address[] = []
  readonly #log: Log
  /** These have no connections left. At the start, a crashed predecessor may have left some. */
  readonly #reset = new Set<Address>()
  #link = { name: '', index: 0 }
  #renewAt = 0

  constructor(log: Log) {
    this.#log = log
  }

  /** Waits until the addresses of a crashed predecessor have expired. Throws if this process could not hold them. */
  async moveTo({ name, index }: L2Link, addresses: readonly Address[]): Promise<void> {
    if (index === this.#link.index && name === this.#link.name) return
    this[Symbol.dispose]()
    this.#link = { name, index }
    const deadline = performance.now() + EXPIRY_MS
    for (const address of addresses) {
      while (interfacesWith(address.text, readMachine()).includes(name)) {
        if (performance.now() > deadline) {
          throw new Error(
            `--address: ${name} has ${address.text} already; stop the program that put it there, such as kube-vip or keepalived, and remove it`,
          )
        }
        await delay(100)
      }
      // This needs the capability, too, so a member learns now that it lacks it, and not at the first failover.
      this.#change(address, 0)
    }
  }

  /** Only addresses that are `taken` by another machine lose their connections. Any other may be back in a moment. */
  set({ wanted, taken }: Wishes, { own, present = [] }: VipPlace): void {
    const ended = withoutAddresses(taken, [...wanted, ...this.#reset])
    for (const address of ended) this.#resetConnections(address)
    for (const address of withoutAddresses(this.held, wanted)) this.#change(address, 0)
    // A client on this node may have connected again at once.
    for (const address of ended) this.#resetConnections(address)
    const beforeOwn = own?.family === 4 ? present.slice(0, present.indexOf(own.text)) : []
    const isDue = performance.now() >= this.#renewAt
    if (isDue) this.#renewAt = performance.now() + RENEW_MS
    this.held = wanted.filter((address) => {
      this.#reset.delete(address)
      // Other programs take the first IPv4 address for the node's own. A new one comes last; with IPv6, it comes first.
      const isFirst = beforeOwn.includes(address.text)
      if (isFirst) this.#change(address, 0)
      const isInPlace = this.held.includes(address) && present.includes(address.text)
      return (isInPlace && !isFirst && !isDue) || this.#change(address, VALID_SECONDS)
    })
  }

  [Symbol.dispose](): void {
    for (const address of this.held) this.#change(address, 0)
    this.held = []
  }

  #resetConnections(address: Address): void {
    this.#reset.add(address)
    try {
      resetConnectionsAt(address)
    } catch (error) {
      this.#log.warn({ event: 'notReset', error }, `old connections to ${address.text} may hang`)
    }
  }

  #change(address: Address, validSeconds: number): boolean {
    const { name, index } = this.#link
    const request = encodeHostAddress({ index, address: bytesOf(address), validSeconds })
    const [answer] = readDump(request).flatMap(decodeRoute)
    if (answer?.kind !== 'error')
      throw new Error(`the kernel does not confirm ${address.text} on ${name}`)
    if (answer.errno === 0) return true
    const cause = new SystemError('rtnetlink', answer.errno)
    if (GONE.includes(cause.code)) return false
    const hint = cause.code === 'EPERM' ? ' without the capability NET_ADMIN' : ''
    throw new Error(`cannot change ${address.text} on ${name}${hint}`, { cause })
  }
}
