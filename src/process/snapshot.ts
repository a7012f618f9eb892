// Pure. Turns changes of objects into a World, the input of every plan. Keeps all objects, the last valid version of
// each, and the resolved configuration, so that a pass costs time for each change and not for each object.
import type { EndpointSlice, Namespace, Node, Service } from '../api/core.ts'
import type { Labels } from '../api/fields/selector.ts'
import type { AnyObject, BgpPeer, KindName, ObjectsByKind, RawObject } from '../api/kinds.ts'
import { hasSameText, withForce } from '../config/acceptance.ts'
import { memoize } from '../config/incremental/memoize.ts'
import { keepIdentity, sameValue } from '../config/incremental/same.ts'
import { SortedMap } from '../config/incremental/sorted-map.ts'
import { gatewayQueryOf, needsValues } from '../config/node-values.ts'
import {
  type ConfigKind,
  type ConfigObjects,
  type HomeNamespaces,
  type IgnoredKinds,
  isIgnored,
  isInNamespace,
  OWN_KINDS,
  type OwnKind,
  refOfKind,
} from '../config/objects.ts'
import {
  compareProblems,
  isOfRawText,
  keyInKind,
  type ObjectRef,
  type Problem,
  refKey,
} from '../config/problem.ts'
import { warningsOnTexts } from '../config/raw-text/admission.ts'
import { remarksOn } from '../config/remarks.ts'
import { type Accepted, type Resolution, resolveConfig } from '../config/resolve.ts'
import { acceptedBefore, parseStored, withUnread } from '../config/stored-objects.ts'
import {
  installedLogLevelIn,
  labelsOfNode,
  serviceKeyOfSlice,
  type World,
} from '../config/world.ts'
import type { ObjectChange } from '../kube/source.ts'
import { type GatewayQuery, printGatewayQuery } from '../net/default-routes.ts'
import type { GatewaysByQuery } from './gateway-watch.ts'

const CONFIG_KINDS: ReadonlySet<string> = new Set<ConfigKind>([
  ...OWN_KINDS,
  'Secret',
  'Node',
  'Namespace',
  'ConfigMap',
])
/** `resolve` keeps the last accepted version of these kinds by itself, so a rejected object is dropped here. */
const KEPT_BY_RESOLVE: ReadonlySet<string> = new Set<string>([...OWN_KINDS, 'ConfigMap'])

export interface SnapshotOptions extends HomeNamespaces, IgnoredKinds {
  /** `--lb-class` */
  readonly lbClass: string
  /** `--layer2-only` */
  readonly layer2Only?: boolean | undefined
  /** The objects that the last process accepted, from `storedObjectsOf`. They stay in force like those of this one. */
  readonly stored?: readonly RawObject[] | undefined
  /** Asked once, with the first objects. If true, `stored` does not count. */
  readonly isOfOtherCluster?: ((found: ConfigObjects) => boolean) | undefined
  /** The node of a speaker. */
  readonly node?: string | undefined
  /** Whether the object may exist although the source reports none. */
  readonly isUnread?: ((ref: ObjectRef) => boolean) | undefined
}

