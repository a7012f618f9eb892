// Pure. The keys of all annotations and labels that Ferrule reads or writes.
import { hash } from 'node:crypto'
import type { Labels } from './fields/selector.ts'

const PREFIX = 'metallb.io/'
const DEPRECATED_PREFIX = 'metallb.universe.tf/'

export const ADDRESS_POOL = 'address-pool'
export const LOAD_BALANCER_IPS = 'loadBalancerIPs'
export const ALLOW_SHARED_IP = 'allow-shared-ip'

const FROM_POOL = 'ip-allocated-from-pool'
/** The controller writes the pool of a Service's addresses here. */
export const ALLOCATED_FROM_POOL = PREFIX + FROM_POOL

/** On a BGPPeer converted to v1beta1: the fields that this version lacks, as JSON. */
export const CONVERTED_FIELDS = `${PREFIX}bgppeer-v1beta2-fields`

/** On the controllers' Lease: where a stand-by reaches the leader, and the key of the stand-by that watches it. */
export const LEADER_ADDRESS = `${PREFIX}leader-address`
export const LEADER_WATCH = `${PREFIX}leader-watch`

/** Of the labels and annotations that MetalLB has no name for. */
const OWN_PREFIX = 'ferrule.dev/'

/** On a Node, with any value but `false`: the speakers avoid the node. */
export const DRAIN_LABEL = `${OWN_PREFIX}drain`

/** On a Service: so many addresses of each of its IP families. */
export const ADDRESS_COUNT = `${OWN_PREFIX}address-count`
export const ADDRESSES_PER_SERVICE_MAX = 16

/** On a configuration object: the write is part of a change of several objects. */
export const CHANGE = `${OWN_PREFIX}change`
/** A value of `CHANGE`: the object is about to be edited or deleted, by a write that cannot carry an annotation. */
export const PENDING = 'pending'

export const isPending = (annotations: Labels): boolean => annotations[CHANGE] === PENDING

/**
 * A value counts for the one write that sets it, so an annotation that stays in Git hides no later mistake. Its removal
 * counts too, because a rollback removes it.
 */
export const isDeliberate = (now: Labels, before: Labels = {}): boolean =>
  now[CHANGE] !== before[CHANGE] || isPending(now)

/** On a pool, with the value `always`: its edits may take addresses from Services without a confirmation. */
export const ALLOW_SERVICE_LOSS = `${OWN_PREFIX}allow-service-loss`

export const alwaysAllowsLoss = (annotations: Labels = {}): boolean =>
  annotations[ALLOW_SERVICE_LOSS] === 'always'

/**
 * Whether a write of a pool may take addresses from Services. Stricter than `isDeliberate`: `kubectl replace` removes an old
 * value by accident, and users forget `pending`. So that value counts only for the write that ends it, such as a rollback.
 */
export function confirmsLoss(now: Labels, before: Labels): boolean {
  if (alwaysAllowsLoss(now)) return true
  return now[CHANGE] !== before[CHANGE] && (CHANGE in now || isPending(before))
}

/** On a Node. Its value names one rollout, so a label that stays opens the gate for no later one. */
export const ALLOW_ROLLOUT_LABEL = `${OWN_PREFIX}allow-rollout`

/** On the static Pod of `ferrule vip`. */
export const VIP_LABEL = `${OWN_PREFIX}vip`

export const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration'
export const EXCLUDE_FROM_LB = 'node.kubernetes.io/exclude-from-external-load-balancers'
export const OUT_OF_SERVICE_TAINT = 'node.kubernetes.io/out-of-service'
export const SERVICE_NAME_LABEL = 'kubernetes.io/service-name'

const NAMES = [ADDRESS_POOL, LOAD_BALANCER_IPS, ALLOW_SHARED_IP, FROM_POOL]

/** Ferrule reads no other annotation of an object that it keeps in memory. */
const READ = [
  ...NAMES.flatMap((name) => [PREFIX + name, DEPRECATED_PREFIX + name]),
  ADDRESS_COUNT,
  CHANGE,
]

