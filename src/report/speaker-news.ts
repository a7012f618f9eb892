// Pure. Reports what becomes of a Service on this node: log lines with MetalLB's event names, and Kubernetes
// events with MetalLB's reasons. Each transition is reported once, however often a pass runs.

import type { Service } from '../api/core.ts'
import { listChange } from '../config/incremental/sorted-lists.ts'
import type { World } from '../config/world.ts'
import { identityOf } from '../ipam/decision.ts'
import { involvedOf, type ObjectEvent } from '../kube/write/event-book.ts'
import type { Log } from '../program/log.ts'
import {
  ANNOUNCE_REASONS,
  type AnnounceReason,
  explainReason,
} from '../reconciler/speaker/announce-reasons.ts'
import {
  type AnnounceProtocol,
  answeredAddresses,
  type ServiceAnnouncement,
} from '../reconciler/speaker/announcements.ts'
import { type ServiceSentence, unansweredSentences } from './verdict/address-faults.ts'

type Services = Pick<World, 'services'>
/** With the decision of one protocol, or of both. */
type Announcement = Pick<ServiceAnnouncement, 'key' | 'addresses'> & Partial<ServiceAnnouncement>

interface Plan {
  readonly services: readonly Announcement[]
}

export interface SpeakerNewsOptions {
  readonly node: string
  readonly log: Log
  readonly record?: ((event: ObjectEvent) => void) | undefined
}

export interface BgpAssignmentOptions {
  /** Prefixes that FRR announced before this process started. */
  readonly announcedBefore: ReadonlySet<string>
  /** False in a cluster where an event for each node and Service would be too many. */
  readonly reportsEachService: boolean
}

/** The last reported announcements, with the Services of that time. */
interface Reported extends Services {
  readonly announcements: readonly Announcement[]
}

const NOTHING_REPORTED: Reported = { announcements: [], services: new Map() }

export class SpeakerNews {
  readonly #options: SpeakerNewsOptions
  /** Undefined until FRR has taken a plan. */
  #announcedByBgp: Reported | undefined
  #answeredOnLayer2 = NOTHING_REPORTED

  constructor(options: SpeakerNewsOptions) {
    this.#options = options
  }

  reportChanges(
    before: readonly Announcement[],
    after: readonly Announcement[],
    world: Services,
  ): void {
    for (const change of announcementChanges(before, after)) this.#reportChange(change, world)
  }

  /**
   * Call this when FRR runs the plan. `announcedBefore` has the prefixes that FRR announced before this process
   * started: FRR goes on while the speaker restarts, so a restart begins no announcement. A new Service on an
   * address that others used already cannot be told from those, and gets no event then.
   */
  reportBgpAssignments(
    plan: Plan,
    world: Services,
    { announcedBefore, reportsEachService }: BgpAssignmentOptions,
  ): void {
    const wasAnnounced = ({ bgp }: Announcement) =>
      bgp?.announce && bgp.routes.every(({ prefix }) => announcedBefore.has(prefix.text))
    const now = { announcements: plan.services, services: world.services }
    this.#announcedByBgp ??= { ...now, announcements: plan.services.filter(wasAnnounced) }
    if (reportsEachService) this.#reportAssigned('bgp', this.#announcedByBgp, now)
    this.#announcedByBgp = now
  }

  /** Call this when layer 2 answers for the plan. */
  reportLayer2Assignments(plan: Plan, world: Services): void {
    const now = { announcements: plan.services, services: world.services }
    this.#reportAssigned('layer2', this.#answeredOnLayer2, now)
    this.#answeredOnLayer2 = now
  }

  #reportAssigned(protocol: AnnounceProtocol, before: Reported, now: Reported): void {
    const { gone, fresh } = listChange(before.announcements, now.announcements)
    // A Service that is deleted and created again has another identity.
    const known = new Set(announcedIn(gone, before, protocol).map(identityOf))
    for (const service of announcedIn(fresh, now, protocol)) {
      if (known.has(identityOf(service))) continue
      const message = `announcing from node "${this.#options.node}" with protocol "${protocol}"`
      const involved = involvedOf(service)
      this.#options.record?.({ involved, type: 'Normal', reason: 'nodeAssigned', message })
    }
  }

  #reportChange(change: AnnouncementChange, world: Services): void {
    const { log } = this.#options
    const { key: service, protocol, addresses: ips } = change
    const fields = { service, ips, protocol }
    switch (change.kind) {
      case 'announced':
        log.info(
          { event: 'serviceAnnounced', ...fields, pool: change.pool },
          'service has IP, announcing',
        )
        return
      case 'withdrawn':
        log.info(
          { event: 'serviceWithdrawn', ...fields, reason: change.reason },
          'withdrawing service announcement',
        )
        return
      case 'failed':
        log.warn({ event: 'announceFailed', ...fields }, ANNOUNCE_REASONS[change.because])
        // Every node finds the other reasons, so each would send the same event.
        if (change.because === 'noInterface') this.#warnOfInterfaces(change, world)
    }
  }

  #warnOfInterfaces({ key, addresses, protocol }: AnnouncementChange, world: Services): void {
    for (const ip of addresses) {
      // MetalLB's sentence, to the letter: people search for it.
      const message = `the interfaces specified by LB IP "${ip}" doesn't exist in assigned node "${this.#options.node}" with protocol "${protocol}"`
      this.#warn(key, 'announceFailed', message, world)
    }
  }

  /** Warns the users of an address that another machine has. The layer 2 responder writes the log line. */
  reportConflicts(conflicts: readonly ServiceSentence[], world: Services): void {
    for (const { service, sentence } of conflicts) {
      this.#warn(service, 'addressConflict', sentence, world)
    }
  }

  /** Warns once of each address that this node is elected for and cannot answer for, and again if the reason changes. */
  reportUnanswered(before: Plan | undefined, after: Plan, world: Services): void {
    const { node, log } = this.#options
    const { gone, fresh } = listChange(before?.services ?? [], after.services)
    const known = new Set(
      unansweredSentences(gone, node).map(({ service, sentence }) => service + sentence),
    )
    for (const { service, sentence } of unansweredSentences(fresh, node)) {
      if (known.has(service + sentence)) continue
      log.warn({ event: 'announceFailed', service, protocol: 'layer2' }, sentence)
      this.#warn(service, 'announceFailed', sentence, world)
    }
  }

  #warn(key: string, reason: string, message: string, world: Services): void {
    const service = world.services.get(key)
    if (!service) return
    this.#options.record?.({ involved: involvedOf(service), type: 'Warning', reason, message })
  }
}

