// Pure. The parts of the configuration that FRR rejected, and what the speaker sends in their place. Without
// this, one bad object would keep FRR from taking the configuration of all others.
import { contradictions } from '../../config/advertisements.ts'
import type {
  BfdProfile,
  BgpAd,
  Config,
  Peer,
  ResolvedFrrConfiguration,
} from '../../config/config.ts'
import { addToNodes, emptyPeersByNode, peerConflictsOnNodes } from '../../config/peers.ts'
import { type Problem, problemAt } from '../../config/problem.ts'
import { keepIdentity, sameValue } from '../../config/same.ts'
import { labelsOfNode } from '../../config/world.ts'
import type { ConfigTree } from '../../frr/syntax/tree.ts'
import type { SpeakerWorld } from '../../reconciler/speaker/announce.ts'
import type { SpeakerPlan } from '../../reconciler/speaker/plan.ts'
import { NOTHING_REJECTED, type RejectedParts } from '../../reconciler/speaker/plan-bgp.ts'
import { textOfKept, withoutLine, withRunningSetting } from './conf-edits.ts'
import { type LineOwner, ownerOfLine, partsBehind, type SentConfig } from './refusal-owner.ts'
import { byName, RejectedVersions } from './refused-versions.ts'
import {
  type FrrRejection,
  problemOfField,
  problemOfFrr,
  REFUSED_BY_FRR,
  sentenceOf,
} from './rejection-problems.ts'

/** A configuration without the rejected parts. */
export interface ServableConfig {
  /** The same object as the user's configuration while no object is replaced by another version. */
  readonly config: Config
  /** The objects to leave out, because FRR took no version of them. */
  readonly without: RejectedParts
}

/** The context of a rejection. */
export interface RejectedAttempt {
  readonly world: SpeakerWorld
  /** The plan that FRR rejected. */
  readonly plan: SpeakerPlan
  readonly sent: SentConfig
  /** The configuration that FRR runs now. */
  readonly running: ConfigTree
}

interface ExtraText {
  readonly name: 'bgpextras'
  readonly text: string
}

const extrasOf = ({ extras }: Config): ExtraText => ({ name: 'bgpextras', text: extras })

export class RejectedConfig {
  readonly #peers = new RejectedVersions<Peer>()
  readonly #profiles = new RejectedVersions<BfdProfile>()
  readonly #ads = new RejectedVersions<BgpAd>()
  readonly #parts = new RejectedVersions<ResolvedFrrConfiguration>()
  /** One object, the text of ConfigMap bgpextras. */
  readonly #extras = new RejectedVersions<ExtraText>()
  /** The same object while it is equal, because decisions about Services are remembered by it. */
  #pools: Config['pools'] = []
  /** By prefix. */
  readonly #routes = new Map<string, readonly Problem[]>()
  /** Changes of single lines of frr.conf, where no other version of an object can help. */
  #lines: readonly LineEdit[] = []

