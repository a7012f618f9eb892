// Parses the UPDATE message into announced and withdrawn routes of both IP families (RFC 4271, 4760, 1997,
// 8092). Separate from bgp.ts, because it is most of the protocol.

export interface Attributes {
  nextHop: string
  asPath: number[]
  origin?: number
  med?: number
  localPref?: number
  communities: string[]
  largeCommunities: string[]
  /** Of the transitive link bandwidth community. */
  bandwidthMbit?: number
}

export interface Announced extends Attributes {
  prefix: string
}

export interface Update {
  readonly announced: Announced[]
  readonly withdrawn: string[]
  /** The peer has sent all its routes of this family (RFC 4724 §2). */
  readonly endOfRib?: 'ipv4' | 'ipv6'
}

export function parseUpdate(body: Buffer): Update | Bad {
  return orBad(() => {
    const at = new Cursor(body)
    const withdrawn = prefixes(at.part(at.uint(2)), 4)
    const attributes = at.part(at.uint(2))
    const empty = attributes.done
    const read = readAttributes(attributes)
    const plain = prefixes(at, 4)
    if (plain.length > 0 && read.nextHop === '') throw new Malformed('routes without a next hop')
    const { reach, unreach, ...common } = read
    const announced = [
      ...plain.map((prefix) => ({ prefix, ...common })),
      ...reach.prefixes.map((prefix) => ({ prefix, ...common, nextHop: reach.nextHop })),
    ]
    const update = { announced, withdrawn: [...withdrawn, ...(unreach?.prefixes ?? [])] }
    if (update.announced.length + update.withdrawn.length > 0) return update
    if (unreach) return { ...update, endOfRib: unreach.afi === 2 ? 'ipv6' : 'ipv4' }
    return empty ? { ...update, endOfRib: 'ipv4' } : update
  })
}

interface ReadAttributes extends Attributes {
  reach: { nextHop: string; prefixes: string[] }
  unreach: { afi: number; prefixes: string[] } | undefined
}

function readAttributes(at: Cursor): ReadAttributes {
  const read: ReadAttributes = {
    nextHop: '',
    asPath: [],
    communities: [],
    largeCommunities: [],
    reach: { nextHop: '', prefixes: [] },
    unreach: undefined,
  }
  while (!at.done) {
    const flags = at.uint(1)
    const code = at.uint(1)
    // Bit 4: the length has two bytes (RFC 4271 §4.3).
    readAttribute(read, code, at.part(at.uint(flags & 0x10 ? 2 : 1)))
  }
  return read
}

function readAttribute(read: ReadAttributes, code: number, at: Cursor): void {
  switch (code) {
    case 1:
      read.origin = at.uint(1)
      return
    case 2:
      read.asPath = asPath(at)
      return
    case 3:
      read.nextHop = address(at.take(4))
      return
    case 4:
      read.med = at.uint(4)
      return
    case 5:
      read.localPref = at.uint(4)
      return
    case 8:
      while (!at.done) read.communities.push(`${at.uint(2)}:${at.uint(2)}`)
      return
    case 14:
      read.reach = reach(at)
      return
    case 15: {
      const afi = at.uint(2)
      at.uint(1)
      read.unreach = { afi, prefixes: prefixes(at, afi === 2 ? 16 : 4) }
      return
    }
    case 16:
      while (!at.done) {
        const [type, _asn, value] = [at.uint(2), at.uint(2), at.uint(4)]
        const [bytesPerSecond = 0] = new Float32Array(Uint32Array.of(value).buffer)
        if (type === 0x0004) read.bandwidthMbit = bytesPerSecond / 125_000
      }
      return
    case 32:
      while (!at.done) {
        read.largeCommunities.push(`${at.uint(4)}:${at.uint(4)}:${at.uint(4)}`)
      }
  }
}

/** Joins all segments. AS sets come from aggregation, which a speaker does not do. */
function asPath(at: Cursor): number[] {
  const path: number[] = []
  while (!at.done) {
    at.uint(1)
    const count = at.uint(1)
    for (let index = 0; index < count; index++) path.push(at.uint(4))
  }
  return path
}

function reach(at: Cursor): { nextHop: string; prefixes: string[] } {
  const bytes = at.uint(2) === 2 ? 16 : 4
  at.uint(1)
  // For IPv6 a link-local address may follow the global one (RFC 2545 §3).
  const nextHops = at.part(at.uint(1))
  const nextHop = address(nextHops.take(bytes))
  at.uint(1)
  return { nextHop, prefixes: prefixes(at, bytes) }
}

function prefixes(at: Cursor, bytes: 4 | 16): string[] {
  const list: string[] = []
  while (!at.done) {
    const length = at.uint(1)
    if (length > bytes * 8) throw new Malformed(`prefix length ${length}`)
    const whole = Buffer.alloc(bytes)
    at.take(Math.ceil(length / 8)).copy(whole)
    list.push(`${address(whole)}/${length}`)
  }
  return list
}

function address(bytes: Buffer): string {
  if (bytes.length === 4) return [...bytes].join('.')
  const groups = Array.from({ length: 8 }, (_, index) => bytes.readUInt16BE(index * 2).toString(16))
  // The URL parser shortens an IPv6 host as RFC 5952 wants it.
  return new URL(`http://[${groups.join(':')}]`).hostname.slice(1, -1)
}

export interface Bad {
  readonly bad: string
}

/** Thrown inside a parser only. `orBad` returns it as a value. */
export class Malformed extends Error {}

export function orBad<T>(parse: () => T): T | Bad {
  try {
    return parse()
  } catch (error) {
    if (error instanceof Malformed) return { bad: error.message }
    throw error
  }
}

/** Reads bytes forward, and throws `Malformed` at their end. */
export class Cursor {
  readonly #bytes: Buffer
  #at = 0

  constructor(bytes: Buffer) {
    this.#bytes = bytes
  }

  get done(): boolean {
    return this.#at >= this.#bytes.length
  }

  take(count: number): Buffer {
    const left = this.#bytes.length - this.#at
    if (count > left) throw new Malformed(`truncated: ${count} bytes wanted, ${left} left`)
    this.#at += count
    return this.#bytes.subarray(this.#at - count, this.#at)
  }

  uint(bytes: 1 | 2 | 4): number {
    return this.take(bytes).readUIntBE(0, bytes)
  }

  part(length: number): Cursor {
    return new Cursor(this.take(length))
  }
}
