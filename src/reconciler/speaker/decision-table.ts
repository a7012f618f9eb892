// Pure. Keeps one row for each Service of type LoadBalancer from pass to pass, so that a pass costs time only for changed
// Services. The table starts again when any field of its context changes. A new table gives the same rows.
import type { EndpointSlice, Service } from '../../api/core.ts'
import type { Labels } from '../../api/fields/selector.ts'
import { hasSameFields } from '../../config/incremental/memoize.ts'
import { keepIdentity } from '../../config/incremental/same.ts'
import { type KeyedRow, rowOf, withRows } from '../../config/incremental/sorted-lists.ts'
import { changedKeys } from '../../config/incremental/sorted-map.ts'
import type { World } from '../../config/world.ts'
import type { Address } from '../../net/address.ts'
import { runAtOnce, StepMeter, type Steps } from '../../tasks/steps.ts'
import type { AnnounceReason } from './announce-reasons.ts'

/** Everything that a decision knows about its Service. All other inputs are in the context. */
export interface ServiceInput<Extra = never> {
  /** `namespace/name` */
  readonly key: string
  readonly service: Service
  readonly slices: readonly EndpointSlice[]
  /** Only if it shares an address. */
  readonly place?: SharedPlace | undefined
  readonly extra?: Extra | undefined
}

/** The effect of the other Services of an address on one Service, in one protocol. See `shared-nodes.ts`. */
export interface SharedPlace {
  /** No node announces the Service. */
  readonly bar?: SharingBar
  /** Only of a guest. These labels choose its BGPAdvertisements, so that it cannot change the routes of the host. */
  readonly hostLabels?: Labels
  /** On layer 2, the election of this address counts for all Services. */
  readonly electedBy?: Address
  /** Only if the Services have different Pods. */
  readonly chosen?: SharedNodes | undefined
}

export type SharingBar = Extract<AnnounceReason, 'noIPAllocated' | 'sharersElsewhere'>

/** The nodes that may announce a shared address, and the keys of the Services that they serve. */
export interface SharedNodes {
  readonly nodes: ReadonlySet<string>
  readonly served: ReadonlySet<string>
}

/** By the key of each Service that shares an address. */
export type SharedPlaces = ReadonlyMap<string, SharedPlace>

interface ServiceObjects extends Pick<World, 'services' | 'slices'> {
  readonly places?: SharedPlaces
}

interface TableObjects<Extra> extends Required<ServiceObjects> {
  readonly extras: ReadonlyMap<string, Extra>
}

const NONE: ReadonlyMap<string, never> = new Map<string, never>()
/** More rows take several steps. */
const FEW_ROWS = 1_000

export class DecisionTable<Context extends object, Row extends KeyedRow, Extra = never> {
  readonly #decide: (context: Context, input: ServiceInput<Extra>) => Row | undefined
  #context: Context | undefined
  #objects: TableObjects<Extra> | undefined
  #rows: readonly Row[] = []

  /** `decide` returns undefined for a Service that needs no row. */
  constructor(decide: (context: Context, input: ServiceInput<Extra>) => Row | undefined) {
    this.#decide = decide
  }

  /** Sorted by key. The same list while its rows are the same. `extras` has one more input for some Services, by key. */
  of(
    context: Context,
    objects: ServiceObjects,
    extras?: ReadonlyMap<string, Extra>,
  ): readonly Row[] {
    return runAtOnce(this.inSteps(context, objects, extras))
  }

  /** As `of`. A few changed Services take one step. */
  *inSteps(
    context: Context,
    { services, slices, places = NONE }: ServiceObjects,
    extras: ReadonlyMap<string, Extra> = NONE,
    meter = new StepMeter(),
  ): Steps<readonly Row[]> {
    const before = hasSameFields(this.#context, context) ? this.#objects : undefined
    const changed = before
      ? changedKeys(before.services, services)
          .union(changedKeys(before.slices, slices))
          .union(changedKeys(before.places, places))
          .union(changedKeys(before.extras, extras))
      : services.keys()
    const build = (key: string, last: Row | undefined): Row | undefined => {
      const service = services.get(key)
      if (service?.spec.type !== 'LoadBalancer') return undefined
      const input = {
        key,
        service,
        slices: slices.get(key) ?? [],
        place: places.get(key),
        extra: extras.get(key),
      }
      const row = this.#decide(context, input)
      // Most changes of endpoints change no decision. An edited Service gets a new row, because it may be another one.
      return before?.services.get(key) === service ? keepIdentity(last, row) : row
    }
    const keys = [...changed]
    const rows = before ? this.#rows : []
    const built = new Map<string, Row | undefined>()
    // Other loops begin their passes in the same turn.
    if (keys.length > FEW_ROWS) yield
    for (const key of keys) {
      if (meter.isStepOver()) yield
      built.set(key, build(key, rowOf(rows, key)))
    }
    this.#rows = withRows(rows, keys, (key) => built.get(key))
    this.#context = context
    this.#objects = { services, slices, places, extras }
    return this.#rows
  }
}
