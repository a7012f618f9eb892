// Pure. Decides what happens to an event about an object: a new Event, a higher count in an existing one, or
// nothing when the object has had too many. The limits are those of client-go, and so the same as MetalLB's.
import type { Service } from '../../api/core.ts'

export interface InvolvedObject {
  /** Absent: `v1`. */
  readonly apiVersion?: string
  readonly kind: string
  readonly namespace: string
  readonly name: string
  readonly uid?: string
}

export const involvedOf = ({ kind, metadata }: Service): InvolvedObject => ({
  kind,
  namespace: metadata.namespace ?? '',
  name: metadata.name,
  ...(metadata.uid === undefined ? {} : { uid: metadata.uid }),
})

export interface ObjectEvent {
  readonly involved: InvolvedObject
  readonly type: 'Normal' | 'Warning'
  readonly reason: string
  readonly message: string
}

/** An Event to create or update in the API. */
export interface RecordedEvent extends ObjectEvent {
  readonly name: string
  readonly count: number
  /** Milliseconds since the epoch. */
  readonly first: number
  readonly last: number
}

export type EventDecision =
  | { readonly kind: 'create' | 'count'; readonly event: RecordedEvent }
  /** The object has had too many events lately. */
  | { readonly kind: 'drop' }

/** An object may have so many events at once, and then one more per `REFILL_MS`. */
const BURST = 25
const REFILL_MS = 5 * 60_000
/** After so many events that differ only in their message, the next ones share one Event. */
const SIMILAR_MAX = 10
const SIMILAR_MS = 10 * 60_000
/** The size of each map below. */
const REMEMBERED_MAX = 4_096

/** The events that an object may still have, as in a token bucket. */
interface Bucket {
  readonly tokens: number
  readonly at: number
}
interface Similar {
  readonly messages: ReadonlySet<string>
  readonly since: number
}

export class EventBook {
  readonly #recorded = new Recent<RecordedEvent>()
  readonly #buckets = new Recent<Bucket>()
  readonly #similar = new Recent<Similar>()
  readonly #process: string
  #number = 0

  /** `process` is a part of each Event's name, and makes it unique among all processes. */
  constructor(process: string) {
    this.#process = process
  }

  decide(event: ObjectEvent, now: number): EventDecision {
    const source = sourceOf(event)
    const bucket = this.#buckets.get(source) ?? { tokens: BURST, at: now }
    // A clock that was set back must not silence an object until it has caught up.
    const tokens = Math.min(BURST, bucket.tokens + Math.abs(now - bucket.at) / REFILL_MS)
    if (tokens < 1) return { kind: 'drop' }
    this.#buckets.set(source, { tokens: tokens - 1, at: now })

    const isCombined = this.#isOneOfMany(event, now)
    const message = isCombined ? `(combined from similar events): ${event.message}` : event.message
    const key = isCombined ? groupOf(event) : `${groupOf(event)} ${event.message}`
    const known = this.#recorded.get(key)
    const recorded: RecordedEvent = known
      ? { ...known, message, count: known.count + 1, last: now }
      : { ...event, message, name: this.#name(event, now), count: 1, first: now, last: now }
    this.#recorded.set(key, recorded)
    return { kind: known ? 'count' : 'create', event: recorded }
  }

  /** Call this when an Event could not be written, so that the next one is created again. */
  forget({ name }: RecordedEvent): void {
    this.#recorded.deleteWhere((event) => event.name === name)
  }

  #isOneOfMany(event: ObjectEvent, now: number): boolean {
    const group = groupOf(event)
    const before = this.#similar.get(group)
    const isOver = !before || Math.abs(now - before.since) > SIMILAR_MS
    const messages = new Set(isOver ? [] : before.messages)
    if (messages.size < SIMILAR_MAX) messages.add(event.message)
    this.#similar.set(group, { messages, since: isOver ? now : before.since })
    return messages.size >= SIMILAR_MAX && !messages.has(event.message)
  }

  /** Several nodes may report the same object in the same millisecond, so the time is not enough. */
  #name({ involved }: ObjectEvent, now: number): string {
    const number = (this.#number++).toString(16)
    return `${involved.name.slice(0, 200)}.${now.toString(16)}.${this.#process}${number}`
  }
}

const sourceOf = ({ involved: { kind, namespace, name, uid } }: ObjectEvent): string =>
  [kind, namespace, name, uid].join('/')

/** Events of one group differ only in their message. */
const groupOf = (event: ObjectEvent): string => `${sourceOf(event)} ${event.type} ${event.reason}`

/** A map that drops the oldest entry when it is full. */
class Recent<T> {
  readonly #map = new Map<string, T>()

  get(key: string): T | undefined {
    return this.#map.get(key)
  }

  set(key: string, value: T): void {
    this.#map.delete(key)
    this.#map.set(key, value)
    const oldest = this.#map.size > REMEMBERED_MAX ? this.#map.keys().next().value : undefined
    if (oldest !== undefined) this.#map.delete(oldest)
  }

  deleteWhere(isSelected: (value: T) => boolean): void {
    for (const [key, value] of this.#map) if (isSelected(value)) this.#map.delete(key)
  }
}
