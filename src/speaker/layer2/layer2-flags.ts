// The flags of the part that answers ARP and NDP. Which interfaces it ignores stands in excluded-interfaces.ts.
import { choiceFlag, countFlag } from '../../program/flags.ts'

export const layer2Flags = {
  l2AnnouncementsPerSecond: countFlag(
    'Highest number of ARP and NDP frames per second that announce addresses on an interface. Answers to requests are not limited. Use a lower number if a switch disables the port of a node that takes over many addresses. ARP inspection of Cisco allows 15, so use 10 there. A new IPv4 address takes 2 frames at once and 8 more within 5 seconds.',
    20_000,
  ),
  l2Promiscuous: choiceFlag(
    'Interfaces to make promiscuous while they answer ARP and NDP. Otherwise some network cards, most of them for Wi-Fi, drop requests for addresses that the kernel does not have, and clients lose a Service about a minute after it was announced. wireless: only Wi-Fi. all: for other cards that drop requests.',
    ['wireless', 'all', 'none'],
    'wireless',
  ),
}
