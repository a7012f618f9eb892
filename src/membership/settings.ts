// The optional file with settings that replace memberlist's LAN or WAN profile. MetalLB takes a field that the file
// leaves out as 0 or false, which breaks the ring. Ferrule requires all fields and reports all mistakes at once, by
// field name.
import { randomBytes } from 'node:crypto'
import { parseDuration } from '../api/fields/duration.ts'
import { nearest } from '../config/nearest.ts'
import { readText } from '../program/user-text.ts'
import type { GossipKeys } from './keys.ts'
import { type GossipTiming, LAN_TIMING, WAN_TIMING } from './swim/timing.ts'
import type { GossipCodec } from './wire/packet.ts'
import { NONCE_BYTES } from './wire/seal.ts'

export interface GossipSettings {
  readonly timing: GossipTiming
  readonly tcpTimeoutMs: number
  readonly compress: boolean
  /** Off: this member accepts plain packets beside sealed ones, while a running ring gets its key. */
  readonly verifyIncoming: boolean
  /** Off: this member sends plain packets, for the same reason. */
  readonly verifyOutgoing: boolean
}

const LAN: GossipSettings = {
  timing: LAN_TIMING,
  tcpTimeoutMs: 10_000,
  compress: true,
  verifyIncoming: true,
  verifyOutgoing: true,
}
const WAN: GossipSettings = { ...LAN, timing: WAN_TIMING, tcpTimeoutMs: 30_000 }
export const GOSSIP_PROFILES = { LAN, WAN } as const

/** The settings of the file, or the profile when there is no file. */
export async function readGossipSettings(
  path: string,
  profile: keyof typeof GOSSIP_PROFILES,
): Promise<GossipSettings> {
  const text = path === '' ? undefined : readIfPresent(path)
  if (text === undefined) return GOSSIP_PROFILES[profile]
  const parsed = parseGossipSettings(text)
  if ('settings' in parsed) return parsed.settings
  throw new Error(`the settings of the gossip in ${path}: ${parsed.problems.join('; ')}`)
}

/** Kubernetes mounts an empty folder for an optional ConfigMap that does not exist. */
function readIfPresent(path: string): string | undefined {
  try {
    return readText(path)
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === 'ENOENT') return undefined
    throw new Error(`the settings of the gossip in ${path} cannot be read`, { cause })
  }
}

type ParsedGossipSettings =
  { readonly settings: GossipSettings } | { readonly problems: readonly string[] }

/** Parses the text of config.json. */
export function parseGossipSettings(text: string): ParsedGossipSettings {
  const parsed = parseObject(text)
  if ('problems' in parsed) return parsed
  const fields = new SettingsFields(parsed.fields)
  const settings = settingsFrom(fields)
  fields.rejectUnknown()
  return fields.problems.length > 0 ? { problems: fields.problems } : { settings }
}

function parseObject(
  text: string,
): { readonly fields: Map<string, unknown> } | { readonly problems: readonly string[] } {
  try {
    const value: unknown = JSON.parse(text)
    if (typeof value === 'object' && value !== null && !Array.isArray(value)) {
      return { fields: new Map(Object.entries(value)) }
    }
    return { problems: ['it is not an object'] }
  } catch (error) {
    return { problems: [`it is not JSON: ${error instanceof Error ? error.message : error}`] }
  }
}

function settingsFrom(file: SettingsFields): GossipSettings {
  const probeIntervalMs = file.duration('ProbeInterval', { min: '10ms' })
  const probeTimeoutMs = file.duration('ProbeTimeout', { min: '1ms' })
  if (probeTimeoutMs >= probeIntervalMs) {
    file.problems.push(
      'ProbeTimeout has to be shorter than ProbeInterval: other members help in between',
    )
  }
  const settings = {
    timing: {
      probeIntervalMs,
      probeTimeoutMs,
      disableTcpPings: file.boolean('DisableTcpPings'),
      indirectChecks: file.number('IndirectChecks', 0, 100),
      awarenessMaxMultiplier: file.number('AwarenessMaxMultiplier', 1, 100),
      suspicionMult: file.number('SuspicionMult', 1, 100),
      suspicionMaxTimeoutMult: file.number('SuspicionMaxTimeoutMult', 1, 100),
      retransmitMult: file.number('RetransmitMult', 1, 100),
      gossipIntervalMs: file.duration('GossipInterval', { min: '10ms' }),
      gossipNodes: file.number('GossipNodes', 1, 100),
      gossipToTheDeadTimeMs: file.duration('GossipToTheDeadTime', { min: '0' }),
      pushPullIntervalMs: file.duration('PushPullInterval', { min: '1s' }),
      // MetalLB's file has no field for it.
      deadNodeReclaimTimeMs: LAN_TIMING.deadNodeReclaimTimeMs,
      // With less, a broadcast about a node with a long name fits no packet. More fits no datagram.
      udpBufferSize: file.number('UDPBufferSize', 512, 65_507),
    },
    tcpTimeoutMs: file.duration('TCPTimeout', { min: '100ms' }),
    compress: file.boolean('EnableCompression'),
    verifyIncoming: file.boolean('GossipVerifyIncoming'),
    verifyOutgoing: file.boolean('GossipVerifyOutgoing'),
  }
  // Ferrule has no use for these two: the depth of a Go queue, and the period of a Go metric. It requires them
  // because MetalLB may read the same file, and does not start without the second.
  file.number('HandoffQueueDepth', 0, 1e9)
  file.duration('QueueCheckInterval', { min: '0' })
  return settings
}