  /** Puts the last accepted version in the place of each rejected object. `wanted` is the plan with all objects. */
  replaceRejected(world: SpeakerWorld, wanted: SpeakerPlan): ServableConfig {
    const { config } = world
    this.#forgetEdited(config, wanted)
    const isWhole = this.#all.every((versions) => versions.isEmpty)
    const prefixes = new Set(this.#routes.keys())
    if (isWhole) {
      return {
        config,
        without: prefixes.size > 0 ? { ...NOTHING_REJECTED, prefixes } : NOTHING_REJECTED,
      }
    }
    const peers = this.#servedPeers(world)
    const { pools, advertisements } = this.#servedPools(config)
    const bfdProfiles = config.bfdProfiles.flatMap(
      (profile) => this.#profiles.servedFor(profile) ?? [],
    )
    const extras = this.#extras.servedFor(extrasOf(config))?.text ?? ''
    const left = config.peers.filter(({ name }) => !peers.has(name)).map(({ name }) => name)
    return {
      config: {
        pools,
        peers: config.peers.map((peer) => peers.get(peer.name) ?? peer),
        parts: config.parts.flatMap((part) => this.#parts.servedFor(part) ?? []),
        bfdProfiles,
        extras,
      },
      without: { peers: new Set(left), advertisements, prefixes },
    }
  }

  get isEmpty(): boolean {
    return (
      this.#all.every((versions) => versions.isEmpty) && this.#routes.size === 0 && !this.isEditing
    )
  }

  get #all() {
    return [this.#peers, this.#profiles, this.#ads, this.#parts, this.#extras]
  }

  /** Whether `edit` changes anything. */
  get isEditing(): boolean {
    return this.#lines.length > 0
  }

  edit(text: string): string {
    return this.#lines.reduce((edited, line) => line.edit(edited), text)
  }

  /** After a restart of the speaker, `text` is what FRR accepted before. */
  knowExtras(text: string): void {
    if (!this.#extras.hasAccepted) this.#extras.accept([{ name: 'bgpextras', text }])
  }

  /** Remembers what FRR runs now. */
  accept({ config, without }: ServableConfig): void {
    this.#peers.accept(config.peers.filter(({ name }) => !without.peers.has(name)))
    this.#profiles.accept(config.bfdProfiles)
    this.#ads.accept(adsOf(config).filter(({ name }) => !without.advertisements.has(name)))
    this.#parts.accept(config.parts)
    this.#extras.accept([extrasOf(config)])
  }

  /** Leaves out what the rejected line was written for, for the next plan. False when nothing more can be left out. */
  setAside(rejection: FrrRejection, attempt: RejectedAttempt): boolean {
    const { sent, running } = attempt
    const { config } = attempt.world
    const owner = ownerOfLine(rejection, sent)
    if (this.#rejectPart(owner, attempt, rejection)) return true
    switch (owner.kind) {
      case 'BGPPeer': {
        const { names, field } = owner
        const reduce = (peer: Peer) => reducedPeer(peer, field)
        const peers = config.peers.filter(({ name }) => names.includes(name))
        // Without an earlier version, as after a restart of the speaker, FRR keeps the setting of a running session.
        const [peer] = peers
        if (peer && !peers.some((peer) => this.#peers.hasEarlier(peer))) {
          const edit = withRunningSetting(running, rejection)
          if (edit && this.#addEdit({ rejection, edit, of: { peer, field } })) return true
        }
        return this.#peers.reject(peers, { rejection, field }, reduce)
      }
      case 'BFDProfile': {
        const { names, field } = owner
        const reduce = (profile: BfdProfile) => withoutField(profile, field as keyof BfdProfile)
        const profiles = config.bfdProfiles.filter(({ name }) => names.includes(name))
        return this.#profiles.reject(profiles, { rejection, field }, reduce)
      }
      case 'BGPAdvertisement':
        // A route without its communities could reach places that they keep it from.
        return this.#ads.reject(this.#newestOf(owner, config), { rejection, field: owner.field })
      case 'extras':
        return this.#extras.reject([extrasOf(config)], { rejection, field: '' })
      case 'route':
        if (this.#routes.has(owner.prefix)) return false
        this.#routes.set(owner.prefix, problemsOfRoute(owner.prefix, rejection, attempt))
        return true
      case 'template':
        return this.#addEdit({ rejection, edit: (text) => withoutLine(text, rejection) })
      case 'removal': {
        const kept = textOfKept(running, rejection)
        return kept !== undefined && this.#addEdit({ rejection, edit: (text) => text + kept })
      }
    }
  }

  /** Allows another try of everything: a restarted FRR may be another version. */
  clear(): void {
    for (const versions of this.#all) versions.clear()
    this.#routes.clear()
    this.#lines = []
  }

  problems(namespace: string): Problem[] {
    // FRRConfigurations may be in a namespace of their own.
    const refOf =
      (kind: string) => (object: { readonly name: string; readonly namespace?: string }) => ({
        kind,
        namespace: object.namespace ?? namespace,
        name: object.name,
      })
    return [
      ...this.#peers.problems(refOf('BGPPeer')),
      ...this.#profiles.problems(refOf('BFDProfile')),
      ...this.#ads.problems(refOf('BGPAdvertisement')).map(ofLegacyPool),
      ...this.#parts.problems(refOf('FRRConfiguration')),
      ...this.#extras
        .problems(refOf('ConfigMap'))
        .map((problem) => ({ ...problem, path: 'data.extras' })),
      ...[...this.#routes.values()].flat(),
      ...this.#lines.map(({ rejection, of }) =>
        of
          ? problemOfField(refOf('BGPPeer')(of.peer), { rejection, field: of.field })
          : problemOfFrr(rejection),
      ),
    ]
  }

  /** A FRRConfiguration that has a say in the line goes first: what it adds is the smaller loss. */
  #rejectPart(
    owner: LineOwner,
    { world, plan }: RejectedAttempt,
    rejection: FrrRejection,
  ): boolean {
    const names = partsBehind(owner, plan.frr)
    const isBehind = ({ name, raw }: ResolvedFrrConfiguration) =>
      owner.kind === 'extras' ? raw.text.includes(rejection.line) : names.has(name)
    const served = world.config.parts.filter((part) => {
      const version = this.#parts.servedFor(part)
      return version !== undefined && isBehind(version)
    })
    const newest = served.findLast((part) => !this.#parts.isAccepted(part)) ?? served.at(-1)
    if (!newest) return false
    if (owner.kind !== 'extras') return this.#parts.reject([newest], { rejection, field: '' })
    const withoutText = (part: ResolvedFrrConfiguration) => ({
      ...part,
      raw: { priority: 0, text: '' },
    })
    const withTextOf = (part: ResolvedFrrConfiguration, { raw }: ResolvedFrrConfiguration) => ({
      ...part,
      raw,
    })
    const field = 'raw.rawConfig'
    return this.#parts.reject([newest], { rejection, field }, withoutText, withTextOf)
  }

  #addEdit(edit: LineEdit): boolean {
    if (this.#lines.some((line) => isSameLine(line.rejection, edit.rejection))) return false
    this.#lines = [...this.#lines, edit]
    return true
  }

  /** The accepted version of a peer may not fit beside the others: they may have another AS number by now. */
  #servedPeers({ config, node, nodes }: SpeakerWorld): ReadonlyMap<string, Peer> {
    const served = new Map<string, Peer>()
    const here = [{ name: node, labels: labelsOfNode(nodes, node) }]
    const places = emptyPeersByNode()
    const inOrder = config.peers.toSorted(
      (a, b) => Number(this.#peers.has(a.name)) - Number(this.#peers.has(b.name)),
    )
    for (const peer of inOrder) {
      const version = this.#peers.servedFor(peer)
      const ref = { kind: 'BGPPeer', namespace: '', name: peer.name }
      const isReplaced = version !== peer
      if (!version) continue
      if (isReplaced && peerConflictsOnNodes(places, version, ref, here).length > 0) continue
      addToNodes(places, version, here)
      served.set(peer.name, version)
    }
    return served
  }

  #servedPools(config: Config) {
    const advertisements = new Set<string>()
    if (this.#ads.isEmpty) return { pools: config.pools, advertisements }
    const pools = config.pools.map((pool) => {
      const bgp = pool.bgp.map((ad) => {
        const version = this.#ads.servedFor(ad)
        const others = pool.bgp.filter((other) => !this.#ads.has(other.name))
        if (version && (version === ad || others.every((ad) => agree(pool, version, ad)))) {
          return version
        }
        advertisements.add(ad.name)
        return ad
      })
      return pool.bgp.some(({ name }) => this.#ads.has(name)) ? { ...pool, bgp } : pool
    })
    this.#pools = keepIdentity(this.#pools, pools)
    return { pools: this.#pools, advertisements }
  }

  /** The advertisement that FRR did not reject before it was written. */
  #newestOf({ names, field }: LineOwner & { kind: 'BGPAdvertisement' }, config: Config) {
    const ads = [...byName(adsOf(config)).values()].filter(({ name }) => names.includes(name))
    const adding = ads.filter((ad) => addsTo(ad, field))
    const candidates = adding.length > 0 ? adding : ads
    const isNew = (ad: BgpAd) => !this.#ads.has(ad.name) && !this.#ads.isAccepted(ad)
    return [candidates.findLast(isNew) ?? candidates.at(-1)].filter((ad) => ad !== undefined)
  }

  #forgetEdited(config: Config, wanted: SpeakerPlan): void {
    this.#peers.forgetEdited(config.peers)
    this.#profiles.forgetEdited(config.bfdProfiles)
    this.#ads.forgetEdited(adsOf(config))
    this.#parts.forgetEdited(config.parts)
    this.#extras.forgetEdited([extrasOf(config)])
    const peers = byName(config.peers)
    const isEdited = ({ of }: LineEdit) => of && !sameValue(peers.get(of.peer.name), of.peer)
    if (this.#lines.some(isEdited)) this.#lines = this.#lines.filter((line) => !isEdited(line))
    for (const prefix of this.#routes.keys()) {
      if (servicesWith(prefix, wanted).length === 0) this.#routes.delete(prefix)
    }
  }
}

interface LineEdit {
  readonly rejection: FrrRejection
  /** The version of the peer that the line was written for. */
  readonly of?: { readonly peer: Peer; readonly field: string }
  edit(text: string): string
}

const adsOf = ({ pools }: Config): BgpAd[] => pools.flatMap(({ bgp }) => bgp)

const agree = (pool: Config['pools'][number], a: BgpAd, b: BgpAd): boolean =>
  contradictions(pool, a, b).length === 0

function addsTo(ad: BgpAd, field: string): boolean {
  const value = ad[field as keyof BgpAd]
  return Array.isArray(value) ? value.length > 0 : Boolean(value)
}

function withoutField<T extends object>(version: T, key: keyof T): T | undefined {
  return version[key] === undefined ? undefined : { ...version, [key]: undefined }
}

/** A session is useful without BFD, and with the router ID that FRR chooses. Other fields decide whom it connects, and how. */
function reducedPeer(peer: Peer, field: string): Peer | undefined {
  if (field === 'bfdProfile') return withoutField(peer, 'bfd')
  return field === 'routerID' ? withoutField(peer, 'routerID') : undefined
}

/** A legacy pool has its advertisements itself: they are named `POOL[INDEX]`. */
function ofLegacyPool(problem: Problem): Problem {
  const [, name, index] = /^(.*)\[(\d+)\]$/.exec(problem.name) ?? []
  if (name === undefined) return problem
  const path = problem.path.replace('spec', `spec.bgpAdvertisements[${index}]`)
  return { ...problem, kind: 'AddressPool', name, path }
}

const isSameLine = (a: FrrRejection, b: FrrRejection): boolean =>
  a.line === b.line && a.context.join('\n') === b.context.join('\n')

const servicesWith = (prefix: string, { services }: SpeakerPlan) =>
  services.filter(
    ({ bgp }) => bgp.announce && bgp.routes.some((route) => route.prefix.text === prefix),
  )

/** A route belongs to its Service, or to the pool when several Services share it. */
function problemsOfRoute(
  prefix: string,
  rejection: FrrRejection,
  { world, plan }: RejectedAttempt,
): Problem[] {
  const [first, ...others] = servicesWith(prefix, plan)
  if (!first) return [problemOfFrr(rejection)]
  const sentence = sentenceOf(rejection)
  if (others.length > 0) {
    const name = first.bgp.pool ?? ''
    const ref = { kind: 'IPAddressPool', namespace: world.namespace, name }
    return [problemAt(ref, 'spec.addresses', REFUSED_BY_FRR, sentence)]
  }
  const [namespace = '', name = ''] = first.key.split('/')
  const ref = { kind: 'Service', namespace, name }
  return [problemAt(ref, 'status.loadBalancer.ingress', REFUSED_BY_FRR, sentence)]
}
