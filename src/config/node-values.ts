// Pure. Fills the values of one node into the BGPPeers with `spec.fromNode`. This comes before the admission, so each result is
// an ordinary BGPPeer to every rule and template, and a new value is an edit. A peer that keeps `fromNode` has no session.
import { shortText } from '../api/annotations.ts'
import type { Node } from '../api/core.ts'
import { type Labels, matchesAny } from '../api/fields/selector.ts'
import type { BgpPeer, RawObject } from '../api/kinds.ts'
import {
  type FilledFor,
  type FromNode,
  NODE_FIELDS,
  type NodeField,
} from '../api/specs/from-node.ts'
import { parseAddress } from '../net/address.ts'
import { type Gateway, type GatewayQuery, printGatewayQuery } from '../net/default-routes.ts'
import { isLinkLocal } from '../net/prefix.ts'
import type { AcceptedObjects } from './acceptance.ts'
import type { Peer } from './config.ts'
import { type ConfigObjects, isInNamespace, type OwnNode, refOfKind } from './objects.ts'
import { type ParsedObject, parseObject, writtenSpec } from './parse.ts'
import { NODE_VALUE_INVALID, NODE_VALUE_MISSING, type Problem, problemAt } from './problem.ts'
import { isOfNoRouter } from './remarks.ts'
import { labelsOrHostname } from './world.ts'

export interface FilledObjects {
  readonly objects: ConfigObjects
  readonly previous: AcceptedObjects
  readonly problems: readonly Problem[]
}

export function withNodeValues(objects: ConfigObjects, previous: AcceptedObjects): FilledObjects {
  const { ownNode, BGPPeer: peers = [] } = objects
  if (!ownNode || !peers.some(({ spec }) => spec.fromNode))
    return { objects, previous, problems: [] }
  const node = objects.Node?.find(({ metadata }) => metadata.name === ownNode.name)
  const labels = labelsOrHostname(node, ownNode.name)
  // A version without values had no session, so it cannot stand in for one that is rejected.
  const inService = new Map([...previous.BGPPeer].filter(([, { object }]) => !object.spec.fromNode))
  const results = peers.map((peer): FilledPeer => {
    if (!needsValues(peer, objects.namespace, labels)) return { peer, problems: [] }
    return fillPeer(peer, { ...ownNode, node, last: inService.get(peer.metadata.name)?.object })
  })
  return {
    objects: { ...objects, BGPPeer: results.map(({ peer }) => peer) },
    previous: { ...previous, BGPPeer: inService },
    problems: results.flatMap(({ problems }) => problems),
  }
}

export const needsValues = (peer: BgpPeer, namespace: string, labels: Labels): boolean =>
  peer.spec.fromNode !== undefined &&
  isInNamespace(peer, namespace) &&
  matchesAny(peer.spec.nodeSelectors, labels)

export function gatewayQueryOf({
  fromNode,
  vrf,
}: Pick<Peer, 'fromNode' | 'vrf'>): GatewayQuery | undefined {
  const asked = fromNode?.peerAddress?.defaultGateway
  return asked && { family: asked.family === 'IPv4' ? 4 : 6, interface: asked.interface, vrf }
}

/** As far as the labels of a node tell. Only its own speaker knows its annotations and routes. */
export const mayHaveSession = (peer: Peer, labels: Labels): boolean =>
  matchesAny(peer.nodeSelectors, labels) &&
  NODE_FIELDS.every((field) => {
    const label = peer.fromNode?.[field]?.label
    return label === undefined || Object.hasOwn(labels, label) || hasFallback(peer, field)
  })

/** Parses a BGPPeer whose spec has the values of a node. */
export function parseFilled(raw: RawObject, filledFor: FilledFor, namespace: string): ParsedObject {
  const parsed = parseObject(raw, namespace)
  if ('object' in parsed) Object.assign((parsed.object as BgpPeer).spec, { filledFor })
  return parsed
}

interface FillContext extends OwnNode {
  readonly node: Node | undefined
  /** The version in service. */
  readonly last: BgpPeer | undefined
}

interface FilledPeer {
  readonly peer: BgpPeer
  readonly problems: readonly Problem[]
}

type WrittenValues = Readonly<Record<string, unknown>>

/** The other way to write a field. It is a fallback, too. */
const ALTERNATIVES = { peerAddress: 'interface', peerASN: 'dynamicASN' } as const
const alternativeOf = (field: NodeField) => ALTERNATIVES[field as keyof typeof ALTERNATIVES]

const hasFallback = (spec: Pick<Peer, NodeField | 'interface' | 'dynamicASN'>, field: NodeField) =>
  Boolean(spec[field] || spec[alternativeOf(field)])

function fillPeer(peer: BgpPeer, context: FillContext): FilledPeer {
  const ref = refOfKind(peer, 'BGPPeer')
  const { fromNode, ...spec } = writtenSpec(peer) as Record<string, unknown>
  const filledFor: FilledFor = { node: context.name, sources: {} }
  const problems: Problem[] = []
  let isComplete = true
  for (const field of NODE_FIELDS.filter((field) => (fromNode as FromNode)[field])) {
    const { value, source, link, fault, isLacking } = decideValue(peer, field, context)
    if (fault) problems.push(problemAt(ref, `spec.fromNode.${field}`, fault.code, fault.message))
    if (isLacking) isComplete = false
    if (value === undefined) continue
    spec[field] = value
    if (alternativeOf(field)) delete spec[alternativeOf(field)]
    if (source) filledFor.sources[field] = source
    if (link) filledFor.link = link
  }
  if (!isComplete) return { peer, problems }
  const parsed = parseFilled({ ...peer, spec } as RawObject, filledFor, ref.namespace)
  if ('object' in parsed)
    return { peer: parsed.object as BgpPeer, problems: problems.map(asPartlyInForce) }
  const { name, last } = context
  const effect = last ? 'the node keeps the version accepted last' : UNLESS_ACCEPTED
  const broken = parsed.problems.map((problem) => {
    const message = `with the values of node ${name}: ${problem.message}; ${effect}`
    return problemAt(ref, problem.path, NODE_VALUE_INVALID, message)
  })
  const all = [...problems, ...broken]
  return last ? { peer: last, problems: all.map(asPartlyInForce) } : { peer, problems: all }
}

