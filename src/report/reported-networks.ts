// Pure. Reads what the speakers know about addresses from their ConfigurationStates: networks, gateways and other machines.
import * as z from 'zod'
import { ReportedConflict, ReportedNetwork } from '../api/status-kinds.ts'
import type { NodeReport, NodeReports } from '../reconciler/controller/plan.ts'

const texts = z.array(z.string()).optional()
const conflict = ReportedConflict.pick({
  address: true,
  mac: true,
  isSilent: true,
  isSpeaker: true,
  answersOn: true,
})

/** A later version may add fields. */
const NodeState = z
  .object({
    status: z.object({
      node: z.string(),
      networks: z.array(ReportedNetwork.strip()).optional(),
      subnets: texts,
      gateways: texts,
      conflicts: z.array(conflict.strip()).optional(),
    }),
  })
  .transform(({ status: { node, ...report } }) => [node, report] as const)

export const networkReportIn = (state: unknown): readonly [string, NodeReport] | undefined =>
  NodeState.safeParse(state).data

export const networkReportsIn = (states: readonly unknown[] = []): NodeReports =>
  new Map(states.map(networkReportIn).filter((report) => report !== undefined))
