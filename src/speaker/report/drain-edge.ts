// The sources of a drain's evidence. Each loads its modules on demand, because most speakers are never drained.
import type { Client } from '../../kube/client/client.ts'
import { type ServiceReport, serviceClaimIn } from '../../kube/cluster/service-reports.ts'
import { WITHOUT_NET_RAW, whyNoLayer2 } from '../../l2/kernel/machine.ts'
import type { StateReport } from '../../report/reported-states.ts'
import type { SessionReport } from '../../report/session-states.ts'
import type { SpeakerReports } from '../../report/verdict/evidence.ts'
import type { DrainEdge } from './drain-watch.ts'

export interface ReportsPlace {
  /** Undefined for a folder. */
  readonly client: Client | undefined
  readonly objects: string
  readonly namespace: string
  readonly signal: AbortSignal
}

type Kind = 'BGPSessionState' | 'ConfigurationState' | 'ServiceL2Status'

export const openDrainEdge = (place: ReportsPlace): DrainEdge => ({
  loadTap,
  readReports: () => readSpeakerReports(place),
  countOpen,
})

const loadTap: DrainEdge['loadTap'] = async () => {
  const why = whyNoLayer2()
  if (why)
    throw new Error(why === WITHOUT_NET_RAW ? 'the speaker lacks the capability NET_RAW' : why)
  const { ArrivalTap } = await import('./arrival-tap.ts')
  return (question) => new ArrivalTap(question)
}

const countOpen: DrainEdge['countOpen'] = async (hasTcp, hasUdp) => {
  const { countConnections, whyUntracked } = await import('../../handover/connections.ts')
  const why = await whyUntracked()
  if (why) throw new Error(why)
  return (await countConnections(hasTcp, hasUdp)).values().reduce((sum, count) => sum + count, 0)
}

/** Leaves out the ServiceBGPStatuses, which number nodes times Services: a session that sends all its routes says enough. */
async function readSpeakerReports(place: ReportsPlace): Promise<SpeakerReports> {
  const { client } = place
  const { listSpeakers } = await import('../../kube/cluster/speaker-pods.ts')
  const [sessions, states, answers, speakers] = await Promise.all([
    readKind<SessionReport>(place, 'BGPSessionState'),
    readKind<StateReport>(place, 'ConfigurationState'),
    readKind<ServiceReport>(place, 'ServiceL2Status'),
    client && listSpeakers({ ...place, client }),
  ])
  const owners = answers?.flatMap((report) => serviceClaimIn(report) ?? [])
  // Speakers that run outside the cluster have no Pods.
  const pods = speakers?.length ? speakers : undefined
  return { isLive: client !== undefined, sessions, states, owners, speakers: pods }
}

async function readKind<Report>(place: ReportsPlace, kind: Kind): Promise<Report[] | undefined> {
  const { client, objects, namespace, signal } = place
  if (!client) return (await import('../../folder/status-folder.ts')).readReports(objects, kind, '')
  const { listReports } = await import('../../kube/cluster/layer2-holders.ts')
  return await listReports<Report>({ client, namespace, kind, signal })
}
