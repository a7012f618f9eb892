// Pure. The state of a process at one moment, as its components know it. The status page and the list of last
// changes are computed from it.
import type { History } from '../api/history.ts'
import { type Problem, printProblem } from '../config/problem.ts'
import type { World } from '../config/world.ts'
import type { LateSetting } from '../frr/diff/resets.ts'
import type { PeerSession, SessionFall } from '../frr/sessions/sessions.ts'
import type { ControllerPlan } from '../reconciler/controller/plan.ts'
import type { SpeakerPlan } from '../reconciler/speaker/plan.ts'
import type { ClusterFindings } from './cluster-status.ts'
import type { NodeCondition } from './node-conditions.ts'
import type { SpeakerContact } from './speaker-contacts.ts'
import type { NodeConflict } from './verdict/address-faults.ts'
import type { UnreachedService } from './verdict/unreached.ts'

/** The plan of a running speaker, with the other machines that have its addresses. */
export interface ReportedPlan extends SpeakerPlan {
  /** Absent without any. */
  readonly conflicts?: readonly NodeConflict[]
}

export interface SpeakerStatus {
  readonly kind: 'speaker'
  readonly node: string
  /** Absent before the first pass. */
  readonly plan?: ReportedPlan | undefined
  readonly sessions: readonly PeerSession[]
  /** False until FRR has answered once; the states in `sessions` are not known yet. */
  readonly hasPolled?: boolean | undefined
  /** Daemons of FRR that do not answer, each with the reason. */
  readonly silent: ReadonlyMap<string, string>
  /** `placeKey` of a session → why and when it went down last. */
  readonly resets?: ReadonlyMap<string, SessionFall> | undefined
  /** The last configuration change of FRR. A new change is a new object. */
  readonly applied?: FrrReload | undefined
  readonly frrVersion?: string | undefined
  /** Absent before the first pass. */
  readonly nodes?: World['nodes'] | undefined
  /** Absent without gossip. The same list until it changes. */
  readonly speakers?: readonly SpeakerContact[] | undefined
  /** About drain, hand-over and ping. The same list until it changes. */
  readonly conditions?: readonly NodeCondition[] | undefined
  /** The nodes that get packets of moved connections from this one. Absent without the hand-over. */
  readonly passesTo?: readonly string[] | undefined
  /** The Services that no node announces, as far as the objects and this node show it. Looks at all Services, so call it only for a reader. */
  readonly unreached?: (() => readonly UnreachedService[]) | undefined
  /** Why this node announces nothing. */
  readonly exclusion?: string | undefined
}

/** One change of the configuration that FRR runs. */
export interface FrrReload {
  /** Lines sent to FRR. */
  readonly commands: number
  /** Sessions that restarted because of the change. */
  readonly resets: number
  /** Settings that sessions use only after their next start. */
  readonly late?: readonly LateSetting[]
  readonly ms: number
  /** Nothing new was configured: FRR had lost lines, or another client had changed them. */
  readonly isDrift: boolean
}

export interface ControllerStatus {
  readonly kind: 'controller'
  readonly isLeading: boolean
  /** Absent before the first pass, and in a controller that never led. */
  readonly plan?: ControllerPlan | undefined
  /** Of the configuration, see `config/remarks.ts`. */
  readonly warnings?: readonly Problem[] | undefined
  /** With `--service-conditions`. */
  readonly cluster?: ClusterFindings | undefined
}

export type ComponentStatus = SpeakerStatus | ControllerStatus

export interface ProcessStatus {
  /** Ferrule's version. */
  readonly version?: string | undefined
  /** The process serves `/explain`. */
  readonly canExplain?: true
  readonly speaker?: SpeakerStatus | undefined
  readonly controller?: ControllerStatus | undefined
  /** Of the leader, or of `ferrule ui`. */
  readonly cluster?: ClusterFindings | undefined
  /** Of `ferrule ui`. */
  readonly history?: History | undefined
  /** Why the process is not ready yet. */
  readonly unready?: string | undefined
  /** Why the last pass failed, completely or in part. */
  readonly failure?: string | undefined
  /** Why the API server does not answer. */
  readonly outage?: string | undefined
}

/** Problems of objects, by their printed text. One that both components report appears once. */
export function statusProblems({ speaker, controller }: ProcessStatus): Map<string, Problem> {
  const all = [...(speaker?.plan?.problems ?? []), ...(controller?.plan?.problems ?? [])]
  return new Map(all.map((problem) => [printProblem(problem), problem]))
}

export interface OngoingTrouble {
  readonly source: 'frr' | 'apiServer' | 'pass'
  readonly subject: string
  readonly text: string
  /** The text for the list of changes when the trouble ends. */
  readonly over: string
}

/**
 * Lists the causes that keep the process from its work, by subject, the worst first. Problems of objects are not included.
 */
export function statusTroubles({
  speaker,
  outage,
  failure,
}: ProcessStatus): Map<string, OngoingTrouble> {
  const all = [...(speaker?.silent ?? [])].map(
    ([daemon, why]): OngoingTrouble => ({
      source: 'frr',
      subject: `FRR's ${daemon}`,
      text: `does not answer: ${why}`,
      over: 'answers again',
    }),
  )
  if (outage !== undefined) {
    all.push({
      source: 'apiServer',
      subject: 'The API server',
      text: `does not answer, so Ferrule continues with the last known objects: ${outage}`,
      over: 'answers again',
    })
  }
  if (failure !== undefined) {
    all.push({
      source: 'pass',
      subject: 'The last pass',
      text: `failed and will be repeated: ${failure}`,
      over: 'succeeded',
    })
  }
  return new Map(all.map((trouble) => [trouble.subject, trouble]))
}
