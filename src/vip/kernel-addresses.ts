// Puts the address of the API server on the interface, because no rule of kube-proxy accepts its packets. The address has a
// short lifetime, so the kernel removes it when this process crashes or hangs.
import { setTimeout as delay } from 'node:timers/promises'
import { SystemError } from '../l2/kernel/libc.ts'
import { readDump } from '../l2/kernel/socket.ts'
import type { L2Link } from '../l2/layer2.ts'
import { bytesOf } from '../l2/table.ts'
import { decodeRoute, encodeHostAddress } from '../l2/wire/rtnetlink.ts'
import { type Address, sameAddresses, withoutAddresses } from '../net/address.ts'
import { readMachine } from '../net/interfaces.ts'
import { interfacesWith } from '../net/machine.ts'

const VALID_SECONDS = 3
/** Each second call of `set`, which comes twice a second. */
const RENEW_MS = 750
/** The kernel looks for expired addresses only about once a second. */
const EXPIRY_MS = 1_000 * (VALID_SECONDS + 2)

type NamedLink = Pick<L2Link, 'name' | 'index'>

export class KernelAddresses implements Disposable {
  /** The kernel has confirmed these. */
  held: readonly Address[] = []
  #link: NamedLink
  #renewAt = 0

  constructor(link: NamedLink) {
    this.#link = link
  }

  /** Waits until the addresses of a crashed predecessor have expired. Throws if this process could not hold them. */
  async prepare(addresses: readonly Address[]): Promise<void> {
    const { name } = this.#link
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

  set(addresses: readonly Address[], link = this.#link): void {
    const now = performance.now()
    if (sameAddresses(addresses, this.held) && now < this.#renewAt) return
    for (const address of withoutAddresses(this.held, addresses)) this.#change(address, 0)
    this.#link = link
    for (const address of addresses) this.#change(address, VALID_SECONDS)
    this.held = addresses
    this.#renewAt = now + RENEW_MS
  }

  [Symbol.dispose](): void {
    this.set([])
  }

  #change(address: Address, validSeconds: number): void {
    const { name, index } = this.#link
    const request = encodeHostAddress({ index, address: bytesOf(address), validSeconds })
    const [answer] = readDump(request).flatMap(decodeRoute)
    if (answer?.kind !== 'error')
      throw new Error(`the kernel does not confirm ${address.text} on ${name}`)
    if (answer.errno === 0) return
    const cause = new SystemError('rtnetlink', answer.errno)
    if (validSeconds === 0 && ['EADDRNOTAVAIL', 'ENODEV', 'ENXIO'].includes(cause.code)) return
    const hint = cause.code === 'EPERM' ? ' without the capability NET_ADMIN' : ''
    throw new Error(`cannot change ${address.text} on ${name}${hint}`, { cause })
  }
}
