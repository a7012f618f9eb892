// Finds the sessions that cannot carry IPv6, because their interface has no IPv6 address. A session counts only after FRR has
// ended it for this reason, so one that works stays as it is. It stops counting when the interface gets an address.
import { keepIdentity } from '../../config/incremental/same.ts'
import { placeKey, type SessionCounters } from '../../frr/sessions/sessions.ts'
import { isLoopback } from '../../net/address.ts'
import { readMachine, watchInterfaces } from '../../net/interfaces.ts'
import { addressesByInterface, DEFAULT_VRF, type Machine } from '../../net/machine.ts'
import type { SpeakerWorld } from '../../reconciler/speaker/announce.ts'
import type { SessionMonitor } from './session-monitor.ts'

/** A new address must last this long: the kernel may still be checking it. */
const EVERY_MS = 2_000

const addressKey = (vrf: string, address: string): string => `${vrf} ${address}`

/** The `addressKey` of each IPv4 address of the interfaces that have no IPv6 address. */
export function addressesWithoutIpv6(machine: Machine): Set<string> {
  const found = [...addressesByInterface(machine)].flatMap(([name, all]) => {
    const usable = all.filter((address) => !isLoopback(address))
    if (usable.some((address) => address.includes(':'))) return []
    const vrf = machine.vrfOf(name) ?? DEFAULT_VRF
    return usable.map((address) => addressKey(vrf, address))
  })
  return new Set(found)
}

export class Ipv6Watch {
  readonly #monitor: Pick<SessionMonitor, 'sessions' | 'counters'>
  readonly #wake: () => void
  /** `placeKey` of a session → `addressKey` of the node's address in it. */
  readonly #addresses = new Map<string, string>()
  #lacking: ReadonlySet<string> = new Set()
  #keys: ReadonlySet<string> | undefined
  #watch: Disposable | undefined

  /** Calls `wake` when the plan has to change. */
  constructor(monitor: Pick<SessionMonitor, 'sessions' | 'counters'>, wake: () => void) {
    this.#monitor = monitor
    this.#wake = wake
  }

  /** The same set until it changes. */
  async of({ config }: SpeakerWorld): Promise<ReadonlySet<string>> {
    const isNeeded =
      config.frrConfigurations.length > 0 ||
      config.peers.some((peer) => peer.dualStackAddressFamily)
    if (isNeeded && !this.#keys) {
      this.#lacking = addressesWithoutIpv6(readMachine())
      // The last speaker may have left IPv6 out. Adding it would end the session.
      await this.#add(({ carriesIpv6 }) => !carriesIpv6)
    }
    if (isNeeded) this.#watch ??= watchInterfaces({ everyMs: EVERY_MS, onRead: this.#look })
    this.#keys = keepIdentity(this.#keys, new Set(this.#addresses.keys()))
    return this.#keys
  }

  finish(): void {
    this.#watch?.[Symbol.dispose]()
  }

  readonly #look = (machine: Machine): void => {
    const before = this.#lacking
    this.#lacking = addressesWithoutIpv6(machine)
    for (const [key, address] of this.#addresses) {
      if (this.#lacking.has(address) || before.has(address)) continue
      this.#addresses.delete(key)
      this.#wake()
    }
    // FRR's summary does not show such an attempt: the session is idle before and after.
    const isIdle = this.#monitor.sessions().some(({ state }) => state === 'Idle')
    if (isIdle) void this.#add(({ isEndedForIpv6 }) => isEndedForIpv6)
  }

  async #add(isMeant: (session: SessionCounters) => boolean | undefined): Promise<void> {
    if (this.#lacking.size === 0) return
    for (const session of (await this.#monitor.counters()).sessions) {
      const address = addressKey(session.vrf, session.localAddress ?? '')
      if (!this.#lacking.has(address) || !isMeant(session)) continue
      this.#addresses.set(placeKey(session), address)
      this.#wake()
    }
  }
}
