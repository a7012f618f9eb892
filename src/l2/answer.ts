// Pure. A received frame and the table of addresses → a reply, written straight into the send buffer, or the
// reason why there is none. It also notices other machines that claim an address of this node. It runs for
// every frame of a flood and makes next to no garbage.

import type { DisputeTable } from './disputes/dispute-table.ts'
import { RANK_BYTES, TENURE_BYTES } from './layer2.ts'
import { type AddressEntry, type AddressTable, type AnsweringLink, isAnnouncedOn } from './table.ts'
import {
  ARP_REPLY,
  ARP_REQUEST,
  type ArpPacket,
  emptyArp,
  readArp,
  readArpRank,
  writeArp,
  writeArpRank,
} from './wire/arp.ts'
import { isUnicastMac, type Mac } from './wire/bytes.ts'
import {
  type Frame,
  OUTCOME,
  type OutcomeCode,
  PACKET_HOST,
  PACKET_MULTICAST,
  PACKET_OUTGOING,
} from './wire/frame.ts'
import {
  ALL_NODES,
  copyAddress,
  emptyNdp,
  isUnspecified,
  multicastMac,
  type NdpPacket,
  NEIGHBOR_ADVERTISEMENT,
  OVERRIDE,
  readNdp,
  readNdpRank,
  SOLICITED,
  writeNdp,
} from './wire/ndp.ts'

/**
 * The state that decides the answers. The answerer reads it for every frame, so its owner may change it at
 * any time.
 */
export interface AnsweringState {
  readonly table: AddressTable
  /** The interfaces that answer, by index. */
  readonly links: ReadonlyMap<number, AnsweringLink>
  /** Hardware addresses of all interfaces of this node: two of them on one LAN hear each other's frames. */
  readonly ownMacs: ReadonlySet<Mac>
  readonly disputes: Pick<DisputeTable, 'isSilent' | 'rankOf'>
}

/** The position in a send buffer where a reply belongs. */
export interface ReplyPlace {
  bytes: Uint8Array
  at: number
}

/** The answerer reuses one object for all frames, so copy a field before you keep it. */
export interface FrameAnswer {
  /** Length of the reply; 0 without a reply. */
  length: number
  /** `answered` exactly when there is a reply. */
  outcome: OutcomeCode
  /** The address that the frame asks for, if this node answers for it on the interface. */
  asked: AddressEntry | undefined
  /** The address that another machine claims, whether there is a reply or not. */
  claimed: AddressEntry | undefined
  /** The machine that claims the address. With a rank and nothing claimed: the speaker that asks. */
  claimant: Mac
  /** The frame came to this node alone, so its sender knows this node. */
  isDirect: boolean
  /** The frame is an advertisement with the flag O. RFC 4861 §7.2.8: the answer of a proxy lacks it. */
  overrides: boolean
  /** The rank of the speaker that sent the frame. Undefined for other machines, and for most frames. */
  rank: Uint8Array | undefined
}

const ALL_NODES_MAC = multicastMac(ALL_NODES)

