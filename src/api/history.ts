// Pure. The format of the cluster's history, which the leading controller stores. Later versions must read it, and an earlier
// one keeps the reasons and fields that it does not know.
import * as z from 'zod'

export const HISTORY_CONFIG_MAP = 'ferrule-history'

const names = z.array(z.string()).optional()

const historyEntry = z.object({
  /** Rises in the order of recording, which may differ from that of `at`. */
  id: z.int(),
  /** Milliseconds since 1970. */
  at: z.number().min(0).max(8e15),
  reason: z.string(),
  /** `namespace/name` */
  services: names,
  nodes: names,
  /** The neighbor of a session. */
  peer: z.string().optional(),
  /** Addresses, or the nodes that answer on layer 2. */
  from: names,
  to: names,
  cause: z.string().optional(),
  /** Of the fault that this entry ends, or of a gap. */
  durationMs: z.number().optional(),
  /** The fault began before this entry, with another cause. */
  isOngoing: z.boolean().optional(),
  /** The fault began while nobody recorded, so it is older than its entry, and longer than `durationMs`. */
  hasUnknownStart: z.boolean().optional(),
})
export type HistoryEntry = z.output<typeof historyEntry>

export const historySchema = z.object({
  /** The record has nothing from before this time. */
  beginsAt: z.number().min(0).max(8e15),
  writtenAt: z.number(),
  /** `acquireTime` of the writer's Lease. A leader with another one does not record. */
  term: z.string(),
  entries: z.array(historyEntry.loose() as z.ZodType<HistoryEntry>),
})
export type History = z.output<typeof historySchema>
