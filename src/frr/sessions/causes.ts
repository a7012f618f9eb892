// Pure. The likely cause of a session that does not work, and its remedy. Log, events, status objects, commands and pages
// all print these sentences. FRR's last reset may be hours old, so it counts only while the router still takes the connection.
import { isLoopback, parseAddress } from '../../net/address.ts'
import type { KnockAnswer } from '../../net/knock.ts'
import { DEFAULT_VRF, isOnLink, type Machine, partInVrf } from '../../net/machine.ts'
import { isLinkLocal } from '../../net/prefix.ts'
import { BAD_PEER_AS, type BgpNotification, type SessionAttempt } from './attempts.ts'
import { findLack, vrfText } from './lacks.ts'
import type { PeerSession, SessionCause } from './sessions.ts'

export interface CauseEvidence {
  readonly session: Pick<PeerSession, 'port' | 'bfd' | 'filledFor'> & { readonly dropped?: number }
  readonly attempt: SessionAttempt
  readonly machine: Machine
  /** Absent if nobody has knocked at the router's port. */
  readonly knock?: KnockAnswer | undefined
  /** The settings of the peer have changed, and the session has not been up since. */
  readonly isEdited?: boolean
  /** One end rejected an attempt before that change. */
  readonly wasRejected?: boolean
}

/** BFD comes up after BGP, and FRR needs seconds for thousands of prefixes. */
export const UP_SETTLES_MS = 10_000

const cause = (reason: string, text: string, remedy: string): SessionCause => ({
  reason,
  text,
  remedy,
})

/** The causes that the node shows by itself, so that the router needs no knock. */
export function decideCauseOnNode(
  attempt: SessionAttempt,
  machine: Machine,
): SessionCause | undefined {
  const lack = findLack(attempt, machine)
  if (lack) {
    const remedy =
      'correct vrf, interface or sourceAddress of the peer, set up the node, or leave the node out with nodeSelectors'
    return cause('NodeLacksDevice', lack, remedy)
  }
  if (attempt.state === 'Idle (Admin)') {
    return cause(
      'ShutDownHere',
      'the session is shut down on this node',
      'remove the line "shutdown" from bgpextras or rawConfig',
    )
  }
  if (isLoopback(attempt.peer)) {
    return cause(
      'LoopbackPeer',
      'FRR opens no session with a loopback address',
      "set peerAddress to the node's own address",
    )
  }
  if (attempt.isEndedForIpv6) {
    return cause(
      'NoIPv6',
      'the interface of the session has no IPv6 address',
      'enable IPv6 on that interface',
    )
  }
  return undefined
}

/** For a session that is down. Undefined when the evidence shows nothing. */
export function decideCause(evidence: CauseEvidence): SessionCause | undefined {
  const { attempt, machine, knock } = evidence
  const own = decideCauseOnNode(attempt, machine)
  if (own) return own
  // FRR 8.4 learns the link of such an address only from a connection of the router, and nodes do not listen.
  const isReached = evidence.session.filledFor?.link && (knock === 'open' || knock === 'closed')
  if (isReached && attempt.lastReset.startsWith('Waiting for NHT')) {
    return cause(
      'LinkLocalPeer',
      'FRR 8 opens no session with a link-local address',
      'use FRR 10, or an unnumbered peer with interface',
    )
  }
  if (!attempt.hasConnected && knock !== 'closed') return whyNoConnection(evidence)
  const rejection = whyRejected(attempt)
  if (rejection || attempt.state.startsWith('Open')) return rejection
  return evidence.wasRejected ? PAUSES : CLOSES
}

export const OTHER_PROGRAM = cause(
  'OtherProgram',
  'another program on this node has a session with the router from the same address, and a router accepts only one',
  'give the peer another router or sourceAddress, or remove the session from that program, probably the CNI plugin',
)

const PAUSES = cause(
  'RouterPauses',
  'the router closes the connection: it probably pauses after the attempts before the correction',
  'wait up to five minutes, or clear the session on the router',
)

const CLOSES = cause(
  'RouterCloses',
  'the router accepts the TCP connection and closes it',
  "on the router, add this node's address as a neighbor or enable its session; a router that pauses after an error comes back within minutes",
)

const READ_FRR_LOG = 'read the log of the container frr on the node'
const READ_LOG = 'read the log of the router'

