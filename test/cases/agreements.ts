// Predictions, reports and the filter of EndpointSlices must agree with the speakers' plans. Every case checks this, and each
// message names the file that lacks a rule.
import assert from 'node:assert/strict'
import { type EndpointSlice, isLocalOnly } from '../../src/api/core.ts'
import { refOfKind } from '../../src/config/objects.ts'
import { SliceIndex } from '../../src/kube/cluster/slice-index.ts'
import type { ObjectChange } from '../../src/kube/source.ts'
import { printLossReason } from '../../src/reconciler/prediction/effect-words.ts'
import { Offers, offeringNodes } from '../../src/reconciler/prediction/offers.ts'
import {
  type AnnounceReason,
  explainReason,
} from '../../src/reconciler/speaker/announce-reasons.ts'
import { bySlot } from '../../src/reconciler/speaker/announcements.ts'
import type { L2World } from '../../src/reconciler/speaker/election/l2-world.ts'
import { planSpeaker, type SpeakerPlan } from '../../src/reconciler/speaker/plan.ts'
import type { ServiceVerdict } from '../../src/report/verdict/findings.ts'

/** A node with one of these reasons took part in the election. */
const OF_CANDIDATES: readonly AnnounceReason[] = ['otherOwner', 'nodeAvoided', 'addressOfNode']

/** `plans` are those of all nodes. */
export function compareCandidates(world: L2World, plans: readonly SpeakerPlan[]): void {
  const offers = new Offers(world, world.nodes.keys())
  for (const [key, service] of world.services) {
    const found = offers.of(service, world.slices.get(key) ?? [])
    if (typeof found === 'string') continue
    const planned = plans.filter(({ services }) => {
      const l2 = services.find((row) => row.key === key)?.l2
      return l2 && (l2.announce || OF_CANDIDATES.includes(l2.because))
    })
    assert.deepEqual(
      [...new Set(found.flatMap(({ layer2 }) => offeringNodes(layer2)))].sort(),
      planned.map(({ node }) => node).sort(),
      `src/reconciler/prediction/offers.ts and the election find different nodes for ${key}; put the rule into a function of candidates.ts that both call`,
    )
  }
}

export function assertOneOwner(plans: readonly SpeakerPlan[]): void {
  const answers = plans.flatMap(({ node, services }) =>
    services
      .flatMap(bySlot)
      .flatMap(({ l2 }) => (l2?.announce ? l2.addresses : []))
      .map(({ text }) => ({ text, node })),
  )
  for (const [address, all] of Map.groupBy(answers, ({ text }) => text)) {
    const nodes = [...new Set(all.map(({ node }) => node))]
    assert.equal(
      nodes.length,
      1,
      `${nodes.join(' and ')} answer for ${address}; src/reconciler/speaker/shared-nodes.ts must group its Services`,
    )
  }
}

const BLAMES_POLICY = /^externalTrafficPolicy is Local\b/

export function assertTrueWords(
  world: L2World,
  plans: readonly SpeakerPlan[],
  verdicts: ReadonlyMap<string, ServiceVerdict>,
): void {
  const hasPolicyCluster = (key: string): boolean => !isLocalOnly(world.services.get(key)!.spec)
  const reject = (sentence: string, key: string, file: string): void =>
    assert.doesNotMatch(
      sentence,
      BLAMES_POLICY,
      `${file} blames the policy Local, which ${key} lacks`,
    )
  for (const { key, bgp, l2 } of plans.flatMap(({ services }) => services)) {
    for (const decision of hasPolicyCluster(key) ? [bgp, l2] : []) {
      if (decision?.announce !== false) continue
      reject(explainReason(decision), key, 'src/reconciler/speaker/announce-reasons.ts')
      reject(printLossReason(decision.because), key, 'src/reconciler/prediction/effect-words.ts')
    }
  }
  for (const [key, { addresses }] of verdicts) {
    for (const { cause } of hasPolicyCluster(key) ? addresses : []) {
      if (cause) reject(cause.text, key, 'src/report/verdict/findings.ts')
    }
  }
}

/** Moves all Pods to each node in turn. A move that starts no pass of a speaker must not change its plan. */
export function compareSliceFilter(world: L2World, arrivals: readonly ObjectChange[]): void {
  const index = new SliceIndex(world.node)
  for (const arrival of arrivals) index.note(arrival)
  const changeOf = (object: EndpointSlice): ObjectChange => ({
    ref: refOfKind(object, 'EndpointSlice'),
    object,
  })
  const movedUnnoticed = (slice: EndpointSlice, nodeName: string): EndpointSlice => {
    const moved = { ...slice, endpoints: slice.endpoints.map((pod) => ({ ...pod, nodeName })) }
    return index.isEquivalent(changeOf(slice), changeOf(moved)) ? moved : slice
  }
  const { services } = planSpeaker(world)
  for (const node of world.nodes.keys()) {
    const slices = new Map(
      world.slices
        .entries()
        .map(([key, all]) => [key, all.map((one) => movedUnnoticed(one, node))]),
    )
    assert.deepEqual(
      planSpeaker({ ...world, slices }).services,
      services,
      `the plan changes when Pods move to ${node}, but src/kube/cluster/slice-index.ts starts no pass; the rule belongs into needsOwnPod`,
    )
  }
}
