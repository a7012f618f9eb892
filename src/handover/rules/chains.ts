// Pure. The chains of one IP family. The kernel asks, answers and remembers by itself, so connections survive while the speaker
// restarts. example.nft shows the result, and docs/design.md#the-hand-over follows a packet through it.

import { keysIn } from '../offer.ts'
import { IP_BYTES, MESSAGES, SELF_TEST_MARK, TCP_BYTES, TEST_CLIENTS } from '../packets.ts'
import type { ConntrackTimeouts } from '../paths.ts'
import { PORT_BIT, TUNNEL_DEVICE } from '../tunnel.ts'
import {
  type AskingWords,
  HASHED,
  type HandoverRules,
  IS_TCP,
  IS_UDP,
  ruleLines,
  type TableWords,
} from './words.ts'

type ChainWords = TableWords & AskingWords

/** The second time restores the port. */
const FLIP_PORT = 'tcp dport set tcp dport ^ 0x8000'
const RENEW_LEASE = 'update @running { meta protocol }'
/** On another processor, an answer may empty both sets between two look-ups. The third one notices that. */
const IS_OVERDUE = `${HASHED} @questions ${HASHED} != @holding ${HASHED} @questions`
const DNS_PORT = 53
/** The owner of a connection has so long to answer a question, or the node forgets it. */
const ANSWER_MS = 150

export const renderChains = (rules: HandoverRules, words: ChainWords): string =>
  [sortingChains, askingChains, sendingChains, receivingChains, answeringChains, tunnelChain]
    .map((chains) => chains(rules, words))
    .join('\n')

/** After conntrack, and before kube-proxy and the table mangle of iptables, in which firewalls drop stray packets. */
function sortingChains({ tunnel, timeouts }: HandoverRules, words: ChainWords): string {
  const { ip, ttl, flow, family, limit, as, isMessage, isTooBig, hashFlow, beforeAll } = words
  // A larger copy would make the kernel tell the client of a smaller MTU, although its flow has not moved.
  const fits = tunnel ? `meta length <= ${tunnel.mtu}` : ''
  const isStream = `udp dport != ${DNS_PORT} ct status assured ct expiration > ${udpMemory(timeouts)}`
  // Fragments in the tunnel are slow.
  const shrinkSegments = tunnel
    ? `tcp flags & (syn | ack) == syn | ack tcp option maxseg size set ${tunnel.fittingBytes - IP_BYTES[family] - TCP_BYTES}`
    : ''
  return `
  chain tracked {
    type filter hook prerouting priority -190; policy accept;
    ${ip} daddr != @pools accept
    ct state established ct direction original jump known
    ${isMessage} ether saddr @nodes goto from_node
    meta protocol != @running accept
    ct state related,untracked accept
    ct direction reply accept
    tcp flags & syn == 0 goto unknown_segment
    ${IS_UDP} ${ip} daddr @udp_pools ${hashFlow} meta mark set ${HASHED} map @owners jump to_owner
    ${IS_UDP} ${ip} daddr @udp_pools meta priority set none
    ${ttl} > ${MESSAGES.pass} ${isTooBig} ${limit} goto unknown_error
  }
  chain unknown_error {
    ${beforeAll}
    counter name "passed" ${as('pass')} jump to_all
    drop
  }
  chain known {
    # A closed entry owns nothing: the client may have used its port again, through another node.
    tcp flags & (syn | fin | rst) == 0 ${isClosed(timeouts)} ${flow} != @closing return
    ${ip} daddr != @udp_pools accept
    # A moved UDP flow looks new, so its node claims it in advance.
    ${isStream} ${fits} meta protocol @running ${flow} != @told ${limit} add @told { ${flow} } ${as('mine')} jump to_all
    accept
  }
  chain replies {
    type filter hook postrouting priority 200; policy accept;
    ${ip} saddr != @pools accept
    meta protocol != @running accept
    tcp flags & syn == 0 ct expiration <= ${timeouts.closedSeconds}s update @closing { ${ip} daddr . th dport . ${ip} saddr . th sport }
    ${shrinkSegments}
  }`
}

/**
 * nft cannot read the state of a TCP entry, but its time tells: conntrack has just given an open connection the timeout of
 * its state.
 */
function isClosed({ closedSeconds, openSeconds }: ConntrackTimeouts): string {
  const short = [...new Set(openSeconds)].filter((some) => some > 0 && some <= closedSeconds)
  const exceptions = short.map((some) => `ct expiration != ${some - 1}s900ms-${some}s`)
  return [`ct expiration <= ${closedSeconds}s`, ...exceptions].join(' ')
}

/** No node may remember a UDP flow for longer than its owner does. */
const udpMemory = ({ udpStreamSeconds }: ConntrackTimeouts): string =>
  `${Math.max(1, udpStreamSeconds - 1)}s`

