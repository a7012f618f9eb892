// Reads everything for the view of all nodes: the objects, what controller and speakers report, and which of them run. It
// contacts no speaker.
import {
  type ClusterFindings,
  type ClusterObservation,
  examineCluster,
} from '../report/cluster-status.ts'
import type { SessionReport } from '../report/session-states.ts'
import { buildWorld, type ReadWorldFlags, readClaims, type WorldRead } from './asked-world.ts'
import type { ObjectReader } from './object-reader.ts'
import { isNeededForVerdict } from './unread.ts'

export interface ClusterView {
  readonly findings: ClusterFindings
  /** Undefined when a kind may not be read that the verdict on Services needs. */
  readonly read?: WorldRead | undefined
}

/** There is a ServiceBGPStatus for each node and Service. More would take seconds, so the sessions are the evidence then. */
const ROUTE_REPORTS_MAX = 3_000
/** More names make the URL longer than some proxies allow. */
const NAMES_MAX = 50

export async function observeCluster(
  reader: ObjectReader,
  flags: ReadWorldFlags & { readonly ignoreExcludeLb: boolean },
): Promise<ClusterView> {
  const at = Date.now()
  const [objects, sessions, owners, controllers] = await Promise.all([
    reader.objects(),
    reader.reports<SessionReport>('BGPSessionState'),
    readClaims(reader, 'ServiceL2Status'),
    reader.controllers(),
  ])
  if (!sessions) {
    throw new Error(
      `BGPSessionStates of namespace ${flags.namespace} cannot be read: you need the permission to list them, and their CRD`,
    )
  }
  const built = buildWorld(objects, flags, reader)
  const { world, allocation, speakers, states } = built
  const read = built.unread.some(isNeededForVerdict) ? undefined : built
  const observation: ClusterObservation = {
    at,
    isLive: reader.isLive,
    sessions,
    states,
    speakers,
    controllers,
    ignoreExcludeLb: flags.ignoreExcludeLb,
    owners,
    objects: read && { world, plan: allocation },
  }
  if (read && allocation.decisions.length * Math.max(1, world.nodes.size) <= ROUTE_REPORTS_MAX) {
    const routes = await readClaims(reader, 'ServiceBGPStatus')
    return { findings: examineCluster({ ...observation, routes }), read }
  }
  const findings = examineCluster(observation)
  // Speakers may still announce these Services: with the last valid version of an object, or after its deletion.
  const { unreached = [], unconfirmed = [] } = findings.status
  const keys = [
    ...unreached.flatMap((some) => (some.addresses.length > 0 ? some.service : [])),
    ...unconfirmed,
  ]
  if (keys.length === 0) return { findings, read }
  const services = [...new Set(keys.map((key) => key.split('/')[1]!))]
  const isFew = services.length <= NAMES_MAX
  const hasErrors = world.problems.some((problem) => !built.unread.includes(problem))
  if (!isFew && !hasErrors) return { findings, read }
  const routes = await readClaims(reader, 'ServiceBGPStatus', isFew ? { services } : undefined)
  return { findings: examineCluster({ ...observation, routes, areRoutesPartial: isFew }), read }
}
