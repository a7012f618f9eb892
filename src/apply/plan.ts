// Pure. Plans `ferrule apply`: its writes, their errors, and their effects on the Services. It judges the result as a whole and
// before the first write, because the webhook sees one write at a time.
import { ALLOCATED_FROM_POOL, alwaysAllowsLoss } from '../api/annotations.ts'
import type { RawObject } from '../api/kinds.ts'
import type { HomeNamespaces } from '../config/objects.ts'
import { parseObject, refOf } from '../config/parse.ts'
import { type Problem, printProblem, problemAt, refKey } from '../config/problem.ts'
import { reportedNeighborsIn } from '../inspect/reported-neighbors.ts'
import { placeholdersFor, problemOf, type UnreadKind } from '../inspect/unread.ts'
import type { ObjectChange } from '../kube/source.ts'
import { WorldSnapshot } from '../process/snapshot.ts'
import { printEffect } from '../reconciler/prediction/effect-words.ts'
import {
  predictEffects,
  type ServiceEffect,
  type WorldChange,
} from '../reconciler/prediction/effects.ts'
import { peersByNode } from '../reconciler/prediction/offers.ts'
import { networkReportsIn } from '../report/reported-networks.ts'
import { flagsOfSpeakers } from '../report/reported-states.ts'
import type { SpeakerReports } from '../report/verdict/evidence.ts'
import { nodeFactsIn } from '../report/verdict/node-facts.ts'
import { poolsThatMayMove, withComingNetworks } from '../webhook/coming-networks.ts'
import { isOfSecret, problemsOfAll } from '../webhook/write-problems.ts'
import { type ApplyStep, planSteps, type StepsInput } from './steps.ts'

export interface ClusterReading extends Pick<StepsInput, 'stored'> {
  /** Services, Nodes and all other objects that a speaker reads. */
  readonly others: readonly ObjectChange[]
  /** Secrets and EndpointSlices, without the permission. */
  readonly unread: readonly UnreadKind[]
  readonly reports: SpeakerReports
}

export interface ApplyInput extends HomeNamespaces, StepsInput, ClusterReading {
  /** Empty: that of the running speakers. */
  readonly lbClass: string
  readonly layer2Only?: boolean | undefined
  /** Only of a dry run: Secrets that the user writes with another tool, before the objects that need them. */
  readonly secrets?: readonly RawObject[]
}

export interface ApplyPlan {
  readonly steps: readonly ApplyStep[]
  /** Of the given objects, and those that they would cause in other objects. */
  readonly problems: readonly Problem[]
  /** Missing Secrets, and whatever the prediction cannot know. */
  readonly warnings: readonly Problem[]
  /** Empty beside a problem. */
  readonly effects: readonly ServiceEffect[]
  readonly change: WorldChange
  /** The first part of `change`, if there are `secrets`. */
  readonly changeBySecrets: WorldChange | undefined
}

export function planApply(input: ApplyInput): ApplyPlan {
  const { namespace, given, unread, reports, secrets = [] } = input
  const steps = planSteps(input)
  const edits = steps.map(({ verb, object }) =>
    verb === 'delete' ? { ref: refOf(object, namespace) } : asChange(object, namespace),
  )
  const snapshot = presentSnapshot(input, edits)
  const before = stateOf(snapshot, input)
  snapshot.update(secrets.map((secret) => asChange(secret, namespace)))
  const changeBySecrets =
    secrets.length > 0 ? { before: before.world, after: stateOf(snapshot, input).world } : undefined
  snapshot.update(edits)
  const after = stateOf(snapshot, input)

  const wanted = new Set(given.map((object) => refKey(refOf(object, namespace))))
  const known = new Set(before.problems.map(printProblem))
  const found = after.problems.filter(
    (problem) => wanted.has(refKey(problem)) || !known.has(printProblem(problem)),
  )
  // Another tool writes the Secrets, perhaps a moment later.
  const problems = found.filter((problem) => !isOfSecret(problem))
  const written = { before: before.world, after: after.world }
  const change = withComingNetworks(written, networkReportsIn(reports.states))
  const warnings = [
    ...found.filter(isOfSecret),
    ...unknownVersions(before.world.problems, edits),
    ...unknownNetworks(written),
    ...unread.filter((kind) => kind.namespace === namespace).map(problemOf),
  ]
  const hasSlices = unread.every(({ kind }) => kind !== 'EndpointSlice')
  const slicesOf = (key: string) => (hasSlices ? (before.world.slices.get(key) ?? []) : undefined)
  const facts = { ...nodeFactsIn(reports, before.world), slicesOf }
  const effects =
    problems.length > 0 ? [] : withLossesAllowed(predictEffects(change, facts), steps, change)
  return { steps, problems, warnings, effects, change, changeBySecrets }
}

