import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  build,
  configObjects,
  type Given,
  NAMESPACE,
  peer,
} from '../../test/support/objects/build.ts'
import { address } from '../net/address.ts'
import { withForce } from './acceptance.ts'
import { type Accepted, resolveConfig } from './resolve.ts'
import { acceptedBefore, parseStored, storedObjectsOf } from './stored-objects.ts'

type Fields = Record<string, unknown>
type Texts = Record<string, string>

const n1 = (labels: Texts = {}, annotations: Texts = {}) =>
  build('Node', 'n1', {}, { labels, annotations })
const tor = (fromNode: Fields, spec: Fields = {}, created = 1) =>
  peer('tor', { fromNode, ...spec }, { created })

const ASN = { myASN: { label: 'asn' } }
const GATEWAY = { peerAddress: { defaultGateway: { family: 'IPv4' } } }
const NO_ADDRESS = { peerAddress: undefined }

/** The speaker of n1. A gateway is `ADDRESS INTERFACE`. */
class Speaker {
  #accepted: Accepted | undefined
  #given: readonly Given[] = []

  /** Returns each session as `NAME MY-AS ADDRESS PEER-AS`, and each problem as `NAME PATH CODE: MESSAGE`. */
  sees(given: readonly Given[], ...gateways: string[]) {
    const hops = gateways
      .map((text) => text.split(' '))
      .map(([at, link]) => ({ address: address(at!), interface: link! }))
    const gatewaysOf = (query: { interface?: string | undefined }) =>
      hops.filter((hop) => hop.interface === (query.interface ?? hop.interface))
    const objects = { ...configObjects(given), ownNode: { name: 'n1', gatewaysOf } }
    const { config, problems, accepted } = resolveConfig(objects, this.#accepted)
    this.#accepted = accepted
    this.#given = given
    const peers = config.peers.filter(({ fromNode }) => !fromNode)
    return {
      peers,
      sessions: peers.map(
        ({ name, myASN, peerAddress, interface: link, dynamicASN, peerASN, filledFor }) => {
          const far = [peerAddress?.text ?? link, filledFor?.link].filter(Boolean).join('%')
          return `${name} ${myASN} ${far} ${dynamicASN ?? peerASN}`
        },
      ),
      problems: withForce(problems, accepted.objects, objects)
        .map(({ name, path, code, message }) => `${name} ${path} ${code}: ${message}`)
        .join('\n'),
    }
  }

  restart(): void {
    const stored = JSON.parse(JSON.stringify(storedObjectsOf(this.#accepted!, NAMESPACE)))
    this.#accepted = acceptedBefore(parseStored(stored, NAMESPACE), configObjects(this.#given))
  }
}

test('the value of the node wins, and the ordinary field or its alternative is the fallback', () => {
  const fromNode = { ...ASN, peerASN: { label: 'far' }, peerAddress: { annotation: 'at' } }
  const object = tor(fromNode, { dynamicASN: 'external', interface: 'eth0' })
  const speaker = new Speaker()
  const own = n1({ asn: '4294967295', far: '7' }, { at: '2001:DB8::1' })
  assert.partialDeepStrictEqual(speaker.sees([object, own]), {
    sessions: ['tor 4294967295 2001:db8::1 7'],
    problems: '',
  })
  assert.partialDeepStrictEqual(speaker.sees([object, n1()]), {
    sessions: ['tor 64500 eth0 external'],
    problems: '',
  })
})

test('without value and fallback the node has no session, also after it had one', () => {
  const object = tor({ peerAddress: { label: 'constructor' } }, NO_ADDRESS)
  const speaker = new Speaker()
  assert.equal(speaker.sees([object, n1({ constructor: '10.0.0.9' })]).sessions.length, 1)
  const { sessions, problems } = speaker.sees([object, n1()])
  assert.deepEqual(sessions, [])
  assert.equal(
    problems,
    'tor spec.fromNode.peerAddress node-value-missing: node n1 has no label constructor; spec.peerAddress is not set, so the node has no session with this peer',
  )
})

test('a node that the peer does not select needs no value', () => {
  const object = tor(GATEWAY, { ...NO_ADDRESS, nodeSelectors: [{ matchLabels: { rack: '1' } }] })
  assert.equal(new Speaker().sees([object, n1()]).problems, '')
})

for (const [field, good, wrong, reason] of [
  [
    'myASN',
    '64601',
    ['', '0', '064601', '1.10', '1e3', ' 1', '4294967296'],
    'is not an AS number from 1 to 4294967295',
  ],
  ['peerASN', '64601', ['external'], 'is not an AS number from 1 to 4294967295'],
  ['peerAddress', '10.0.0.9', ['', 'tor', '10.0.0.9/24', '10.0.0.9\nexit'], 'is not an IP address'],
  ['peerAddress', '10.0.0.9', ['0.0.0.0', '224.0.0.5'], 'is not the address of one machine'],
  [
    'peerAddress',
    '10.0.0.9',
    ['fe80::1'],
    'is link-local and names no link (use defaultGateway or interface)',
  ],
  ['sourceAddress', '10.0.0.9', ['eth0'], 'is not an IP address'],
  ['routerID', '10.0.0.9', ['7', '2001:db8::1'], 'is not an IPv4 address'],
] as const) {
  test(`a ${field} that ${reason} leaves the last value, also after a restart`, () => {
    for (const text of wrong) {
      const seen = (speaker: Speaker, value: string) =>
        speaker.sees([tor({ [field]: { annotation: 'a' } }), n1({}, { a: value })])
      const speaker = new Speaker()
      const { peers } = seen(speaker, good)
      const problems = `tor spec.fromNode.${field} node-value-invalid: the annotation a of node n1 is ${JSON.stringify(text)}, which ${reason}; the node keeps ${good}`
      assert.partialDeepStrictEqual(seen(speaker, text), { peers, problems })
      speaker.restart()
      assert.partialDeepStrictEqual(seen(speaker, text), { peers, problems })
      assert.deepEqual(
        seen(new Speaker(), text).sessions,
        [],
        'the fallback does not hide a mistake',
      )
    }
  })
}

test('an edit of the peer reaches a node whose label has a mistake', () => {
  const speaker = new Speaker()
  speaker.sees([peer('tor', { myASN: 64601 }), n1()])
  const { sessions } = speaker.sees([tor(ASN, { peerASN: 9 }), n1({ asn: 'x' })])
  assert.deepEqual(sessions, ['tor 64601 10.0.0.1 9'])
})

test('the values stay while the Node does not exist', () => {
  const speaker = new Speaker()
  speaker.sees([tor(ASN), n1({ asn: '64601' })])
  const { sessions, problems } = speaker.sees([tor(ASN)])
  assert.deepEqual(sessions, ['tor 64601 10.0.0.1 64501'])
  assert.match(problems, /there is no Node n1 with the label asn; the node keeps 64601$/)
})

test('values that break a rule of the peer leave the last version', () => {
  const object = tor({ peerAddress: { annotation: 'at' } }, { sourceAddress: '10.0.0.2' })
  const speaker = new Speaker()
  const before = speaker.sees([object, n1({}, { at: '10.0.0.9' })])
  const { sessions, problems } = speaker.sees([object, n1({}, { at: '2001:db8::1' })])
  assert.deepEqual(sessions, before.sessions)
  assert.match(
    problems,
    /^tor spec.sourceAddress node-value-invalid: with the values of node n1: .* different IP families; the node keeps/,
  )
})

test('a peer whose field an old CRD has pruned stays as it was', () => {
  const speaker = new Speaker()
  const { sessions } = speaker.sees([tor(GATEWAY, NO_ADDRESS)], '10.0.0.9 eth0')
  const pruned = {
    kind: 'BGPPeer',
    namespace: NAMESPACE,
    name: 'tor',
    path: 'spec.peerAddress',
    code: 'missing-address',
    message: '',
  }
  speaker.restart()
  assert.deepEqual(speaker.sees([pruned]).sessions, sessions)
})

test('of two peers with different AS numbers on this node the older one wins', () => {
  const other = (created: number) => peer('other', { peerAddress: '10.0.0.2' }, { created })
  const seen = (created: number) =>
    new Speaker().sees([tor(ASN), other(created), n1({ asn: '64601' })])
  assert.deepEqual(seen(0).sessions, ['other 64500 10.0.0.2 64501'])
  assert.match(seen(0).problems, /^tor spec.myASN asn-conflict: .* on node n1; .*another one$/)
  assert.deepEqual(seen(2).sessions, ['tor 64601 10.0.0.1 64501'])
})

test('a new value that conflicts with another peer takes no session away', () => {
  const objects = [
    tor(ASN),
    peer('other', { myASN: 64601, peerAddress: '10.0.0.2' }, { created: 2 }),
  ]
  const speaker = new Speaker()
  const before = speaker.sees([...objects, n1({ asn: '64601' })])
  const { sessions, problems } = speaker.sees([...objects, n1({ asn: '64602' })])
  assert.deepEqual([sessions.length, sessions], [2, before.sessions])
  assert.match(problems, /^tor spec.myASN asn-conflict: .*stays in force$/)
})

test('two peers follow one label together', () => {
  const objects = [tor(ASN), peer('other', { fromNode: ASN, peerAddress: '10.0.0.2' })]
  const speaker = new Speaker()
  speaker.sees([...objects, n1({ asn: '64601' })])
  const { sessions } = speaker.sees([...objects, n1({ asn: '64602' })])
  assert.deepEqual(sessions, ['other 64602 10.0.0.2 64501', 'tor 64602 10.0.0.1 64501'])
})

test('the values of this node conflict with no peer of another node', () => {
  const elsewhere = peer('other', { nodeSelectors: [{ matchLabels: { rack: '2' } }] })
  const n2 = build('Node', 'n2', {}, { labels: { rack: '2' } })
  assert.equal(new Speaker().sees([tor(ASN), elsewhere, n1({ asn: '64601' }), n2]).problems, '')
})

test('the controller and the webhook find no conflict between peers whose values they do not know', () => {
  const second = peer('second', { fromNode: GATEWAY, myASN: 1, ...NO_ADDRESS })
  const { config, problems } = resolveConfig(
    configObjects([tor(GATEWAY, NO_ADDRESS), second, n1()]),
  )
  assert.deepEqual([config.peers.length, problems], [2, []])
})

test('an empty fromNode is an ordinary peer', () => {
  const { problems } = resolveConfig(configObjects([tor({}), peer('twin')]))
  assert.deepEqual(
    problems.map(({ code }) => code),
    ['duplicate'],
  )
})

test('a gateway outlasts its route and a restart, but not another question', () => {
  const speaker = new Speaker()
  assert.deepEqual(speaker.sees([tor(GATEWAY)]).sessions, ['tor 64500 10.0.0.1 64501'])
  const fallback = { peerAddress: '10.0.0.2' }
  assert.deepEqual(speaker.sees([tor(GATEWAY, fallback)]).sessions, ['tor 64500 10.0.0.2 64501'])
  speaker.sees([tor(GATEWAY)], 'fe80::1 eth0')
  speaker.restart()
  assert.partialDeepStrictEqual(speaker.sees([tor(GATEWAY, { peerASN: 9 })]), {
    sessions: ['tor 64500 fe80::1%eth0 9'],
    problems: '',
  })
  const { sessions, problems } = speaker.sees([tor(GATEWAY, { ...NO_ADDRESS, vrf: 'red' })])
  assert.deepEqual(sessions, [])
  assert.match(problems, /node-value-missing: node n1 has no IPv4 default gateway in VRF red;/)
})

test('several next hops ask for an interface, and leave the last gateway', () => {
  const speaker = new Speaker()
  const before = speaker.sees([tor(GATEWAY)], '10.0.0.9 eth0')
  const { sessions, problems } = speaker.sees([tor(GATEWAY)], '10.0.0.9 eth0', '10.0.1.9 eth1')
  assert.deepEqual(sessions, before.sessions)
  assert.match(
    problems,
    /gateway: 10.0.0.9 on eth0, 10.0.1.9 on eth1; set defaultGateway.interface, .*keeps 10.0.0.9$/,
  )
})

test('two uplinks with one link-local gateway collide, also in a folder without Nodes', () => {
  const uplinks = ['eth0', 'eth1'].map((link) =>
    peer(link, {
      fromNode: { peerAddress: { defaultGateway: { family: 'IPv6', interface: link } } },
    }),
  )
  const { sessions, problems } = new Speaker().sees(uplinks, 'fe80::1 eth0', 'fe80::1 eth1')
  assert.deepEqual(sessions, ['eth0 64500 fe80::1%eth0 64501'])
  assert.match(problems, /^eth1 spec.peerAddress duplicate: .*use unnumbered peers/)
})
