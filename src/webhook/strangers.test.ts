import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  basicAuth,
  bfdProfile,
  bgpAd,
  community,
  configObjects,
  NAMESPACE,
  node,
  peer,
  pool,
  raw,
} from '../../test/support/objects/build.ts'
import type { KindName } from '../api/kinds.ts'
import { reviewWrite } from './review.ts'
import { KnownSenders, withoutStoredNames } from './strangers.ts'

const PEER = { myASN: 64500, peerASN: 64501, peerAddress: '10.0.0.9' }
const IN_RACK = { nodeSelectors: [{ matchLabels: { rack: 'a' } }] }
const objects = configObjects([
  node('payroll-node', { rack: 'a', host: 'payroll-node' }),
  node('payroll-spare'),
  pool('payroll-pool', ['192.0.2.0/24']),
  pool('pool', ['198.51.100.0/24']),
  peer('payroll-peer', { ...PEER, ...IN_RACK }),
  bgpAd('payroll-ad', { localPref: 100 }),
  bfdProfile('payroll-bfd'),
  community('payroll-communities', { 'payroll-alias': '64500:1' }),
  basicAuth('payroll-secret', 'password'),
])

/** The answers to the API server and to a stranger. */
function answersTo(kind: KindName, spec: object, name = 'new') {
  const object = raw(kind, name, { spec }, { namespace: NAMESPACE })
  const [group, version] = object.apiVersion.split('/')
  const asked = { uid: '1', kind: { group, version, kind }, namespace: NAMESPACE, object }
  const request = { ...asked, operation: 'CREATE' }
  const body = { apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', request }
  const review = reviewWrite(body, { objects })
  assert.ok('response' in review)
  const hidden = withoutStoredNames(review, { request: JSON.stringify(body), objects })
  return { whole: review.response, hidden: hidden.response }
}

const OTHER = { ...PEER, peerAddress: '10.0.0.8' }
const FORGED: [KindName, object, string][] = [
  ['IPAddressPool', { addresses: ['0.0.0.0/0'] }, 'payroll-pool'],
  ['BGPPeer', PEER, 'payroll-peer'],
  ['BGPPeer', PEER, 'payroll-node'],
  ['BGPPeer', { ...OTHER, bfdProfile: 'payrol-bfd' }, 'payroll-bfd'],
  ['BGPPeer', { ...OTHER, passwordSecret: { name: 'payrol-secret' } }, 'payroll-secret'],
  ['BGPAdvertisement', { localPref: 200 }, 'payroll-ad'],
  ['BGPAdvertisement', { localPref: 100, communities: ['payrol-alias'] }, 'payroll-alias'],
  ['L2Advertisement', { ipAddressPools: ['payrol-pool'] }, 'payroll-pool'],
  [
    'L2Advertisement',
    { nodeSelectors: [{ matchLabels: { host: 'payrol-node' } }] },
    'payroll-node',
  ],
]
for (const [kind, spec, name] of FORGED) {
  test(`a forged ${kind} does not reveal ${name}`, () => {
    const { whole, hidden } = answersTo(kind, spec)
    assert.match(JSON.stringify(whole), new RegExp(name))
    assert.doesNotMatch(JSON.stringify(hidden), /payroll/)
    assert.equal(hidden.allowed, whole.allowed)
    assert.match(hidden.warnings!.at(-1)!, /ferrule apply --dry-run/)
  })
}

test('the sentence keeps its words, the ranges and the names that the sender wrote', () => {
  const { hidden } = answersTo('IPAddressPool', { addresses: ['198.51.100.0/25'] })
  assert.match(
    hidden.status!.message,
    /in pool "new" overlaps .* "198.51.100.0\/24" of pool "\*{3}"/,
  )
})

test('an answer without stored names stays as it is', () => {
  const { whole, hidden } = answersTo('IPAddressPool', { addresses: ['10.0.0.9-10.0.0.1'] })
  assert.deepEqual(hidden, whole)
})

test('a warning that is cut within a name does not reveal its start', () => {
  const { whole } = answersTo('IPAddressPool', { addresses: ['10.0.0.0/24'] })
  const response = { ...whole, warnings: ['did you mean "payroll-po…', 'did you mean "payroll-…'] }
  const review = { apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', response } as const
  const hidden = withoutStoredNames(review, { request: '', objects })
  assert.doesNotMatch(JSON.stringify(hidden), /payroll/)
})

test('a sender is known from the moment at which an object with its UID is stored', () => {
  const withUid = (uid: string) => {
    const [first] = objects.IPAddressPool!
    return { ...objects, IPAddressPool: [{ ...first!, metadata: { ...first!.metadata, uid } }] }
  }
  const senders = new KnownSenders()
  senders.note('10.0.0.1', 'created')
  senders.note('10.0.0.1', 'rejected')
  senders.note('10.244.0.7', 'guessed')
  senders.note('10.244.0.7', undefined)
  assert.equal(senders.has('10.0.0.1', objects), false)
  assert.equal(senders.has('10.244.0.7', withUid('created')), false)
  assert.equal(senders.has('10.0.0.1', withUid('created')), true)
  assert.equal(senders.has('10.0.0.1', objects), true, 'also after the deletion')
})
