// Pure. Parses the fields of the speaker's /plan.json that `ferrule status` needs.

import * as z from 'zod'
import { Condition } from '../api/fields/condition.ts'
import { ReportedConflict } from '../api/status-kinds.ts'
import {
  type ObservedSessions,
  type PeerSession,
  peerSessions,
  placeKey,
} from '../frr/sessions/sessions.ts'
import type { SettingsInUse } from '../frr/sessions/settings-in-use.ts'
import type { AnnounceReason } from '../reconciler/speaker/announce-reasons.ts'
import type { FrrModel } from '../render/model.ts'
import type { NodeCondition } from '../report/node-conditions.ts'
import type { SpeakerContact } from '../report/speaker-contacts.ts'
import type { UnreachedService } from '../report/verdict/unreached.ts'

const reason = z.string().transform((word) => word as AnnounceReason)
const unanswered = z
  .array(
    z.object({
      address: z.string(),
      why: z.string(),
      because: z.literal('addressOfGateway').exactOptional(),
    }),
  )
  .exactOptional()
const Decision = z.discriminatedUnion('announce', [
  z.object({
    announce: z.literal(true),
    interfaces: z.array(z.string()).default([]),
    unanswered,
  }),
  z.object({
    announce: z.literal(false),
    because: reason,
    owner: z.string().exactOptional(),
    detail: z.string().exactOptional(),
    isUnadvertised: z.literal(true).exactOptional(),
    unanswered,
  }),
])
const Spread = z.object({
  slots: z.array(z.object({ addresses: z.array(z.string()), l2: Decision })).exactOptional(),
  isUnspread: z.literal(true).exactOptional(),
})
const Service = z.object({
  key: z.string(),
  addresses: z.array(z.string()),
  bgp: Decision,
  l2: z.intersection(Decision, Spread).optional(),
})
const family = z.union([z.literal(4), z.literal(6)])
const Neighbor = z.object({
  id: z.string(),
  name: z.string(),
  families: z.array(family),
  connectSeconds: z.number(),
  peer: z.object({
    name: z.string(),
    peerPort: z.number(),
    timers: z.object({ keepaliveSeconds: z.number(), holdSeconds: z.number() }),
    bfd: z.object({ name: z.string() }).optional(),
  }),
})
const Network = z.object({
  family,
  class: z.object({
    members: z
      .record(z.string(), z.unknown())
      .transform((members) => new Map(Object.entries(members))),
  }),
})
const Router = z.object({
  vrf: z.string(),
  neighbors: z.array(Neighbor),
  networks: z.array(Network),
})
const Problem = z.object({
  kind: z.string(),
  namespace: z.string(),
  name: z.string(),
  path: z.string(),
  code: z.string(),
  message: z.string(),
})
const Speaker = z.object({
  node: z.string(),
  services: z.array(Service),
  frr: z.object({ routers: z.array(Router) }),
  bgpStatuses: z.array(z.object({ service: z.string(), receivedBy: z.array(z.string()) })),
  l2: z
    .object({
      statuses: z.array(
        z.object({
          service: z.string(),
          interfaces: z.array(z.string()),
          addresses: z.array(z.string()).exactOptional(),
        }),
      ),
    })
    .optional(),
  problems: z.array(Problem),
  conflicts: z.array(ReportedConflict.extend({ node: z.string() }).loose()).optional(),
})
const Plans = z.object({ speaker: Speaker })

export type ServedPlan = z.output<typeof Speaker>

export const readServedPlan = (text: string): ServedPlan => Plans.parse(JSON.parse(text)).speaker

const Pending = z.object({ setting: z.string(), inUse: z.string(), configured: z.string() })
const SessionSettings = z.object({
  peer: z.string(),
  vrf: z.string().default('default'),
  since: z.number().optional(),
  because: z.string().optional(),
  reason: z.string().optional(),
  remedy: z.string().optional(),
  holdTime: z
    .object({
      seconds: z.number(),
      configuredSeconds: z.number(),
      isOfNeighbor: z.boolean().exactOptional(),
      isFallback: z.literal(true).exactOptional(),
    })
    .exactOptional(),
  pending: z.array(Pending).exactOptional(),
})
const Speakers = z.object({
  total: z.number(),
  heard: z.number(),
  rows: z.array(
    z.object({
      node: z.string().exactOptional(),
      address: z.string(),
      isHeard: z.boolean(),
      since: z.number(),
    }),
  ),
})
const Unreached = z.object({
  service: z.string(),
  addresses: z.array(z.string()),
  reason: z.string().transform((word) => word as UnreachedService['reason']),
  text: z.string(),
  remedy: z.string(),
  detail: z.string().exactOptional(),
  only: z.array(z.string()).exactOptional(),
  isUncertain: z.literal(true).exactOptional(),
})
const Trouble = z.object({ source: z.string(), subject: z.string(), text: z.string() })
const Report = z.object({
  troubles: z.array(Trouble).default([]),
  unreached: z.object({ rows: z.array(Unreached) }).optional(),
  speaker: z.object({
    sessions: z.object({ rows: z.array(SessionSettings) }),
    speakers: Speakers.exactOptional(),
    conditions: z.array(Condition.omit({ lastTransitionTime: true })).exactOptional(),
    passesTo: z.array(z.string()).exactOptional(),
    exclusion: z.string().exactOptional(),
  }),
})

/** Parses what only the speaker remembers, from its `/status.json`. */
export function readSpeakerMemory(text: string): SpeakerMemory {
  const { speaker, troubles, unreached } = Report.parse(JSON.parse(text))
  const { sessions, ...others } = speaker
  return {
    ...others,
    settings: new Map(sessions.rows.map((row) => [placeKey(row), row])),
    // The command asks FRR itself.
    troubles: troubles.flatMap(({ subject, text, source }) =>
      source === 'frr' ? [] : `${subject} ${text}`,
    ),
    unreached: unreached?.rows ?? [],
  }
}

export function sessionsOf({ frr }: ServedPlan, seen: ObservedSessions): PeerSession[] {
  // `peerSessions` reads only the fields of the model that the schemas above parse.
  const sessions = peerSessions(frr as unknown as Pick<FrrModel, 'routers'>, seen)
  return sessions.map(({ settings: _, ...session }) => session)
}

/** The speaker alone knows this, neither FRR nor the plan. */
export interface SpeakerMemory {
  /** `placeKey` of a session that is up → the settings in use, as far as the speaker remembers them. */
  readonly settings: ReadonlyMap<string, RememberedSettings>
  readonly speakers?: SpeakerContacts
  /** About drain and hand-over. */
  readonly conditions?: readonly NodeCondition[]
  /** The nodes that get packets of moved connections from this one. */
  readonly passesTo?: readonly string[]
  /** Why this node announces nothing. */
  readonly exclusion?: string
  /** The causes that keep the speaker from its work. */
  readonly troubles?: readonly string[]
  /** The first thousand, faults first. */
  readonly unreached?: readonly UnreachedService[]
}

/** The speakers that this one hears over the gossip, itself included, and those that it should hear. */
export interface SpeakerContacts {
  readonly total: number
  readonly heard: number
  /** Those that this speaker does not hear come first. */
  readonly rows: readonly SpeakerContact[]
}

export interface RememberedSettings extends Partial<SettingsInUse> {
  /** When the session came up, in milliseconds since 1970. */
  readonly since?: number | undefined
  /** The cause that the speaker has found. */
  readonly because?: string | undefined
  readonly reason?: string | undefined
  readonly remedy?: string | undefined
}