/** As in the webhook, a pool may allow for good that its edits take addresses. */
function withLossesAllowed(
  effects: readonly ServiceEffect[],
  steps: readonly ApplyStep[],
  { before }: WorldChange,
): ServiceEffect[] {
  const edited = steps.flatMap(({ verb, object }) => (verb === 'update' ? object : []))
  const pools = edited
    .filter(
      ({ kind, metadata }) => kind === 'IPAddressPool' && alwaysAllowsLoss(metadata.annotations),
    )
    .map(({ metadata }) => metadata.name)
  return effects.map((effect) => {
    const pool = before.services.get(effect.service)!.metadata.annotations[ALLOCATED_FROM_POOL]
    const isAllowed = effect.effect.endsWith('Address') && pools.includes(pool ?? '')
    return isAllowed ? { ...effect, isHarmful: false } : effect
  })
}

/** The sentences that stand against a plan. Empty if it may be carried out. */
export function objectionsTo(
  { problems, effects }: Pick<ApplyPlan, 'problems' | 'effects'>,
  { allowsLosses }: { readonly allowsLosses: boolean },
): string[] {
  const losses = allowsLosses ? [] : effects.filter(({ isHarmful }) => isHarmful)
  return [...problems.map(printProblem), ...losses.map(printServiceEffect)]
}

export const printServiceEffect = (effect: ServiceEffect): string =>
  `Service ${effect.service}: ${printEffect(effect)}`

const asChange = (raw: RawObject, namespace: string): ObjectChange => ({
  ref: refOf(raw, namespace),
  ...parseObject(raw, namespace),
})

/** The objects as the speakers have accepted them, as far as a command can know that. */
function presentSnapshot(input: ApplyInput, edits: readonly ObjectChange[]): WorldSnapshot {
  const { namespace, frrk8sNamespace, layer2Only, stored, others, unread, reports, now } = input
  const running = flagsOfSpeakers(reports.speakers, reports.states)
  const snapshot = new WorldSnapshot({
    namespace,
    frrk8sNamespace,
    layer2Only,
    lbClass: input.lbClass || (running.lbClass ?? ''),
    ignoreFrrConfigurations: running.ignoreFrrConfigurations,
  })
  const objects = [...others, ...stored.map((raw) => asChange(raw, namespace))]
  // A peer with a session keeps its password when the Secret is deleted or spoilt.
  const served = new Set(reports.sessions?.map(({ status }) => status?.bgpPeer))
  const peers = objects.filter(({ ref }) => ref.kind === 'BGPPeer' && served.has(ref.name))
  const kept = placeholdersFor([{ kind: 'Secret', namespace, status: 403, message: '' }], peers, '')
  snapshot.update(objects)
  snapshot.update(kept)
  snapshot.world(now)
  snapshot.update(kept.map(({ ref }) => ({ ref })))
  const unreadSecrets = unread.filter(({ kind }) => kind === 'Secret')
  snapshot.update([
    ...others.filter(({ ref }) => ref.kind === 'Secret'),
    ...placeholdersFor(unreadSecrets, [...objects, ...edits], ''),
  ])
  return snapshot
}

interface ClusterState {
  readonly world: WorldChange['before']
  /** Those that a new node would find, which knows no earlier version of an object. */
  readonly problems: readonly Problem[]
}

function stateOf(snapshot: WorldSnapshot, { reports, now }: ApplyInput): ClusterState {
  const { objects } = snapshot.admissionContext()
  const reportedNeighbors = reportedNeighborsIn(reports.sessions ?? [], reports.states ?? [])
  // The snapshot changes, and this world must keep its own Secrets.
  const world = { ...snapshot.world(now), reportedNeighbors, secrets: () => objects.Secret ?? [] }
  return { world: { ...world, peersOf: peersByNode(world) }, problems: problemsOfAll(objects) }
}

function unknownVersions(problems: readonly Problem[], edits: readonly ObjectChange[]): Problem[] {
  const leftOut = problems.filter((problem) => !problem.isInForce && !isOfSecret(problem))
  const keys = new Set(leftOut.map(refKey))
  const message =
    'is invalid at present; speakers may serve an earlier version, whose loss this command cannot predict'
  return edits
    .filter(({ ref }) => keys.has(refKey(ref)))
    .map(({ ref }) => problemAt(ref, '', 'unknown-version', message))
}

function unknownNetworks(change: WorldChange): Problem[] {
  const message =
    'the controller has yet to choose the network; the prediction rests on the networks that the speakers report now'
  return poolsThatMayMove(change)
    .map(({ kind, name }) => ({ kind, namespace: change.after.namespace, name }))
    .map((ref) => problemAt(ref, 'spec.nodeNetwork', 'unknown-network', message))
}