const DURATION_MAX = '24h'

/** The fields of the file, and the problems found while reading them. */
class SettingsFields {
  readonly problems: string[] = []
  readonly #fields: Map<string, unknown>
  readonly #known: string[] = []

  constructor(fields: Map<string, unknown>) {
    this.#fields = fields
  }

  /** In milliseconds. */
  duration(name: string, { min }: { min: string }): number {
    const wanted = `a duration between ${min} and ${DURATION_MAX}, as "200ms" or "1m30s"`
    return this.#read(name, wanted, (value) => {
      const seconds = typeof value === 'string' ? parseDuration(value) : undefined
      const isRight =
        seconds !== undefined &&
        seconds >= parseDuration(min)! &&
        seconds <= parseDuration(DURATION_MAX)!
      return isRight ? seconds * 1_000 : undefined
    })
  }

  number(name: string, min: number, max: number): number {
    const wanted = `a whole number between ${min} and ${max}`
    return this.#read(name, wanted, (value) =>
      typeof value === 'number' && Number.isInteger(value) && value >= min && value <= max
        ? value
        : undefined,
    )
  }

  boolean(name: string): boolean {
    return this.#read(name, 'true or false', (value) =>
      typeof value === 'boolean' ? value : undefined,
    )
  }

  rejectUnknown(): void {
    const known = new Set(this.#known.map((name) => name.toLowerCase()))
    for (const name of this.#fields.keys()) {
      if (known.has(name.toLowerCase())) continue
      const guess = nearest(name, this.#known)
      this.problems.push(`${name} is not a setting${guess ? `; did you mean ${guess}?` : ''}`)
    }
  }

  #read<T>(name: string, wanted: string, parse: (value: unknown) => T | undefined): T {
    this.#known.push(name)
    const given = this.#find(name)
    const value = parse(given)
    if (value === undefined) {
      const what = given === undefined ? 'is missing' : `is ${JSON.stringify(given)}`
      this.problems.push(`${name} ${what}; it has to be ${wanted}`)
    }
    // Continue, to find all problems. The caller never returns a value when there is a problem.
    return value as T
  }

  /** Go ignores the case of field names. */
  #find(name: string): unknown {
    if (this.#fields.has(name)) return this.#fields.get(name)
    const folded = name.toLowerCase()
    return [...this.#fields].find(([key]) => key.toLowerCase() === folded)?.[1]
  }
}

/** A call for random bytes takes about as long for many nonces as for one. */
function* randomNonces(): Generator<Uint8Array, never> {
  for (;;) {
    const bytes = randomBytes(256 * NONCE_BYTES)
    for (let at = 0; at < bytes.length; at += NONCE_BYTES)
      yield bytes.subarray(at, at + NONCE_BYTES)
  }
}

/** How a member with these keys and settings encodes and decodes, in datagrams and streams. */
export function openCodec(keys: GossipKeys, settings: GossipSettings): GossipCodec {
  const { compress, verifyOutgoing } = settings
  const acceptPlain = !settings.verifyIncoming
  const nonces = randomNonces()
  return {
    receiving: (from) => ({
      keys: keys.all,
      acceptPlain,
      onOpened: (key) => keys.noteUse(from, key),
    }),
    sending: (to) => {
      const key = verifyOutgoing ? keys.keyFor(to) : undefined
      // Only plain packets need a checksum: AES-GCM already detects changed bytes.
      if (!key) return { compress, crc: true }
      return { compress, seal: { key, nonce: nonces.next().value } }
    },
  }
}
