// Pure. Builds the status objects of controller and speaker: ServiceBGPStatus, ServiceL2Status and ConfigurationState.
// An unchanged status stays the same object, so that it is not written again.

import { hash } from 'node:crypto'
import { MESSAGE_MAX } from '../api/fields/condition.ts'
import { GROUP } from '../api/kinds.ts'
import { shortLabel, shortName } from '../api/short-name.ts'
import {
  CONTROLLER_CONDITION,
  type ConfigurationStateStatus,
  SPEAKER_CONDITION,
} from '../api/status-kinds.ts'
import { keepIdentity, sameValue } from '../config/incremental/same.ts'
import { listChange, SortedResults } from '../config/incremental/sorted-lists.ts'
import { compareText, type Problem, printProblem } from '../config/problem.ts'
import { printTime } from '../program/words.ts'
import type { AnsweredService } from '../reconciler/speaker/election/plan-layer2.ts'
import type { SpeakerPlan } from '../reconciler/speaker/plan.ts'
import type { ServicePeers } from '../reconciler/speaker/route-table.ts'
import type { NodeCondition } from './node-conditions.ts'
import { isAddressFault } from './verdict/address-faults.ts'

export interface WrittenStatus<Status> {
  readonly apiVersion: string
  readonly kind: string
  readonly metadata: {
    readonly name: string
    readonly namespace: string
    readonly labels: Readonly<Record<string, string>>
  }
  readonly status: Status
}

const apiVersion = `${GROUP}/v1beta1`

export const nodeLabel = (node: string) => ({ [`${GROUP}/node`]: shortLabel(node) })

interface ServiceOnNode {
  readonly node: string
  readonly serviceName: string
  readonly serviceNamespace: string
}

export interface BgpStatus extends ServiceOnNode, Omit<ServicePeers, 'service'> {}

export interface L2Status extends ServiceOnNode {
  /** Undefined means all interfaces. */
  readonly interfaces?: readonly { readonly name: string }[]
  readonly addresses?: readonly string[]
}

type BgpStatusesOf = Pick<SpeakerPlan, 'node' | 'bgpStatuses'>

/** One ServiceBGPStatus for each Service that a peer is to get. */
export class BgpStatuses {
  readonly #statuses: ServiceStatuses<ServicePeers, Omit<ServicePeers, 'service'>>

  constructor(namespace: string) {
    const place = { kind: 'ServiceBGPStatus', prefix: 'bgp', namespace }
    this.#statuses = new ServiceStatuses(place, ({ service: _, ...fields }) => fields)
  }

  /** Returns the same list for the same rows. */
  of({ node, bgpStatuses }: BgpStatusesOf): readonly WrittenStatus<BgpStatus>[] {
    return this.#statuses.of(node, bgpStatuses)
  }
}

/** One ServiceL2Status for each Service that this node answers for. */
export class L2Statuses {
  readonly #statuses: ServiceStatuses<AnsweredService, Omit<L2Status, keyof ServiceOnNode>>

  constructor(namespace: string) {
    const place = { kind: 'ServiceL2Status', prefix: 'l2', namespace }
    this.#statuses = new ServiceStatuses(place, ({ interfaces, addresses }) => ({
      ...(interfaces.length > 0 && { interfaces: interfaces.map((name) => ({ name })) }),
      ...(addresses && { addresses }),
    }))
  }

  of({ node, l2 }: Pick<SpeakerPlan, 'node' | 'l2'>): readonly WrittenStatus<L2Status>[] {
    return this.#statuses.of(node, l2?.statuses ?? [])
  }
}

interface StatusPlace {
  readonly kind: string
  /** The beginning of the names. */
  readonly prefix: string
  readonly namespace: string
}

/** `service` is `namespace/name`. */
class ServiceStatuses<Row extends { readonly service: string }, Fields extends object> {
  readonly #place: StatusPlace
  readonly #fieldsOf: (row: Row) => Fields
  #rows: readonly Row[] = []
  readonly #known = new Map<string, WrittenStatus<ServiceOnNode & Fields>>()
  readonly #statuses = new SortedResults<Row, WrittenStatus<ServiceOnNode & Fields>>((a, b) =>
    compareText(a.service, b.service),
  )

  constructor(place: StatusPlace, fieldsOf: (row: Row) => Fields) {
    this.#place = place
    this.#fieldsOf = fieldsOf
  }

  /** Builds only the statuses of new rows, which are sorted. */
  of(node: string, rows: readonly Row[]): readonly WrittenStatus<ServiceOnNode & Fields>[] {
    const { gone, fresh } = listChange(this.#rows, rows)
    this.#rows = rows
    const last = new Map(gone.map((row) => [row.service, row]))
    for (const row of fresh) {
      const isSame = sameValue(last.get(row.service), row)
      if (!isSame) this.#known.set(row.service, this.#build(node, row))
      last.delete(row.service)
    }
    for (const service of last.keys()) this.#known.delete(service)
    return this.#statuses.of(rows, ({ service }) => this.#known.get(service))
  }

  #build(node: string, row: Row): WrittenStatus<ServiceOnNode & Fields> {
    const { kind, prefix, namespace } = this.#place
    const { service } = row
    const [serviceNamespace = '', serviceName = ''] = service.split('/')
    const labels = {
      ...nodeLabel(node),
      [`${GROUP}/service-name`]: serviceName,
      [`${GROUP}/service-namespace`]: serviceNamespace,
    }
    // Node, namespace and name together can be too long for the name of an object.
    const name = `${prefix}-${hash('sha1', `${node}/${service}`).slice(0, 12)}`
    return {
      apiVersion,
      kind,
      metadata: { name, namespace, labels },
      status: { node, serviceName, serviceNamespace, ...this.#fieldsOf(row) },
    }
  }
}

