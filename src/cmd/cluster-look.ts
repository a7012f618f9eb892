// Reads for `ferrule status` what the speakers of a cluster report about their BGP sessions, what controller and speakers
// report as invalid, and which speakers run.
import type { Client } from '../kube/client.ts'
import { listReports } from '../kube/layer2-holders.ts'
import { listReportedProblems } from '../kube/reported-problems.ts'
import { listSpeakers } from '../kube/speaker-readiness.ts'
import type { SessionReport } from '../reconciler/sessions/sessions-down.ts'
import type { ClusterObservation } from '../status/cluster-status.ts'

export async function lookAtCluster(place: {
  readonly client: Client
  readonly namespace: string
  readonly signal: AbortSignal
}): Promise<ClusterObservation> {
  const at = Date.now()
  const [sessions, problems, speakers] = await Promise.all([
    listReports<SessionReport>({ ...place, kind: 'BGPSessionState' }),
    listReportedProblems(place),
    listSpeakers(place),
  ])
  if (!sessions) {
    throw new Error(
      `BGPSessionStates of namespace ${place.namespace} cannot be read: you need the permission to list them, and their CRD`,
    )
  }
  return { at, sessions, problems, speakers }
}