export class Answerer {
  readonly #state: AnsweringState
  readonly #arp = emptyArp()
  readonly #arpReply = emptyArp()
  readonly #ndp = emptyNdp()
  readonly #ndpReply = emptyNdp()
  readonly #rank = new Uint8Array(RANK_BYTES + TENURE_BYTES)
  readonly #answer: FrameAnswer = {
    length: 0,
    outcome: OUTCOME.answered,
    asked: undefined,
    claimed: undefined,
    claimant: 0,
    isDirect: false,
    overrides: false,
    rank: undefined,
  }

  constructor(state: AnsweringState) {
    this.#state = state
  }

  arp(frame: Frame, reply: ReplyPlace): FrameAnswer {
    const answer = this.#clearAnswer()
    const link = this.#state.links.get(frame.index)
    answer.outcome = this.#readArp(frame, link)
    if (answer.outcome !== OUTCOME.answered) return answer
    answer.isDirect = frame.packetType === PACKET_HOST
    this.#decideArp(this.#arp, link!)
    // RFC 5227 §2.1.1: the sender 0.0.0.0 is that of a probe, with which speakers ask each other.
    if (answer.claimed || this.#arp.senderAddress === 0) {
      this.#noteRank(readArpRank(frame, this.#rank), this.#arp.senderMac)
    }
    if (answer.outcome === OUTCOME.answered) answer.length = this.#writeArp(link!, reply)
    return answer
  }

  ndp(frame: Frame, reply: ReplyPlace): FrameAnswer {
    const answer = this.#clearAnswer()
    const link = this.#state.links.get(frame.index)
    answer.outcome = this.#readNdp(frame, link)
    if (answer.outcome !== OUTCOME.answered) return answer
    answer.isDirect = frame.packetType === PACKET_HOST
    this.#decideNdp(this.#ndp, link!)
    this.#noteRank(readNdpRank(frame, this.#rank), this.#ndp.source)
    if (answer.outcome === OUTCOME.answered) answer.length = this.#writeNdp(link!, reply)
    return answer
  }

  #clearAnswer(): FrameAnswer {
    const answer = this.#answer
    answer.length = 0
    answer.outcome = OUTCOME.answered
    answer.asked = undefined
    answer.claimed = undefined
    answer.claimant = 0
    answer.overrides = false
    answer.rank = undefined
    return answer
  }

  #readArp(frame: Frame, link: AnsweringLink | undefined): OutcomeCode {
    const foreign = outcomeOfPacketType(frame)
    if (foreign !== OUTCOME.answered) return foreign
    if (!link?.arp) return OUTCOME['silent-interface']
    const packet = this.#arp
    const unreadable = readArp(frame, packet)
    if (unreadable !== OUTCOME.answered) return unreadable
    // RFC 826: a request is broadcast. PACKET_MULTICAST is any other group, and no host asks there.
    if (frame.packetType === PACKET_MULTICAST) return OUTCOME['bad-address']
    // The reply goes to the sender in the payload. A reply to a group address would amplify an attack.
    if (!isUnicastMac(packet.senderMac)) return OUTCOME['bad-address']
    return this.#isOwn(packet.senderMac, link) ? OUTCOME.own : OUTCOME.answered
  }

  #decideArp(packet: ArpPacket, link: AnsweringLink): void {
    const answer = this.#answer
    // RFC 5227 §2.4: any ARP packet whose sender address is this node's is a conflict, whatever else it asks.
    this.#noteClaim(this.#state.table.findV4(packet.senderAddress), packet.senderMac, link)
    if (packet.operation !== ARP_REQUEST) {
      answer.outcome = answer.claimed ? OUTCOME.claimed : OUTCOME['not-a-question']
      return
    }
    // RFC 5227 §2.1.1: a probe (sender 0.0.0.0) is answered like any request. Without a reply its sender
    // would take the address.
    this.#findAsked(this.#state.table.findV4(packet.targetAddress), link)
  }

  #writeArp(link: AnsweringLink, reply: ReplyPlace): number {
    const { senderMac, senderAddress, targetAddress } = this.#arp
    const packet = this.#arpReply
    packet.destination = senderMac
    packet.source = link.mac
    packet.operation = ARP_REPLY
    packet.senderMac = link.mac
    packet.senderAddress = targetAddress
    packet.targetMac = senderMac
    packet.targetAddress = senderAddress
    const length = writeArp(reply.bytes, reply.at, packet)
    const rank = this.#rankOfReply(link)
    return rank ? writeArpRank(reply.bytes, reply.at, rank) : length
  }

  #readNdp(frame: Frame, link: AnsweringLink | undefined): OutcomeCode {
    const foreign = outcomeOfPacketType(frame)
    if (foreign !== OUTCOME.answered) return foreign
    if (link?.linkLocal === undefined) return OUTCOME['silent-interface']
    const packet = this.#ndp
    const unreadable = readNdp(frame, packet)
    if (unreadable !== OUTCOME.answered) return unreadable
    if (!isUnicastMac(packet.source)) return OUTCOME['bad-address']
    return this.#isOwn(packet.source, link) ? OUTCOME.own : OUTCOME.answered
  }

  #decideNdp(packet: NdpPacket, link: AnsweringLink): void {
    const answer = this.#answer
    if (packet.type === NEIGHBOR_ADVERTISEMENT) {
      // RFC 4862 §5.4.4: an advertisement from another machine for this node's address is a conflict.
      const claimant = packet.linkLayer === 0 ? packet.source : packet.linkLayer
      this.#noteClaim(this.#state.table.findV6(packet.target), claimant, link)
      answer.overrides = (packet.flags & OVERRIDE) !== 0
      answer.outcome = answer.claimed ? OUTCOME.claimed : OUTCOME['not-a-question']
      return
    }
    this.#noteClaim(this.#state.table.findV6(packet.from), packet.source, link)
    this.#findAsked(this.#state.table.findV6(packet.target), link)
  }

  #writeNdp(link: AnsweringLink, reply: ReplyPlace): number {
    const asked = this.#ndp
    const packet = this.#ndpReply
    // RFC 4861 §7.2.4: a solicitation from `::` is a duplicate address detection. Its sender has no address
    // yet, so the answer goes to all nodes, with S=0. O=1 replaces the hardware address of a dead owner.
    const isDuplicateDetection = isUnspecified(asked.from)
    packet.flags = isDuplicateDetection ? OVERRIDE : SOLICITED | OVERRIDE
    packet.destination = isDuplicateDetection ? ALL_NODES_MAC : asked.linkLayer || asked.source
    copyAddress(isDuplicateDetection ? ALL_NODES : asked.from, 0, packet.to, 0)
    packet.source = link.mac
    packet.type = NEIGHBOR_ADVERTISEMENT
    packet.linkLayer = link.mac
    // The source is the address itself, as when a kernel answers for its own address. The tool ndisc6 ignores
    // answers from an address of another scope.
    copyAddress(asked.target, 0, packet.from, 0)
    copyAddress(asked.target, 0, packet.target, 0)
    return writeNdp(reply.bytes, reply.at, packet, this.#rankOfReply(link))
  }

  #findAsked(entry: AddressEntry | undefined, link: AnsweringLink): void {
    const answer = this.#answer
    if (entry !== undefined && isAnnouncedOn(entry, link)) {
      if (this.#state.disputes.isSilent(entry, link)) answer.outcome = OUTCOME['silent-address']
      else answer.asked = entry
      return
    }
    if (answer.claimed) answer.outcome = OUTCOME.claimed
    else answer.outcome = entry ? OUTCOME['other-interface'] : OUTCOME['not-ours']
  }

  /**
   * Ignores claims on other interfaces: those may be other LANs, where another machine may own the address.
   */
  #noteClaim(entry: AddressEntry | undefined, claimant: Mac, link: AnsweringLink): void {
    if (entry === undefined || !isAnnouncedOn(entry, link) || this.#isOwn(claimant, link)) return
    this.#answer.claimed = entry
    this.#answer.claimant = claimant
  }

  #noteRank(hasRank: boolean, sender: Mac): void {
    const answer = this.#answer
    // Without a rank of its own this node takes part in no comparison.
    if (!hasRank || !(answer.claimed ?? answer.asked)?.rank) return
    answer.rank = this.#rank
    if (!answer.claimed) answer.claimant = sender
  }

  /** Only another speaker gets this node's rank. */
  #rankOfReply(link: AnsweringLink): Uint8Array | undefined {
    const { asked, rank } = this.#answer
    return rank && asked && this.#state.disputes.rankOf(asked, link)
  }

  /** The look-up in the set allocates a 16-byte number, which is all the garbage that a frame makes. */
  #isOwn(mac: Mac, link: AnsweringLink): boolean {
    return mac === link.mac || this.#state.ownMacs.has(mac)
  }
}

function outcomeOfPacketType({ packetType }: Frame): OutcomeCode {
  if (packetType <= PACKET_MULTICAST) return OUTCOME.answered
  return packetType === PACKET_OUTGOING ? OUTCOME.own : OUTCOME['other-host']
}