/** The rules reset nothing. Without an answer they give up, and kube-proxy gets the packet as it would without them. */
function askingChains({ holdMs }: HandoverRules, words: ChainWords): string {
  const { flow, limit, as, isMessage, hash, hashFlow, hashQuestion, giveUp, toSpeaker } = words
  const check = `${IS_TCP} ${flow} != @checked add @checked { ${flow} timeout ${ANSWER_MS + 250}ms } update @tcp_owners { ${HASHED} timeout ${ANSWER_MS}ms : meta mark } goto ask_owner`
  const note = `${HASHED} != @questions add @holding { ${HASHED} timeout ${holdMs}ms } add @questions { ${HASHED} timeout ${holdMs + words.againSeconds * 1_000}ms }`
  return `
  chain unknown_segment {
    # A node that this one does not know yet may have sent it.
    ${isMessage} drop
    ${hashFlow} meta mark set ${HASHED} map @tcp_owners jump to_owner
    ${hashQuestion}
    # No node answers a damaged packet, so its question says nothing about a sound one.
    ct state invalid ${hash('meta priority')}
    ${IS_OVERDUE} ${giveUp}
    ${limit} goto ask_all
    # The client's next packet has a rate of its own, which a flood of random ports does not use up.
    ${flow} != @deferred add @deferred { ${flow} } counter name "limited" drop
    ${limit} goto ask_all
    counter name "limited" ${giveUp}
  }
  chain ask_all {
    ${words.beforeAll}
    counter name "held" ${as('ask')}
    ${note} ct state new,established ${toSpeaker}
    ${FLIP_PORT} jump to_all
    drop
  }
  chain to_owner {
    meta mark != @paths meta mark set 0 return
    counter name "passed"
    # Now and then the packet is a question. The node forgets the owner unless it answers.
    ${check}
    ${as('pass')} goto to_marked
  }
  chain ask_owner {
    ${as('ask')}
    # The limit spares the speaker. Beyond it, the client's next packet asks all nodes.
    ct state new,established limit rate 250/second burst 5000 packets ${hashQuestion} ${note} ${toSpeaker}
    ${FLIP_PORT} goto to_marked
  }`
}

/** The copies of `dup` are untracked, and pass the hook output. Only there can a rule change a copy and not its original. */
function sendingChains({ self, tunnel }: HandoverRules, words: ChainWords): string {
  const { ip, ttl, label, asked, devices } = words
  const [first, second] = keysIn(self.secret).signature
  const send = (hop: string, isTunnel: string, verdict: string) =>
    ruleLines([
      tunnel ? `${isTunnel} dup to ${hop} ${devices.tunnel} ${verdict}` : '',
      `dup to ${hop} ${devices.direct}`,
    ])
  return `
  chain to_marked {
    # The mark is the id of a path. Those of the tunnel are odd.
    ${send('meta mark map @hops', 'meta mark & 1 == 1', 'drop')}
    drop
  }
  chain to_sender {
    ${send('ether saddr map @hops_back', `iifname "${TUNNEL_DEVICE}"`, 'return')}
  }
  chain to_all {
    ${ruleLines(asked.map(({ hop, via }) => `dup to ${hop.text} ${devices[via]}`))}
  }
  chain send {
    type filter hook output priority -350; policy accept;
    ${ttl} > ${MESSAGES.pass} accept
    ${ip} daddr != @pools accept
    ct state invalid,new,established,related accept
    meta mark set 0 meta priority set none
    ${ttl} <= ${MESSAGES.mine} tcp window set ${first} ${label} set ${second}
    ${ttl} <= ${MESSAGES.mine} udp length set ${first} ${label} set ${second}
  }`
}

/**
 * Before conntrack, so that no forged packet changes its table. A question travels with another port, and a signed datagram
 * with a wrong length. So a node that has lost these rules gives neither to a Pod, which would reset the connection.
 */
