// Pure. Converts the ConfigMap that configured MetalLB before 0.13 into the objects that replace it. Fields get their new
// names here; the schemas of the new kinds then check the values.
import { GROUP, type RawObject } from '../api/kinds.ts'
import { didYouMean } from './nearest.ts'
import type { ConfigObjects } from './objects.ts'
import { parseObject } from './parse.ts'
import { type ObjectRef, type Problem, problemAt } from './problem.ts'
import { shownKey } from './quotes.ts'
import { resolveConfig } from './resolve.ts'

export interface FormerConfig {
  readonly objects: readonly RawObject[]
  /** The objects are not complete while there is one. */
  readonly problems: readonly Problem[]
  /** Names that a user may have to change elsewhere. */
  readonly remarks: readonly string[]
}

type Fields = Readonly<Record<string, unknown>>
/** Former name → new name. An empty new name means that the converter reads the field itself. */
type Names = Readonly<Record<string, string>>

const CONFIG: Names = {
  'address-pools': '',
  peers: '',
  'bgp-communities': '',
  'bfd-profiles': '',
  'peer-autodiscovery': '',
}
const POOL: Names = {
  name: '',
  protocol: '',
  'bgp-advertisements': '',
  addresses: 'addresses',
  'auto-assign': 'autoAssign',
  'avoid-buggy-ips': 'avoidBuggyIPs',
}
const ADVERTISEMENT: Names = {
  'aggregation-length': 'aggregationLength',
  'aggregation-length-v6': 'aggregationLengthV6',
  localpref: 'localPref',
  communities: 'communities',
}
const PEER: Names = {
  'node-selectors': '',
  'my-asn': 'myASN',
  'peer-asn': 'peerASN',
  'peer-address': 'peerAddress',
  'peer-port': 'peerPort',
  'source-address': 'sourceAddress',
  'hold-time': 'holdTime',
  'keepalive-time': 'keepaliveTime',
  'router-id': 'routerID',
  password: 'password',
  'bfd-profile': 'bfdProfile',
  'ebgp-multihop': 'ebgpMultiHop',
}
const SELECTOR: Names = {
  'match-labels': 'matchLabels',
  'match-expressions': 'matchExpressions',
}
const BFD_PROFILE: Names = {
  name: '',
  'receive-interval': 'receiveInterval',
  'transmit-interval': 'transmitInterval',
  'detect-multiplier': 'detectMultiplier',
  'echo-interval': 'echoInterval',
  'echo-mode': 'echoMode',
  'passive-mode': 'passiveMode',
  'minimum-ttl': 'minimumTtl',
}

const AUTODISCOVERY =
  'no object replaces this section; write a BGPPeer for each router, with nodeSelectors, and remove the section'

export const isFormerConfig = (value: unknown): boolean =>
  isFields(value) && Object.keys(value).some((key) => key !== 'peers' && key in CONFIG)

/** `ref`: the ConfigMap, whose namespace the new objects get. */
export function convertFormerConfig(written: unknown, ref: ObjectRef): FormerConfig {
  const conversion = new Conversion(ref)
  conversion.convert(written)
  const { objects, problems, remarks } = conversion
  return { objects, remarks, problems: problems.length > 0 ? problems : wrongValues(objects, ref) }
}

class Conversion {
  readonly objects: RawObject[] = []
  readonly problems: Problem[] = []
  readonly remarks: string[] = []
  readonly #ref: ObjectRef

  constructor(ref: ObjectRef) {
    this.#ref = ref
  }

