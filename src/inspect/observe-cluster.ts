// Reads everything for the view of all nodes: the objects, what controller and speakers report, and which speakers run. It
// contacts no speaker.
import { type ServiceReport, serviceClaimIn } from '../kube/cluster/service-reports.ts'
import {
  type ClusterObservation,
  type ClusterStatusReport,
  examineCluster,
} from '../report/cluster-status.ts'
import type { StateReport } from '../report/reported-problems.ts'
import type { SessionReport } from '../report/sessions-down.ts'
import { buildWorld, type ReadWorldFlags, type WorldRead } from './asked-world.ts'
import type { ObjectReader } from './object-reader.ts'
import { isNeededForVerdict } from './unread.ts'

export interface ClusterView {
  readonly status: ClusterStatusReport
  /** Undefined when a kind may not be read that the verdict on Services needs. */
  readonly read?: WorldRead | undefined
}

/** More names make the URL longer than some proxies allow. */
const NAMES_MAX = 50

export async function observeCluster(
  reader: ObjectReader,
  flags: ReadWorldFlags & { readonly ignoreExcludeLb: boolean },
): Promise<ClusterView> {
  const at = Date.now()
  const [objects, sessions, states, speakers, layer2] = await Promise.all([
    reader.objects({ component: 'speaker' }),
    reader.reports<SessionReport>('BGPSessionState'),
    reader.reports<StateReport>('ConfigurationState'),
    reader.speakers(),
    reader.reports<ServiceReport>('ServiceL2Status'),
  ])
  if (!sessions) {
    throw new Error(
      `BGPSessionStates of namespace ${flags.namespace} cannot be read: you need the permission to list them, and their CRD`,
    )
  }
  const lbClass = flags.lbClass || (speakers?.[0]?.lbClass ?? '')
  const built = buildWorld(objects, { ...flags, lbClass }, reader)
  const read = built.unread.some(isNeededForVerdict) ? undefined : built
  const observation: ClusterObservation = {
    at,
    sessions,
    states,
    speakers,
    ignoreExcludeLb: flags.ignoreExcludeLb,
    owners: layer2 && claimsIn(layer2),
    objects: read && { world: read.world, plan: read.allocation },
  }
  const { status } = examineCluster(observation)
  const hasMistakes = read?.world.problems.some((problem) => !built.unread.includes(problem))
  if (!hasMistakes || !status.unreached?.length) return { status, read }
  // Speakers may still announce these Services, with the last valid version of an object.
  const services = [...new Set(status.unreached.map(({ service }) => service.split('/')[1]!))]
  const filter = services.length > NAMES_MAX ? undefined : { services }
  const routes = claimsIn((await reader.reports<ServiceReport>('ServiceBGPStatus', filter)) ?? [])
  return { status: examineCluster({ ...observation, routes }).status, read }
}

const claimsIn = (reports: readonly ServiceReport[]) =>
  reports.flatMap((report) => serviceClaimIn(report) ?? [])
