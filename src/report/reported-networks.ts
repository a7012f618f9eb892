// Pure. The networks of the nodes, from their ConfigurationStates.
import * as z from 'zod'
import { ReportedNetwork } from '../api/status-kinds.ts'
import type { NetworkReports } from '../ipam/network-choice.ts'

/** A later version may add fields. */
const NodeReport = z
  .object({
    status: z.object({ node: z.string(), networks: z.array(ReportedNetwork.strip()).optional() }),
  })
  .transform(({ status: { node, networks = [] } }) => [node, networks] as const)

export const networkReportIn = (state: unknown) => NodeReport.safeParse(state).data

export const networkReportsIn = (states: readonly unknown[] = []): NetworkReports =>
  new Map(states.map(networkReportIn).filter((report) => report !== undefined))