  convert(written: unknown): void {
    const config = this.#fields(written, '')
    this.#rename(config, CONFIG, '')
    if (config['peer-autodiscovery']) this.#reject('peer-autodiscovery', AUTODISCOVERY)
    const communities = Object.entries(this.#fields(config['bgp-communities'], 'bgp-communities'))
    if (communities.length > 0) {
      const aliases = communities.map(([name, value]) => ({ name, value }))
      this.#add('Community', 'communities', { communities: aliases })
    }
    for (const [profile, at] of this.#list(config, 'bfd-profiles')) {
      this.#add('BFDProfile', this.#nameOf(profile, at), this.#rename(profile, BFD_PROFILE, at))
    }
    for (const [peer, at] of this.#list(config, 'peers')) {
      const nodeSelectors = this.#list(peer, 'node-selectors', at).map(([selector, where]) =>
        this.#rename(selector, SELECTOR, where),
      )
      const spec = this.#rename(peer, PEER, at)
      this.#add('BGPPeer', `peer-${peer['peer-address']}`, {
        ...spec,
        ...(nodeSelectors.length > 0 ? { nodeSelectors } : {}),
      })
    }
    for (const [pool, at] of this.#list(config, 'address-pools')) this.#addPool(pool, at)
  }

  #addPool(pool: Fields, at: string): void {
    const { protocol } = pool
    const name = this.#add('IPAddressPool', this.#nameOf(pool, at), this.#rename(pool, POOL, at))
    const selected = { ipAddressPools: [name] }
    const ads = this.#list(pool, 'bgp-advertisements', at)
    if (protocol === 'layer2') {
      if (ads.length > 0) this.#reject(`${at}.bgp-advertisements`, 'needs the protocol bgp')
      this.#add('L2Advertisement', name, selected)
    } else if (protocol === 'bgp') {
      if (ads.length === 0) this.#add('BGPAdvertisement', name, selected)
      for (const [ad, where] of ads) {
        this.#add('BGPAdvertisement', name, {
          ...selected,
          ...this.#rename(ad, ADVERTISEMENT, where),
        })
      }
    } else this.#reject(`${at}.protocol`, 'must be layer2 or bgp')
  }

  #nameOf({ name }: Fields, at: string): string {
    if (typeof name === 'string' && name !== '') return name
    this.#reject(`${at}.name`, 'is required: text')
    return 'unnamed'
  }

  /** Returns the name, which differs from `wanted` if that is taken, or no name of a Kubernetes object. */
  #add(kind: string, wanted: string, spec: Fields): string {
    const wordsOf = (text: string) => text.split(/[^a-z0-9]+/).filter((word) => word !== '')
    const labels = wanted
      .toLowerCase()
      .split('.')
      .map((label) => wordsOf(label).join('-'))
    const plain = labels.filter((label) => label !== '').join('.') || 'unnamed'
    const isTaken = (name: string) =>
      this.objects.some((object) => object.kind === kind && object.metadata.name === name)
    let name = plain
    for (let number = 2; isTaken(name); number++) name = `${plain}-${number}`
    if (kind === 'IPAddressPool' && name !== wanted) {
      this.remarks.push(
        `pool "${wanted}" is now "${name}"; change the annotation address-pool of Services that name it`,
      )
    }
    const version = kind === 'BGPPeer' ? 'v1beta2' : 'v1beta1'
    const metadata = { name, namespace: this.#ref.namespace }
    this.objects.push({ apiVersion: `${GROUP}/${version}`, kind, metadata, spec } as RawObject)
    return name
  }

  #rename(fields: Fields, names: Names, at: string): Fields {
    const renamed: Record<string, unknown> = {}
    for (const [key, value] of Object.entries(fields)) {
      const name = Object.hasOwn(names, key) ? names[key] : undefined
      if (name === undefined) {
        const guess = didYouMean(key, Object.keys(names))
        const shown = shownKey(key, Object.keys(names))
        this.#reject(at === '' ? shown : `${at}.${shown}`, `unknown field${guess}`)
      } else if (name !== '' && value !== null) renamed[name] = value
    }
    return renamed
  }

  #list(fields: Fields, key: string, at = ''): (readonly [Fields, string])[] {
    const path = at === '' ? key : `${at}.${key}`
    const list = fields[key] ?? []
    if (Array.isArray(list)) {
      return list.map((item, index) => [
        this.#fields(item, `${path}[${index}]`),
        `${path}[${index}]`,
      ])
    }
    this.#reject(path, 'must be a list')
    return []
  }

  #fields(value: unknown, path: string): Fields {
    if (isFields(value)) return value
    if (value !== undefined && value !== null) this.#reject(path, 'must be an object with fields')
    return {}
  }

  #reject(path: string, message: string): void {
    this.problems.push(problemAt(this.#ref, path, 'former-config', message))
  }
}

const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

/** Checks the new objects as `ferrule check` would. */
function wrongValues(objects: readonly RawObject[], { namespace }: ObjectRef): Problem[] {
  const parsed = objects.map((object) => parseObject(object, namespace))
  const wrong = parsed.flatMap((object) => ('problems' in object ? object.problems : []))
  if (wrong.length > 0) return wrong
  const good = parsed.flatMap((object) => ('object' in object ? [object.object] : []))
  const byKind = Object.groupBy(good, ({ kind }) => kind)
  return [...resolveConfig({ ...byKind, namespace } as ConfigObjects).problems]
}