export class WorldSnapshot {
  readonly #options: HomeNamespaces & Pick<SnapshotOptions, 'lbClass'>
  readonly #ignored: IgnoredKinds
  readonly #layer2Only: boolean | undefined
  readonly #isUnread: (ref: ObjectRef) => boolean
  /** Undefined once every object has been read. From then on the source keeps those that it cannot read. */
  #stored: ConfigObjects | undefined
  readonly #isOfOtherCluster: SnapshotOptions['isOfOtherCluster']
  #acceptedBefore: World['acceptedBefore']
  /** Every object by kind, then by `namespace/name`. */
  readonly #objects = new Map<string, SortedMap<AnyObject>>()
  readonly #rejected = new Map<string, readonly Problem[]>()
  readonly #unknownFields = new Map<string, readonly Problem[]>()
  #warningsOnTexts: readonly Problem[] = []
  #slices = new SortedMap<readonly EndpointSlice[]>()
  #sourceProblems: readonly Problem[] = []
  #deleted: ReadonlySet<string> = new Set()
  #rejectedBefore = new Set<string>()
  #deletedPools: ReadonlySet<string> | undefined
  #resolution: Resolution | undefined
  #isStale = true
  readonly #node: string | undefined
  readonly #needingValues = memoize(
    (peers: SortedMap<BgpPeer>, namespace: string, labels: Labels) =>
      [...peers.values()].filter((peer) => needsValues(peer, namespace, labels)),
  )
  readonly #apiAddressesOf = memoize((pods: SortedMap<ObjectsByKind['Pod']>, namespace: string) => {
    const own = [...pods.values()].filter((pod) => isInNamespace(pod, namespace))
    return [...new Set(own.flatMap(({ addresses }) => addresses))].sort()
  })
  #gateways: GatewaysByQuery = new Map()
  /** The same list until one of them changes, because a speaker plans again for each new one. */
  #problems: readonly Problem[] | undefined
  #remarks: readonly Problem[] | undefined

  constructor({
    namespace,
    frrk8sNamespace,
    lbClass,
    ignoreFrrConfigurations,
    layer2Only,
    stored: all,
    isOfOtherCluster,
    isUnread = () => false,
    node,
  }: SnapshotOptions) {
    this.#options = { namespace, frrk8sNamespace, lbClass }
    this.#ignored = { ignoreFrrConfigurations }
    this.#layer2Only = layer2Only
    const stored = all?.filter(({ kind }) => !isIgnored(kind, this.#ignored))
    this.#isUnread = isUnread
    this.#node = node
    this.#isOfOtherCluster = isOfOtherCluster
    this.#stored = stored && parseStored(stored, namespace)
    this.#acceptedBefore =
      stored && (() => acceptedBefore(parseStored(stored, namespace), this.#configObjects()))
  }

  /**
   * `sourceProblems` are all current problems of the source, see `Source.problems`. `deleted` has the `refKey` of each
   * object whose deletion is held back.
   */
  update(
    changes: readonly ObjectChange[],
    sourceProblems: readonly Problem[] = [],
    deleted: ReadonlySet<string> = new Set(),
  ): void {
    if (!sameValue(deleted, this.#deleted)) this.#isStale = true
    this.#deleted = deleted
    const edits = new Map<string, [string, AnyObject | undefined][]>()
    for (const change of changes) {
      const { kind } = change.ref
      if (isIgnored(kind, this.#ignored)) continue
      if (this.#note(change)) this.#isStale = true
      if (change.problems && !KEPT_BY_RESOLVE.has(kind)) continue
      edits.getOrInsert(kind, []).push([keyInKind(change.ref), change.object])
    }
    for (const [kind, list] of edits) {
      if (kind === 'EndpointSlice') this.#updateSlices(list)
      this.#objects.set(kind, this.#all(kind as KindName).with(list) as SortedMap<AnyObject>)
    }
    if (!sameList(sourceProblems, this.#sourceProblems)) {
      this.#sourceProblems = sourceProblems
      this.#problems = undefined
    }
    // The source may be able to read all objects by now.
    if (this.#stored) this.#isStale = true
  }

  /** The default gateways that the BGPPeers of the speaker's node ask for. */
  gatewayQueries(): GatewayQuery[] {
    return this.#peersWithValues().flatMap(({ spec }) => gatewayQueryOf(spec) ?? [])
  }

  setGateways(gateways: GatewaysByQuery): void {
    if (!sameValue(gateways, this.#gateways)) this.#isStale = true
    this.#gateways = gateways
  }

  #peersWithValues(): readonly BgpPeer[] {
    if (this.#node === undefined) return []
    const labels = labelsOfNode(this.#all('Node'), this.#node)
    return this.#needingValues(this.#all('BGPPeer'), this.#options.namespace, labels)
  }

  world(now: number): World {
    const { config, problems, accepted } = this.#resolve()
    // A namespace of frr-k8s that cannot be read is only a warning, unless objects from there are in force.
    const isUsed = accepted.objects.FRRConfiguration.size > 0
    const ofSource = this.#sourceProblems.map((problem) =>
      isUsed && problem.kind === 'API' ? asError(problem) : problem,
    )
    this.#problems ??= [
      ...ofSource.filter(({ severity }) => !severity),
      ...[...this.#rejected.values()].flat().filter(({ kind }) => !CONFIG_KINDS.has(kind)),
      ...withForce(problems, accepted.objects, this.#options),
    ].sort(compareProblems)
    const warnings = ofSource.filter(({ severity }) => severity)
    const unknownFields = [...this.#unknownFields.values()].flat()
    return {
      now,
      ...this.#options,
      // A rejected object is not among them; its last accepted version is.
      installedLogLevel: installedLogLevelIn((kind) => this.#all(kind).values(), this.#options),
      config,
      accepted,
      acceptedBefore: this.#acceptedBefore,
      deletedPools: this.#deletedPools,
      storedPools: this.#all('IPAddressPool'),
      apiAddresses: this.#apiAddressesOf(this.#all('Pod'), this.#options.namespace),
      problems: this.#problems,
      apiWarnings: warnings.filter(({ kind }) => kind === 'API'),
      objectWarnings: [...unknownFields, ...this.#warningsOnTexts],
      remarks: () => [
        ...warnings,
        ...unknownFields,
        ...(this.#remarks ??= this.#remarksOnObjects()),
      ],
      secrets: this.#node === undefined ? () => [...this.#all('Secret').values()] : undefined,
      services: this.#all('Service') as ReadonlyMap<string, Service>,
      slices: this.#slices,
      nodes: this.#all('Node') as ReadonlyMap<string, Node>,
      namespaces: this.#all('Namespace') as ReadonlyMap<string, Namespace>,
    }
  }

  /** A deleted pool counts longer than its advertisement, and nobody needs advice on a deleted object. */
  #remarksOnObjects(): Problem[] {
    const remarks = this.#withoutRejected(remarksOn(this.#configObjects()))
    return remarks.filter((remark) => !this.#deleted.has(refKey(remark)))
  }

  /** A line of raw text with a problem needs no warning. */
  #withoutRejected(remarks: readonly Problem[]): Problem[] {
    const placeOf = (problem: Problem) => `${refKey(problem)} ${problem.path}`
    const rejected = new Set(this.#resolution?.problems.filter(isOfRawText).map(placeOf))
    return remarks.filter((remark) => !remark.severity || !rejected.has(placeOf(remark)))
  }

  /** Remembers the problems of a rejected object. Returns true when the configuration must be resolved again. */
  #note(change: ObjectChange): boolean {
    const { ref, object, problems, warnings } = change
    const key = refKey(ref)
    if (problems || this.#rejected.has(key)) this.#problems = undefined
    if (problems) this.#rejected.set(key, problems)
    else this.#rejected.delete(key)
    if (warnings) this.#unknownFields.set(key, warnings)
    else this.#unknownFields.delete(key)
    if (!CONFIG_KINDS.has(ref.kind)) return false
    if (this.#rejectedBefore.has(key) && this.#isEdit(change)) this.#rejectedBefore.delete(key)
    if (ref.kind !== 'Node' && ref.kind !== 'Namespace') return true
    // Kubernetes writes Nodes all the time, but the configuration depends only on their labels, and on the annotations
    // of the speaker's own.
    const before = this.#all(ref.kind).get(ref.name)
    if (!before || !object || labelsOf(before) !== labelsOf(object)) return true
    const isOwn = ref.kind === 'Node' && ref.name === this.#node
    return isOwn && this.#peersWithValues().length > 0
  }

  #isEdit({ ref, object }: ObjectChange): boolean {
    const before = this.#all(ref.kind as OwnKind).get(keyInKind(ref))
    return !before || !object || !hasSameText(object as typeof before, before)
  }

  secretNamed(name: string): ObjectsByKind['Secret'] | undefined {
    return this.#all('Secret').get(keyInKind({ namespace: this.#options.namespace, name }))
  }

  /** False for a configuration object with a mistake that was never accepted. */
  isInForce({ kind, name }: ObjectRef): boolean {
    const own = OWN_KINDS.find((ownKind) => ownKind === kind)
    return own === undefined || (this.#resolution?.accepted.objects[own].has(name) ?? true)
  }

  /** The configuration that a new object has to fit, for the admission webhook. It lacks deleted objects. */
  admissionContext(): {
    readonly objects: ConfigObjects
    readonly accepted: Accepted
  } {
    const { accepted } = this.#resolve()
    return { objects: this.#configObjects((ref) => !this.#deleted.has(refKey(ref))), accepted }
  }

  #configObjects(exists: (ref: ObjectRef) => boolean = () => true): ConfigObjects {
    const objects = Object.fromEntries(
      [...CONFIG_KINDS].map((kind) => {
        const all = [...this.#all(kind as KindName).values()]
        return [kind, all.filter((object) => exists(refOfKind(object, kind)))]
      }),
    )
    const rejected = [...this.#rejected.values()]
      .flat()
      .filter((problem) => CONFIG_KINDS.has(problem.kind) && exists(problem))
    const { namespace, frrk8sNamespace } = this.#options
    const layer2Only = this.#layer2Only
    return { ...objects, namespace, frrk8sNamespace, layer2Only, rejected } as ConfigObjects
  }

  #resolve(): Resolution {
    if (this.#resolution && !this.#isStale) return this.#resolution
    const found = this.#configObjects()
    if (!this.#resolution && this.#isOfOtherCluster?.(found)) {
      this.#stored = undefined
      this.#acceptedBefore = undefined
    }
    const stored = this.#stored
    const objects = stored ? withUnread(found, stored, this.#isUnread) : found
    const deleted = this.#deleted
    const gracePeriod =
      deleted.size > 0 ? { deleted, rejectedBefore: this.#rejectedBefore } : undefined
    const gatewaysOf = (query: GatewayQuery) => this.#gateways.get(printGatewayQuery(query)) ?? []
    const ownNode = this.#node === undefined ? undefined : { name: this.#node, gatewaysOf }
    this.#resolution = resolveConfig(
      { ...objects, gracePeriod, ownNode },
      this.#resolution?.accepted ?? (stored && acceptedBefore(stored, found)),
    )
    this.#warningsOnTexts = this.#withoutRejected(warningsOnTexts(found))
    this.#rejectedBefore = new Set(this.#resolution.problems.map(refKey))
    const { namespace } = this.#options
    const deletedPools = this.#resolution.config.pools
      .filter(({ kind, name }) => deleted.has(refKey({ kind, namespace, name })))
      .map(({ name }) => name)
    this.#deletedPools = keepIdentity(this.#deletedPools, new Set(deletedPools))
    if (objects === found) this.#stored = undefined
    this.#isStale = false
    this.#problems = undefined
    this.#remarks = undefined
    return this.#resolution
  }

  #updateSlices(edits: readonly [string, AnyObject | undefined][]): void {
    const touched = new Map<string, Map<string, EndpointSlice>>()
    const of = (service: string) =>
      touched.getOrInsertComputed(
        service,
        () => new Map(this.#slices.get(service)?.map((slice) => [nameOf(slice), slice])),
      )
    for (const [key, after] of edits) {
      const before = this.#all('EndpointSlice').get(key)
      if (before) of(serviceKeyOfSlice(before)).delete(nameOf(before))
      if (after) of(serviceKeyOfSlice(after)).set(nameOf(after), after as EndpointSlice)
    }
    this.#slices = this.#slices.with(
      [...touched].map(([service, slices]) => {
        const sorted = [...slices.values()].sort((a, b) => (nameOf(a) < nameOf(b) ? -1 : 1))
        return [service, sorted.length > 0 ? sorted : undefined] as const
      }),
    )
  }

  #all<Kind extends KindName>(kind: Kind): SortedMap<ObjectsByKind[Kind]> {
    return (this.#objects.get(kind) ?? EMPTY) as SortedMap<ObjectsByKind[Kind]>
  }
}

const EMPTY = new SortedMap<never>()

const asError = ({ severity: _warning, ...problem }: Problem): Problem => problem

const nameOf = (object: AnyObject): string => object.metadata.name

const labelsOf = (object: AnyObject): string =>
  JSON.stringify(Object.entries(object.metadata.labels).sort())

const sameList = (a: readonly Problem[], b: readonly Problem[]): boolean =>
  a.length === b.length && a.every((problem, index) => printed(problem) === printed(b[index]!))
const printed = (problem: Problem): string => JSON.stringify(problem)