/** Annotations of a Service that are meant for Ferrule, and that it does not know. */
export const unknownAnnotations = (annotations: Labels): string[] =>
  Object.keys(annotations).filter((key) => MEANT.test(key) && !READ.includes(key))

/** Also `metalb.io/` and `metallb.org/`. A longer domain, such as `metallb.example.com/`, belongs to its user. */
const MEANT = /^(?:metal{1,3}b(?:\.universe)?|ferrule)(?:\.\w+)?\//i

/** The annotations that users write: value and meaning, for docs/addresses.md. */
export const USER_ANNOTATIONS: Readonly<Record<string, readonly [value: string, about: string]>> = {
  [PREFIX + LOAD_BALANCER_IPS]: [
    'IP addresses with commas between them: one of each IP family of the Service, or as many as the pool allows',
    'The Service gets exactly these addresses, or none.',
  ],
  [PREFIX + ADDRESS_POOL]: [
    'the name of a pool',
    'The Service gets an address of this pool, or none.',
  ],
  [PREFIX + ALLOW_SHARED_IP]: [
    'any text',
    'Services with the same text may have the same address, if their ports differ.',
  ],
  [ADDRESS_COUNT]: [
    `a number from 1 to ${ADDRESSES_PER_SERVICE_MAX}`,
    'The Service gets so many addresses of each of its IP families, if the pool has `maxAddressesPerService`.',
  ],
}

/**
 * Drops the annotations that Ferrule never reads. Otherwise anybody who may create a Service could fill the memory of
 * every speaker. To read another annotation, add it to `READ`.
 */
export function keptAnnotations(annotations: Labels): Record<string, string> {
  const kept: Record<string, string> = {}
  for (const name of READ) {
    const value = annotations[name]
    if (value !== undefined) kept[name] = shortText(value)
  }
  return kept
}

const UNKNOWN_MAX = 5

/** The same for a Service, with the keys of its first unknown annotations, so that its user gets a warning. */
export function serviceAnnotations(annotations: Labels): Record<string, string> {
  const kept = keptAnnotations(annotations)
  for (const key of unknownAnnotations(annotations).slice(0, UNKNOWN_MAX)) kept[shortText(key)] = ''
  return kept
}

const TEXT_MAX = 1024

/**
 * Shortens an endless text, for the same reason. The result is no address and no name of a pool, and the problem about it
 * shows the limit. Equal texts stay equal, and different ones different, so a sharing key may have any length.
 */
export function shortText(text: string): string {
  if (text.length <= TEXT_MAX) return text
  const limit = `${text.length} characters, at most ${TEXT_MAX} are read`
  // A part of a text keeps the whole text in memory. `join` makes a copy, and a template does not.
  return [text.slice(0, 60), `… (${limit}; ${hash('sha256', text)})`].join('')
}

/** Reads the annotation with either prefix. A new key counts even when its value is empty. */
export function userAnnotation(annotations: Labels, name: string): string | undefined {
  return annotations[PREFIX + name] ?? annotations[DEPRECATED_PREFIX + name]
}

/** Only those that users write. An older MetalLB wrote the name of the pool with this prefix. */
export function deprecatedAnnotations(annotations: Labels): string[] {
  return Object.keys(annotations)
    .filter((key) => key.startsWith(DEPRECATED_PREFIX) && key !== DEPRECATED_PREFIX + FROM_POOL)
    .sort()
}

/** The conditions of a Service, with `--service-conditions`. */
export const ASSIGNED_CONDITION = `${OWN_PREFIX}AddressAssigned`
export const ANNOUNCED_CONDITION = `${OWN_PREFIX}Announced`

/** One cause of `--drain-on`. */
export const DRAIN_ENTRY = /^(cordon|lifecycle|taint:[A-Za-z0-9][A-Za-z0-9_./-]*)$/