function announcedIn(
  announcements: readonly Announcement[],
  { services }: Services,
  protocol: AnnounceProtocol,
): Service[] {
  return announcements.flatMap((announcement) => {
    const decision = protocol === 'bgp' ? announcement.bgp : announcement.l2
    return (decision?.announce && services.get(announcement.key)) || []
  })
}

/** Reasons that need a user to act. The others are an ordinary state of a node, and are not reported. */
const FAILURES = ['noInterface', 'sharedIPWithServiceSelector', 'sharersElsewhere'] as const
type AnnounceFailure = (typeof FAILURES)[number]

export type AnnouncementChange = {
  /** `namespace/name` of the Service. */
  readonly key: string
  readonly protocol: AnnounceProtocol
  readonly addresses: readonly string[]
} & (
  | { readonly kind: 'announced'; readonly pool: string }
  | { readonly kind: 'withdrawn'; readonly reason: string }
  | { readonly kind: 'failed'; readonly because: AnnounceFailure }
)

/** Relies on an unchanged Service having the same object in both lists. */
export function announcementChanges(
  before: readonly Announcement[],
  after: readonly Announcement[],
): AnnouncementChange[] {
  const { gone, fresh } = listChange(before, after)
  const known = new Map(gone.map((announcement) => [announcement.key, announcement]))
  const changes: AnnouncementChange[] = []
  for (const announcement of fresh) {
    changes.push(...changesOf(announcement.key, known.get(announcement.key), announcement))
    known.delete(announcement.key)
  }
  return [
    ...changes,
    ...[...known.values()].flatMap((gone) => changesOf(gone.key, gone, undefined)),
  ]
}

function changesOf(
  key: string,
  last: Announcement | undefined,
  next: Announcement | undefined,
): AnnouncementChange[] {
  return [...changeOf(key, 'bgp', last, next), ...changeOf(key, 'layer2', last, next)]
}

function changeOf(
  key: string,
  protocol: AnnounceProtocol,
  last: Announcement | undefined,
  next: Announcement | undefined,
): AnnouncementChange[] {
  const before = stateOf(last, protocol)
  const { addresses, pool, because, sentence, digest } = stateOf(next, protocol)
  if (before.digest === digest) return []
  if (pool !== undefined) return [{ kind: 'announced', key, protocol, addresses, pool }]
  const changes: AnnouncementChange[] = []
  if (before.pool !== undefined) {
    const reason = sentence ?? 'serviceDeleted'
    changes.push({ kind: 'withdrawn', key, protocol, addresses: before.addresses, reason })
  }
  const failure = FAILURES.find((failure) => failure === because)
  if (failure) changes.push({ kind: 'failed', key, protocol, addresses, because: failure })
  return changes
}

interface AnnouncementState {
  readonly addresses: readonly string[]
  /** Undefined while the Service is not announced. */
  readonly pool?: string
  readonly because?: AnnounceReason
  readonly sentence?: string
  /** Changes exactly when there is something to report. */
  readonly digest: string
}

const NOT_ANNOUNCED: AnnouncementState = { addresses: [], digest: '' }

function stateOf(
  announcement: Announcement | undefined,
  protocol: AnnounceProtocol,
): AnnouncementState {
  const decision = protocol === 'bgp' ? announcement?.bgp : announcement?.l2
  if (!announcement || !decision) return NOT_ANNOUNCED
  const { addresses } = announcement
  if (decision.announce) {
    const own = protocol === 'bgp' ? addresses : answeredAddresses(announcement)
    return { addresses: own, pool: decision.pool, digest: `announced ${own.join()}` }
  }
  const { because } = decision
  const isFailure = FAILURES.some((failure) => failure === because)
  const digest = isFailure ? `${because} ${addresses.join()}` : ''
  return { addresses, because, sentence: explainReason(decision), digest }
}
