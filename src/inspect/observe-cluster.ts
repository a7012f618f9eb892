// Reads for `ferrule status` what the speakers of a cluster report about their BGP sessions, what controller and speakers
// report as invalid, and which speakers run.
import type { Client } from '../kube/client/client.ts'
import { listReports } from '../kube/cluster/layer2-holders.ts'
import type { SessionReport } from '../report/sessions-down.ts'
import type { ClusterObservation } from './cluster-status.ts'
import { listReportedStates } from './reported-problems.ts'
import { listSpeakers } from './speaker-readiness.ts'

export async function observeCluster(place: {
  readonly client: Client
  readonly namespace: string
  readonly signal: AbortSignal
}): Promise<ClusterObservation> {
  const at = Date.now()
  const [sessions, states, speakers] = await Promise.all([
    listReports<SessionReport>({ ...place, kind: 'BGPSessionState' }),
    listReportedStates(place),
    listSpeakers(place),
  ])
  if (!sessions) {
    throw new Error(
      `BGPSessionStates of namespace ${place.namespace} cannot be read: you need the permission to list them, and their CRD`,
    )
  }
  return { at, sessions, ...states, speakers }
}