const asPartlyInForce = (problem: Problem): Problem => ({ ...problem, isPartlyInForce: true })

const NO_SESSION = 'the node has no session with this peer'
/** A command does not know what the speaker has accepted. */
const UNLESS_ACCEPTED = `without an earlier valid value ${NO_SESSION}`

/** Without a value the field stays as it is written. */
interface ValueDecision {
  readonly value?: unknown
  readonly source?: string | undefined
  readonly link?: string | undefined
  readonly fault?: Pick<Problem, 'code' | 'message'>
  /** The node can have no session. */
  readonly isLacking?: true
}

function decideValue(peer: BgpPeer, field: NodeField, context: FillContext): ValueDecision {
  const { source, value, link, wrong, absent, isUnknown } = readValue(peer, field, context)
  if (value !== undefined) return { value, source, link }
  const { last } = context
  const kept = last && lastValue(last, field)
  const fault = (code: string, effect: string) => ({
    code,
    message: `${wrong ?? absent}; ${effect}`,
  })
  const keeps = `the node keeps ${kept?.value ?? 'its session as it is'}`
  if (wrong && kept) return { ...kept, fault: fault(NODE_VALUE_INVALID, keeps) }
  if (wrong) return { isLacking: true, fault: fault(NODE_VALUE_INVALID, UNLESS_ACCEPTED) }
  if (kept?.source === source && isUnknown)
    return { ...kept, fault: fault(NODE_VALUE_MISSING, keeps) }
  // A route is gone whenever its link is down. The session then ends by itself, and has a cause of its own.
  if (kept?.source === source && field === 'peerAddress' && gatewayQueryOf(peer.spec)) return kept
  if (hasFallback(peer.spec, field)) return {}
  const effect = `spec.${field} is not set, so ${NO_SESSION}`
  return { isLacking: true, fault: fault(NODE_VALUE_MISSING, effect) }
}

function lastValue(last: BgpPeer, field: NodeField): ValueDecision {
  const { sources, link } = last.spec.filledFor ?? {}
  // Clients write a field that is not set as 0 or as an empty text.
  const value = (writtenSpec(last) as WrittenValues)[field] || undefined
  return { value, source: sources?.[field], link: field === 'peerAddress' ? link : undefined }
}

/** Has one of `value`, `wrong` and `absent`. The last two are sentences. */
interface Reading {
  readonly source: string
  readonly value?: string | number
  readonly link?: string | undefined
  readonly wrong?: string
  readonly absent?: string
  /** The Node does not exist, so nobody has removed the value from it. */
  readonly isUnknown?: true
}

function readValue(peer: BgpPeer, field: NodeField, context: FillContext): Reading {
  const { name, node } = context
  const query = field === 'peerAddress' && gatewayQueryOf(peer.spec)
  if (query) return readGateway(query, context.gatewaysOf(query, peer.metadata.name), name)
  const { label, annotation } = peer.spec.fromNode![field]!
  const [source, key, all = {}] = label
    ? [`label ${label}`, label, node?.metadata.labels]
    : [`annotation ${annotation}`, annotation!, node?.metadata.annotations]
  if (!node)
    return { source, absent: `there is no Node ${name} with the ${source}`, isUnknown: true }
  if (!Object.hasOwn(all, key)) return { source, absent: `node ${name} has no ${source}` }
  const text = all[key]!
  const mistake = mistakeIn(text, field)
  if (!mistake) return { source, value: field.endsWith('ASN') ? Number(text) : text }
  const shown = JSON.stringify(shortText(text))
  return { source, wrong: `the ${source} of node ${name} is ${shown}, which ${mistake}` }
}

const ASN_MAX = 4294967295

function mistakeIn(text: string, field: NodeField): string | undefined {
  if (field.endsWith('ASN')) {
    const isAsn = /^[1-9]\d{0,9}$/.test(text) && Number(text) <= ASN_MAX
    return isAsn ? undefined : `is not an AS number from 1 to ${ASN_MAX}`
  }
  const address = parseAddress(text)
  if (field === 'routerID' && address?.family !== 4) return 'is not an IPv4 address'
  if (!address) return 'is not an IP address'
  if (field === 'routerID') return undefined
  if (isOfNoRouter(address)) return 'is not the address of one machine'
  const lacksLink = field === 'peerAddress' && isLinkLocal(address)
  return lacksLink ? 'is link-local and names no link (use defaultGateway or interface)' : undefined
}

function readGateway(query: GatewayQuery, gateways: readonly Gateway[], node: string): Reading {
  const source = printGatewayQuery(query)
  const [first, second] = gateways
  if (!first) return { source, absent: `node ${node} has no ${source}` }
  const { address, interface: link } = first
  if (!second) return { source, value: address.text, link: isLinkLocal(address) ? link : undefined }
  const all = gateways.map((gateway) => `${gateway.address.text} on ${gateway.interface}`)
  const remedy = gateways.every((gateway) => gateway.interface === link)
    ? 'take the address from a label or an annotation'
    : 'set defaultGateway.interface, with one BGPPeer for each uplink'
  return { source, wrong: `node ${node} has more than one ${source}: ${all.join(', ')}; ${remedy}` }
}