export type ConfigurationState = WrittenStatus<ConfigurationStateStatus>

export interface ConfigurationReporter {
  readonly namespace: string
  /** Undefined for the controller. */
  readonly node?: string
}

export const stateNameOf = ({ node }: Pick<ConfigurationReporter, 'node'>): string =>
  node === undefined ? 'controller' : shortName(`speaker-${node}`)

export const reporterLabels = ({ node }: ConfigurationReporter): Record<string, string> =>
  node === undefined
    ? { [`${GROUP}/component-type`]: 'controller' }
    : { [`${GROUP}/component-type`]: 'speaker', [`${GROUP}/node-name`]: shortLabel(node) }

/** Only a speaker reports these. */
export type SpeakerFacts = Omit<
  ConfigurationStateStatus,
  'result' | 'errorSummary' | 'conditions' | 'errors' | 'moreErrors'
>

/** Returns `before` while nothing differs. With warnings alone the configuration is valid. */
export function configurationState(
  reporter: ConfigurationReporter & { readonly facts?: SpeakerFacts },
  findings: readonly Problem[],
  now: number,
  before?: ConfigurationState,
): ConfigurationState {
  const problems = findings.filter(({ severity }) => !severity)
  const message = printProblems(problems.length > 0 ? problems : findings, MESSAGE_MAX)
  const was = before?.status.conditions?.[0]
  const isValid = problems.length === 0
  const status = isValid ? 'True' : 'False'
  const condition = {
    type: reporter.node === undefined ? CONTROLLER_CONDITION : SPEAKER_CONDITION,
    status,
    reason: isValid ? 'Reconciled' : 'ConfigurationError',
    message,
    lastTransitionTime: was?.status === status ? was.lastTransitionTime : printTime(now),
  } as const
  return keepIdentity(before, {
    apiVersion,
    kind: 'ConfigurationState',
    metadata: {
      name: stateNameOf(reporter),
      namespace: reporter.namespace,
      labels: reporterLabels(reporter),
    },
    status: {
      result: isValid ? 'Valid' : 'Invalid',
      ...(isValid ? {} : { errorSummary: message, ...errorFields(problems) }),
      conditions: [condition],
      ...reporter.facts,
    },
  })
}

const ERRORS_MAX = 100

function errorFields(problems: readonly Problem[]): ConfigurationStateStatus {
  const all = problems.filter((problem) => !isAddressFault(problem))
  const errors = all.slice(0, ERRORS_MAX).map(({ kind, namespace, name, path, code, message }) => {
    return { kind, namespace, name, path: shortened(path), code, message: shortened(message) }
  })
  return { errors, ...(all.length > ERRORS_MAX && { moreErrors: all.length - ERRORS_MAX }) }
}

/** Adds conditions after the first one, and their facts. Returns `before` while nothing differs. */
export function withConditions(
  state: ConfigurationState,
  { conditions: more, ...facts }: SpeakerFacts & { readonly conditions: readonly NodeCondition[] },
  now: number,
  before?: ConfigurationState,
): ConfigurationState {
  const timed = more.map((condition) => {
    const was = before?.status.conditions?.find(({ type }) => type === condition.type)
    const isSame = was?.status === condition.status
    return { ...condition, lastTransitionTime: isSame ? was.lastTransitionTime : printTime(now) }
  })
  const conditions = [...(state.status.conditions ?? []).slice(0, 1), ...timed]
  return keepIdentity(before, { ...state, status: { ...state.status, ...facts, conditions } })
}

/** The maximum for one problem. A field can have a megabyte, and the sentence repeats it. */
const LINE_MAX = 1_024

/**
 * Prints one problem a line, within `max` characters. The API server rejects a status that is too long, and then users
 * would see no problem at all. The last line counts the problems that do not fit.
 */
export function printProblems(problems: readonly Problem[], max: number): string {
  const lines = problems.map((problem) => {
    const { severity } = problem
    return shortened(`${severity ? `${severity}: ` : ''}${printProblem(problem)}`)
  })
  const whole = lines.join('\n')
  if (whole.length <= max) return whole
  const fitting: string[] = []
  // Leaves room for the last line, whatever number it has.
  let left = max - printMoreErrors(lines.length).length
  for (const line of lines) {
    left -= line.length + 1
    if (left < 0) break
    fitting.push(line)
  }
  return [...fitting, printMoreErrors(lines.length - fitting.length)].join('\n')
}

export const printMoreErrors = (count: number): string =>
  `and ${count} more; "ferrule check" on these objects lists all of them`

/** Removes line breaks. Never cuts a character in two that has two code units. */
function shortened(line: string): string {
  const text = line.replaceAll('\n', ' ')
  if (text.length <= LINE_MAX) return text
  return `${text.slice(0, LINE_MAX - 1).replace(/[\uD800-\uDBFF]$/, '')}…`
}