function receivingChains({ self, timeouts }: HandoverRules, words: ChainWords): string {
  const { ip, ttl, label, family, isMessage, as, limit, hashFlow, hashQuestion } = words
  const isTest = `${ip} saddr ${TEST_CLIENTS[family].text}`
  const report = `meta mark set 0 ${as('tested')} ${words.toSpeaker} drop`
  const signatures = words.paths.flatMap(({ id, mac, keys: { signature } }) =>
    ['tcp window', 'udp length'].map(
      (field) =>
        `ether saddr ${mac} ${field} ${signature[0]} ${label} ${signature[1]} meta mark set ${id} return`,
    ),
  )
  const forget = (map: string, sender: '==' | '!=') =>
    `meta mark set ${HASHED} map ${map} meta mark . ether saddr ${sender} @senders delete ${map} { ${HASHED} : meta mark }`
  return `
  chain receive {
    type filter hook prerouting priority -350; policy accept;
    ${isMessage} ${ip} daddr @pools iif "lo" ct state untracked drop
    ${isMessage} ${ip} daddr @pools iif "lo" ct state invalid goto from_speaker
    ${isMessage} ${ip} daddr @pools ether saddr @nodes goto message
    iifname "${TUNNEL_DEVICE}" ether saddr ${keysIn(self.secret).tunnelMac} goto from_speaker
    iifname "${TUNNEL_DEVICE}" drop
  }
  chain from_speaker {
    ${isTest} meta mark ${SELF_TEST_MARK} ${RENEW_LEASE} ${report}
    ${isTest} goto to_marked
    # The speaker repeats a held packet, because its client may not. After an answer, neither set has it.
    ${hashQuestion} ${HASHED} @holding ${limit} goto ask_all
    ${IS_OVERDUE} ${ttl} set 64 accept
    drop
  }
  chain message {
    ${ttl} ${MESSAGES.pass} accept
    ${ttl} ${MESSAGES.ask} ${FLIP_PORT} accept
    jump verify
    ${ttl} ${MESSAGES.mine} goto remember
    ${ttl} ${MESSAGES.gone} ${hashFlow} ${forget('@owners', '==')}
    ${ttl} ${MESSAGES.test} meta mark set 0 ${RENEW_LEASE} notrack accept
    ${ttl} ${MESSAGES.tested} ${report}
    drop
  }
  chain verify {
    # Checks the signature, and marks the message with the id of its path.
    ${ruleLines(signatures)}
    drop
  }
  chain remember {
    ${IS_TCP} ${hashQuestion} delete @questions { ${HASHED} } delete @holding { ${HASHED} }
    ${hashFlow}
    # An update keeps the value of an entry, so that of another owner goes first.
    ${forget('@tcp_owners', '!=')} jump verify
    ${forget('@owners', '!=')} jump verify
    ${IS_TCP} update @tcp_owners { ${HASHED} : meta mark } drop
    ${IS_UDP} update @owners { ${HASHED} timeout ${udpMemory(timeouts)} : meta mark } drop
    counter name "forgotten" drop
  }`
}

/**
 * A node accepts from another one only packets of flows that it has let in itself. It says `mine` after its routing and its
 * firewall, so a packet that they drop gets no answer. By then kube-proxy has translated the packet.
 */
function answeringChains({ testAddresses }: HandoverRules, words: ChainWords): string {
  const { ip, ttl, family, isIcmp, limit, as } = words
  const isAsked = `${IS_TCP} ether saddr @nodes ct direction original ct original ${ip} daddr @pools`
  const isTest = `${ip} saddr ${TEST_CLIENTS[family].text} ct state untracked`
  const pool = testAddresses.find((some) => some.family === family) ?? TEST_CLIENTS[family]
  // A test must pass the reverse path filter. IPv6 has it in the firewall. IPv4 has it in the routing, so there the test borrows
  // a destination that has a route for sure.
  const test = {
    4: {
      hook: 'forward priority -350',
      before: 'ip daddr set ether saddr map @hops_back',
      after: `ip daddr set ${pool.text}`,
    },
    6: { hook: 'prerouting priority 1000', before: '', after: '' },
  }[family]
  return `
  chain from_node {
    ct state related ${isIcmp} accept
    ${isTest} ${ttl} ${MESSAGES.test} ${test.before} accept
    ${IS_UDP} ${limit} ${as('gone')} jump to_sender
    drop
  }
  chain forwarded {
    type filter hook forward priority 1000; policy accept;
    ${ttl} ${MESSAGES.ask - 1} ${isAsked} goto claim
  }
  chain delivered {
    type filter hook input priority 90; policy accept;
    ${ttl} ${MESSAGES.ask} ${isAsked} goto claim
  }
  chain claim {
    # Forwarding or dup lowers the hop limit by one. That turns "ask" into "mine", and below "test" into "tested".
    ct status dnat ${ip} daddr set ct original ${ip} daddr tcp dport set ct original proto-dst
    jump to_sender
    ct status dnat ${ip} daddr set ct reply ${ip} saddr tcp dport set ct reply proto-src
  }
  chain test_passed {
    type filter hook ${test.hook}; policy accept;
    ${isTest} ${ttl} <= ${MESSAGES.test} ${test.after} jump to_sender
    ${isTest} ${ttl} <= ${MESSAGES.test} drop
  }`
}

/**
 * The tunnel's packets go to the port of the gossip, which firewalls already let through. No message of the gossip starts
 * with the flags of VXLAN.
 */
function tunnelChain({ tunnel, port, self }: HandoverRules, { ip, family }: ChainWords): string {
  if (family !== self.address.family) return ''
  const isVxlan = `udp dport ${port} @th,64,32 0x08000000`
  const senders = tunnel?.ends.map(({ address }) => address.text).join(', ')
  return `
  chain tunnel_port {
    type filter hook input priority 2000000000; policy accept;
    ${tunnel ? `udp dport ${tunnel.ownPort} drop` : ''}
    ${senders ? `${isVxlan} ${ip} saddr { ${senders} } @th,0,32 set @th,0,32 ^ ${PORT_BIT * 0x1_0001} accept` : ''}
    ${ip} daddr ${self.address.text} ${isVxlan} drop
  }`
}