function whyRejected(attempt: SessionAttempt): SessionCause | undefined {
  const { notification, localAs } = attempt
  if (!notification) return undefined
  if (notification.isSent) return whyNodeRejects(notification, attempt)
  const { code, reason, message } = notification
  switch (code) {
    case BAD_PEER_AS:
      return cause(
        'WrongMyASN',
        `the router expects another AS number than ${localAs} from this node`,
        'correct myASN or localASN of the peer, or the neighbor on the router',
      )
    case '0203':
      return cause(
        'SameRouterID',
        "the router rejects this node's router ID",
        'set routerID to an address that no other neighbor of the router has',
      )
    case '0206':
      return cause(
        'HoldTimeRejected',
        'the router demands a longer hold time',
        'raise holdTime of the peer, or lower the minimum on the router',
      )
    case '0601':
      return cause(
        'PrefixLimit',
        'this node sends more prefixes than the router allows',
        'raise the prefix limit on the router, then clear the session there',
      )
    case '0602':
      return cause(
        'ShutDownOnRouter',
        `the session is shut down on the router${message ? `: "${message}"` : ''}`,
        'enable it on the router',
      )
    default:
      // A router sends the other kinds of Cease once, when something changes. They say nothing about the next attempt.
      return /^0[1237]/.test(code)
        ? cause('RouterRejects', `the router rejects the session: ${reason}`, READ_LOG)
        : undefined
  }
}

function whyNodeRejects(
  { code, reason, routerAs }: BgpNotification,
  { remoteAs }: SessionAttempt,
): SessionCause | undefined {
  if (code === BAD_PEER_AS) {
    if (routerAs === remoteAs) return PAUSES
    const has = routerAs === undefined ? 'another AS number' : `AS ${routerAs}`
    const remedy = routerAs === undefined ? 'correct peerASN' : `set peerASN: ${routerAs}`
    const expected = remoteAs === 0 ? 'another one' : `AS ${remoteAs}`
    return cause(
      'WrongPeerASN',
      `the router has ${has}, but the peer expects ${expected}`,
      `${remedy}, or correct peerAddress`,
    )
  }
  if (code === '0501') {
    return cause(
      'RouterRejects',
      'the router rejects the session before its OPEN message',
      `${READ_LOG}; compare AS numbers and the hold time`,
    )
  }
  if (code === '0400') {
    return cause(
      'HoldTimeExpired',
      'the router sent nothing for a whole hold time',
      'set the keepalive time of the router to a third of holdTime, and check the link for lost packets',
    )
  }
  return /^0[123]/.test(code)
    ? cause(
        'NodeRejects',
        `this node rejects a message of the router: ${reason}`,
        'compare the settings of both ends',
      )
    : undefined
}

/** The session was up with its present settings, so they are not the cause. */
const hasWorked = ({ session: { dropped = 0 }, isEdited }: CauseEvidence): boolean =>
  dropped > 0 && !isEdited

/** The kernel notices a missing machine only in a network of the node. */
function isNear({ attempt: { peer, vrf }, machine }: CauseEvidence): boolean {
  const address = parseAddress(peer)
  return !address || isOnLink(address, partInVrf(machine, vrf))
}

const CHECK_LINK =
  'check the link of this node to the router, and its routes: the session has worked before'
const CHECK_ROUTER = 'check the router and its link'

function whyNoConnection(evidence: CauseEvidence): SessionCause | undefined {
  const { session, attempt, knock } = evidence
  const { peer, state, hasPassword } = attempt
  const port = `TCP port ${session.port}`
  if (knock === 'noRoute') {
    return cause(
      'NoRoute',
      `this node has no route to ${peer}`,
      hasWorked(evidence)
        ? CHECK_LINK
        : 'check the links of this node, correct peerAddress, or add a route; a router behind another one also needs ebgpMultiHop',
    )
  }
  if (knock === 'rejected')
    return cause(
      'PortFiltered',
      `a firewall rejects ${port}`,
      `open ${port} in the firewall of the router`,
    )
  const noRoute = attempt.lacksRoute && knock !== 'refused' && whyNoRoute(evidence)
  if (noRoute) return noRoute
  if (knock === 'noMachine') {
    // A firewall that rejects the port looks the same from another subnet.
    const firewall = isNear(evidence) ? '' : `; otherwise open ${port} in the firewall`
    const remedy = hasWorked(evidence)
      ? CHECK_ROUTER
      : 'correct peerAddress, or check the router and its link'
    return cause('NoMachine', `no machine answers at ${peer}`, remedy + firewall)
  }
  if (knock === 'refused') {
    return cause(
      'PortClosed',
      `no program listens on ${port} of the router`,
      'start BGP on the router, or correct peerAddress or peerPort',
    )
  }
  if (knock === 'open') {
    return hasPassword
      ? cause(
          'Password',
          'the router has no password for this node, but the peer has one',
          'set the password on the router, or remove it from the peer',
        )
      : undefined
  }
  // A router with a password ignores every knock, so only FRR's own attempt shows that it is silent.
  const isUnanswered = hasPassword ? state === 'Connect' : state !== 'Idle' || knock === 'silent'
  return isUnanswered ? whySilent(evidence, port) : undefined
}

