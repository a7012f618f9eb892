// Pure. Decides what happens to an event about an object: a new Event, a higher count in an existing one, or
// nothing when the object has had too many. The limits are those of client-go, and so the same as MetalLB's.
import type { Service } from '../../api/core.ts'
import type { ObjectRef } from '../../config/problem.ts'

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
const OBJECTS_MAX = 4_096

interface Similar {
  readonly messages: readonly string[]
  readonly since: number
}

interface ObjectHistory {
  readonly uid: string | undefined
  /** The events that the object may still have, as in a token bucket, and the time of this number. */
  tokens: number
  at: number
  /** By type and reason. */
  readonly similar: Map<string, Similar>
  /** The latest `BURST`, by type, reason and message. */
  readonly recorded: Map<string, RecordedEvent>
}

export class EventBook {
  readonly #objects = new Map<string, ObjectHistory>()
  readonly #process: string
  #number = 0

  /** `process` is a part of each Event's name, and makes it unique among all processes. */
  constructor(process: string) {
    this.#process = process
  }

  decide(event: ObjectEvent, now: number): EventDecision {
    const history = this.#historyOf(event.involved, now)
    // A clock that was set back must not silence an object until it has caught up.
    const tokens = Math.min(BURST, history.tokens + Math.abs(now - history.at) / REFILL_MS)
    if (tokens < 1) return { kind: 'drop' }
    history.tokens = tokens - 1
    history.at = now

    const isCombined = isOneOfMany(history, event, now)
    const message = isCombined ? `(combined from similar events): ${event.message}` : event.message
    const key = isCombined ? groupOf(event) : `${groupOf(event)} ${event.message}`
    const known = history.recorded.get(key)
    const recorded: RecordedEvent = known
      ? { ...known, message, count: known.count + 1, last: now }
      : { ...event, message, name: this.#name(event, now), count: 1, first: now, last: now }
    setAsNewest(history.recorded, key, recorded, BURST)
    return { kind: known ? 'count' : 'create', event: recorded }
  }

  /** Call this when an Event could not be written, so that the next one is created again. */
  forget({ involved, name }: RecordedEvent): void {
    const recorded = this.#objects.get(keyOf(involved))?.recorded
    for (const [key, event] of recorded ?? []) if (event.name === name) recorded!.delete(key)
  }

  /** Call this when an object is deleted. */
  forgetObject(object: ObjectRef): void {
    this.#objects.delete(keyOf(object))
  }

  #historyOf(involved: InvolvedObject, at: number): ObjectHistory {
    const { uid } = involved
    let history = this.#objects.get(keyOf(involved))
    if (!history || history.uid !== uid) {
      history = { uid, tokens: BURST, at, similar: new Map(), recorded: new Map() }
    }
    setAsNewest(this.#objects, keyOf(involved), history, OBJECTS_MAX)
    return history
  }

  /** Several nodes may report the same object in the same millisecond, so the time is not enough. */
  #name({ involved }: ObjectEvent, now: number): string {
    const number = (this.#number++).toString(16)
    return `${involved.name.slice(0, 200)}.${now.toString(16)}.${this.#process}${number}`
  }
}

const keyOf = ({ kind, namespace, name }: ObjectRef): string => `${kind}/${namespace}/${name}`

/** Events of one object and group differ only in their message. */
const groupOf = ({ type, reason }: ObjectEvent): string => `${type} ${reason}`

function isOneOfMany({ similar }: ObjectHistory, event: ObjectEvent, now: number): boolean {
  const before = similar.get(groupOf(event))
  const isOver = !before || Math.abs(now - before.since) > SIMILAR_MS
  const messages = isOver ? [] : before.messages
  const isKnown = messages.includes(event.message)
  if (isKnown || messages.length >= SIMILAR_MAX) return !isKnown
  const since = isOver ? now : before.since
  similar.set(groupOf(event), { messages: messages.concat(event.message), since })
  return false
}

/** Drops the oldest entry of a full map. */
function setAsNewest<T>(map: Map<string, T>, key: string, value: T, sizeMax: number): void {
  map.delete(key)
  map.set(key, value)
  if (map.size > sizeMax) map.delete(map.keys().next().value!)
}
