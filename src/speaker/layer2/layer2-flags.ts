// The flags of the part that answers ARP and NDP. Which interfaces it ignores stands in excluded-interfaces.ts.
import type { L2Options } from '../../l2/responder.ts'
import { booleanFlag, choiceFlag, countFlag, type FlagValues } from '../../program/flags.ts'

/** A day. Timers of Node.js fire at once if their delay is several weeks. */
const INTERVAL_MAX_SECONDS = 86_400

export const layer2Flags = {
  gratuitousArpInterval: {
    ...countFlag(
      'Seconds after which the speaker announces each address again with ARP or NDP. 0: a minute. More than a day counts as a day. A physical interface or bond repeats at most 8 addresses per second, for all its VLANs together, so many addresses take longer.',
      0,
      0,
    ),
    value: 'SECONDS',
  },
  l2AnnouncementsPerSecond: countFlag(
    'Highest number of ARP and NDP frames per second that announce addresses or probe for them on a physical interface or bond. The VLANs, macvlans and bridges on it share this number. Answers to requests are not limited. Use a lower number if a switch disables the port of a node that takes over many addresses. ARP inspection of Cisco allows 15, so use 10 there. A new IPv4 address takes 2 frames at once and 8 more within 5 seconds.',
    20_000,
  ),
  l2Promiscuous: choiceFlag(
    'Interfaces to make promiscuous while they answer ARP and NDP. Otherwise some interfaces, most of them for Wi-Fi, drop requests for addresses that the kernel does not have, and clients lose a Service about a minute after it was announced. wireless: only Wi-Fi. all: for other interfaces that drop requests.',
    ['wireless', 'all', 'none'],
    'wireless',
  ),
  l2SkipProbe: booleanFlag(
    'Announce a new address on layer 2 at once, and believe only speakers that answer a probe. Use it if a switch or a router answers for addresses that no machine has. The speaker then also takes an address that another machine has.',
  ),
}

export function l2OptionsOf(flags: FlagValues<typeof layer2Flags>): Omit<L2Options, 'log'> {
  const seconds = Math.min(flags.gratuitousArpInterval, INTERVAL_MAX_SECONDS)
  return {
    packetsPerSecond: flags.l2AnnouncementsPerSecond,
    promiscuous: flags.l2Promiscuous,
    skipsProbe: flags.l2SkipProbe,
    // 0 is MetalLB's default, so values that were copied from there must not turn the repeats off.
    ...(seconds > 0 && { refreshEveryMs: seconds * 1000 }),
  }
}