function whyNoRoute(evidence: CauseEvidence): SessionCause | undefined {
  const { attempt, machine } = evidence
  const { peer, vrf, isSingleHop } = attempt
  const address = parseAddress(peer)
  if (!address) return undefined
  if (!isOnLink(address, partInVrf(machine, vrf))) {
    // FRR needs a moment to find the route of a new neighbor.
    if (!isSingleHop && (evidence.knock === 'open' || evidence.knock === 'closed')) return undefined
    const isAboutVrfs = vrf !== DEFAULT_VRF || isOnLink(address, machine)
    const near = isAboutVrfs
      ? 'check the link, or correct peerAddress or vrf'
      : 'correct peerAddress'
    const far = isSingleHop ? 'set ebgpMultiHop' : 'add a route to it'
    return cause(
      'NoRoute',
      `${peer} is in no network of ${isAboutVrfs ? vrfText(vrf) : 'this node'}`,
      hasWorked(evidence) ? CHECK_LINK : `${near}; for a router behind another one, ${far}`,
    )
  }
  // zebra 10.7.1 sometimes never activates the network of an interface that joins a VRF with its
  // addresses. Neither a route-map nor a restart of the link helps then, so the speaker cannot.
  const isInKnownVrf = vrf !== DEFAULT_VRF && machine.vrfOf(vrf) === vrf
  if (!isInKnownVrf || isLinkLocal(address)) return undefined
  return cause(
    'FRRLacksRoute',
    `FRR has no route to ${peer}, although VRF ${vrf} has an address in its network`,
    "if the kernel has the route to that network, delete the speaker's Pod to restart FRR; otherwise add the route",
  )
}

/** A wrong password and a firewall look the same from here, so the way in which the session ended decides the order. */
function whySilent(evidence: CauseEvidence, port: string): SessionCause {
  const { session, attempt, knock, isEdited } = evidence
  const isAlive = session.bfd?.status === 'up'
  const hasFallenSilent = !isEdited && /Hold Timer Expired|BFD/i.test(attempt.lastReset)
  const password = attempt.hasPassword
    ? 'compare the passwords of peer and router'
    : 'give the peer the password of the router'
  const firewall = `open ${port} in the firewall`
  if (isAlive && hasFallenSilent && attempt.lastReset.includes('Hold')) {
    return cause(
      'PortFiltered',
      `the router answers BFD, but not on ${port}: probably a firewall drops the packets`,
      `${firewall}; otherwise ${password}`,
    )
  }
  // The kernel would have reported a missing machine, unless it still remembers one that has just died.
  const isThere = knock === 'silent' && isNear(evidence) && !hasFallenSilent && !hasWorked(evidence)
  if (isAlive || isThere) {
    const likely = attempt.hasPassword ? 'the passwords differ' : 'it expects a password'
    return cause(
      'Password',
      `the router ignores ${port}: probably ${likely}`,
      `${password}; otherwise ${firewall}`,
    )
  }
  return cause(
    'NoAnswer',
    `the router does not answer on ${port}: it is off or unreachable, or drops the packets`,
    `${CHECK_ROUTER}${hasWorked(evidence) ? '' : ', and peerAddress'}; otherwise ${firewall}, or ${password}`,
  )
}

/** Stands for a cause while the speaker has found none. */
export function unknownCause(state: string, lastReset?: string): SessionCause {
  if (state === 'Unknown') {
    return cause('FRRSilent', 'FRR does not report the session', READ_FRR_LOG)
  }
  const earlier = lastReset ? `; earlier, FRR said "${lastReset}"` : ''
  return cause(
    'NotKnownYet',
    `no cause is known yet${earlier}`,
    `ask again in ten seconds, then ${READ_LOG}`,
  )
}

/** For a session that is up. Both faults also last for a moment after each start or change. */
export function decideFlaw({
  bfd,
  sent,
  wanted = sent,
}: Pick<PeerSession, 'bfd' | 'sent'> & Partial<Pick<PeerSession, 'wanted'>>):
  | SessionCause
  | undefined {
  if (sent[4] < wanted[4] || sent[6] < wanted[6]) {
    return cause(
      'PrefixesMissing',
      'FRR does not send all prefixes to the router',
      'enable their IP family on the router, and check the route-maps in bgpextras and rawConfig',
    )
  }
  if (!bfd || bfd.status === 'up') return undefined
  if (bfd.status === 'unknown')
    return cause('FRRSilent', 'FRR does not report its BFD session', READ_FRR_LOG)
  const firewall = 'open UDP port 3784 (4784 over several hops)'
  return bfd.status === 'init'
    ? cause(
        'BFDOneSided',
        "BGP is up, but the router does not get this node's BFD packets",
        firewall,
      )
    : cause(
        'BFDOneSided',
        'BGP is up, but no BFD packet arrives',
        `enable BFD for this node on the router, or ${firewall}`,
      )
}
