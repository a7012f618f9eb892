// `ferrule apply --dry-run`: the plan as data for a pipeline, and as lines for a person. Neither has a password.
import { refOf } from '../config/parse.ts'
import { type ObjectRef, type Problem, printProblem, printRef } from '../config/problem.ts'
import type { ServiceEffect } from '../reconciler/prediction/effects.ts'
import { flagsOfSpeakers } from '../report/reported-states.ts'
import { nodeFactsIn } from '../report/verdict/node-facts.ts'
import { printNodes } from '../report/verdict/verdicts.ts'
import {
  type ApplyInput,
  type ApplyPlan,
  objectionsTo,
  planApply,
  printServiceEffect,
} from './plan.ts'
import { predictSessions, type SessionEffect } from './session-effects.ts'
import type { ApplyStep } from './steps.ts'

export interface ApplyPreview {
  /** Without `--dry-run`, the command would change nothing. */
  readonly isRejected: boolean
  readonly problems: readonly Problem[]
  readonly warnings: readonly Problem[]
  readonly objects: readonly (ObjectRef & Pick<ApplyStep, 'verb'>)[]
  readonly services: readonly ServiceEffect[]
  readonly sessions: readonly SessionEffect[]
}

export function previewApply(input: ApplyInput & { readonly allowsLosses: boolean }): ApplyPreview {
  const { namespace, reports } = input
  // A real run asks the webhook instead, because the chart may change this setting together with the objects.
  const { layer2Only } = flagsOfSpeakers(reports.speakers, reports.states)
  const plan = planApply({ ...input, layer2Only })
  const { steps, problems, warnings, effects, change } = plan
  if (problems.length > 0) return previewOfErrors(problems)
  const facts = nodeFactsIn(reports, change.before)
  const nodes = [...change.before.nodes.keys()].filter((node) => !facts.lacksSpeaker(node))
  return {
    isRejected: objectionsTo(plan, input).length > 0,
    problems: [],
    warnings: warnings.map(withoutSelectors),
    objects: steps.map(({ verb, object }) => ({ verb, ...refOf(object, namespace) })),
    services: effects,
    sessions: sessionsOf(plan, nodes),
  }
}

/** A new password restarts a session, even if the objects then lead back to the old one. */
function sessionsOf(
  { change, changeBySecrets }: ApplyPlan,
  nodes: readonly string[],
): SessionEffect[] {
  const keyOf = ({ node, neighbor }: SessionEffect) => `${node} ${neighbor}`
  const lasting = predictSessions(change, nodes)
  const listed = new Set(lasting.map(keyOf))
  const early = changeBySecrets ? predictSessions(changeBySecrets, nodes) : []
  return [
    ...lasting,
    ...early.filter((one) => one.effect === 'restarts' && !listed.has(keyOf(one))),
  ]
}

export const previewOfErrors = (problems: readonly Problem[]): ApplyPreview => ({
  isRejected: true,
  problems: problems.map(withoutSelectors),
  warnings: [],
  objects: [],
  services: [],
  sessions: [],
})

const withoutSelectors = ({ nodeSelectors: _nodes, ...problem }: Problem): Problem => problem

/** Whether any client or router would lose something, if only for a moment. */
export const isDisruptive = ({ services, sessions }: ApplyPreview): boolean =>
  services.some(({ effect }) => !effect.startsWith('gains')) ||
  sessions.some(({ effect }) => effect !== 'starts')

const SESSION_WORDS = { starts: 'start', ends: 'end', restarts: 'restart' } as const

export function printPreview(preview: ApplyPreview): string[] {
  const { problems, warnings, objects, services, sessions } = preview
  const alike = Map.groupBy(sessions, ({ node: _node, ...rest }) => JSON.stringify(rest))
  return [
    ...problems.map(printProblem),
    ...warnings.map((warning) => `warning: ${printProblem(warning)}`),
    ...objects.map((object) => `${printRef(object)} would be ${object.verb}d`),
    ...services.map(printServiceEffect),
    ...[...alike.values()].map((all) => {
      const { peer, neighbor, effect, why } = all[0]!
      const nodes = printNodes(all.map(({ node }) => node))
      return `Session with ${peer} (${neighbor}): would ${SESSION_WORDS[effect]} on ${nodes}${why ? `: ${why}` : ''}`
    }),
    conclusionOf(preview),
  ]
}

function conclusionOf({ isRejected, problems, services, sessions }: ApplyPreview): string {
  if (problems.length > 0) return 'The objects have errors.'
  if (isRejected) return 'This change takes a Service down, and needs --allow-service-loss.'
  if (sessions.some(({ effect }) => effect !== 'ends')) {
    return 'This preview assumes that the routers accept each session that starts or restarts.'
  }
  if (services.length + sessions.length > 0) return 'The change can be applied.'
  return 'No Service would lose or get an address, its route or its answer, and no session would restart.'
}
