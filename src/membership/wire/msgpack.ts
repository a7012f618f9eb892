// Pure. The part of msgpack that Go's codec uses for memberlist: maps with text keys, and typed access to
// the fields of a received map. Ferrule writes the first edition of msgpack (one "raw" family for text and
// bytes), which every Go codec reads, and reads all editions. bodies.ts knows which message has which fields.
import assert from 'node:assert/strict'
import { DecodeError } from './message.ts'

/** A signed field of Go's. Above 127, signed and unsigned fields differ on the wire. */
interface SignedField {
  readonly signed: number
}
type FieldToPack = boolean | number | SignedField | string | Uint8Array | null
/** Field name → value. Undefined fields are left out. */
export type MapToPack = Readonly<Record<string, FieldToPack | undefined>>

/** Floats, extensions and nested maps have no use in memberlist's messages: `'other'`. */
type ReceivedField = boolean | number | Uint8Array | null | readonly ReceivedField[] | 'other'
export type ReceivedMap = ReadonlyMap<string, ReceivedField>

/** Enough for any message, and so few that no value costs more memory than its bytes. */
const NESTING_MAX = 8
const ELEMENTS_MAX = 4096
const KEY_BYTES_MAX = 64
/**
 * A Kubernetes node's name has at most 253 bytes. Twice that is no node's name, but still fits a packet, so
 * the sender gets the reason `bad-name` and no other.
 */
const NAME_BYTES_MAX = 512
const TEXT_BYTES_MAX = 1024

/** The map ends too early. A stream waits for the missing bytes; a datagram is dropped. */
export class ShortMapError extends DecodeError {
  readonly missing: number

  constructor(missing: number) {
    super('truncated')
    this.missing = missing
  }
}

/** Sorts the keys, as memberlist tells Go's codec to. All keys are ASCII, so code units sort like bytes. */
export function packMap(map: MapToPack): Buffer {
  const keys = Object.keys(map)
    .filter((key) => map[key] !== undefined)
    .sort()
  assert(keys.length < 16, 'the short form of a map counts at most 15 fields')
  const parts: Uint8Array[] = [Uint8Array.of(0x80 | keys.length)]
  for (const key of keys) parts.push(...raw(Buffer.from(key)), ...pack(map[key]!))
  return Buffer.concat(parts)
}

function pack(value: FieldToPack): Uint8Array[] {
  if (value === null) return [Uint8Array.of(0xc0)]
  if (typeof value === 'boolean') return [Uint8Array.of(value ? 0xc3 : 0xc2)]
  if (typeof value === 'number') return [unsigned(value)]
  if (typeof value === 'string') return raw(Buffer.from(value))
  return value instanceof Uint8Array ? raw(value) : [signed(value.signed)]
}

function unsigned(value: number): Uint8Array {
  assert(
    Number.isInteger(value) && value >= 0 && value <= 0xffffffff,
    `${value} does not fit 32 bits`,
  )
  if (value < 0x80) return Uint8Array.of(value)
  if (value < 0x100) return Uint8Array.of(0xcc, value)
  return value < 0x10000 ? sized(0xcd, 2, value) : sized(0xce, 4, value)
}

/** From 128 on Go's codec writes int16, where an unsigned field takes one byte. */
function signed(value: number): Uint8Array {
  assert(
    Number.isInteger(value) && value >= 0 && value <= 0x7fffffff,
    `${value} does not fit 31 bits`,
  )
  if (value < 0x80) return Uint8Array.of(value)
  return value < 0x8000 ? sized(0xd1, 2, value) : sized(0xd2, 4, value)
}

function raw(bytes: Uint8Array): Uint8Array[] {
  if (bytes.length < 32) return [Uint8Array.of(0xa0 | bytes.length), bytes]
  if (bytes.length < 0x10000) return [sized(0xda, 2, bytes.length), bytes]
  return [sized(0xdb, 4, bytes.length), bytes]
}

function sized(code: number, width: number, value: number): Uint8Array {
  const bytes = Buffer.alloc(1 + width, code)
  bytes.writeUIntBE(value, 1, width)
  return bytes
}

/** Decodes the map at `at`. Byte strings are views of `bytes`: copy them before you keep them. */
export function readMap(bytes: Uint8Array, at: number): { map: ReceivedMap; end: number } {
  const cursor = new Cursor(bytes, at)
  const size = mapSize(cursor.uint(1), cursor)
  if (size === undefined) throw new DecodeError('malformed')
  const map = new Map<string, ReceivedField>()
  for (let left = cursor.count(size); left > 0; left--) {
    const key = cursor.value(1)
    if (!(key instanceof Uint8Array)) throw new DecodeError('malformed')
    if (key.length > KEY_BYTES_MAX) throw new DecodeError('too-large')
    map.set(Buffer.from(key).toString('latin1'), cursor.value(1))
  }
  return { map, end: cursor.at }
}

function mapSize(code: number, cursor: Cursor): number | undefined {
  if ((code & 0xf0) === 0x80) return code & 0x0f
  if (code === 0xde) return cursor.uint(2)
  return code === 0xdf ? cursor.uint(4) : undefined
}

class Cursor {
  readonly #bytes: Uint8Array
  at: number
  #elements = 0

  constructor(bytes: Uint8Array, at: number) {
    this.#bytes = bytes
    this.at = at
  }

  uint(width: 1 | 2 | 4): number {
    let value = 0
    for (const byte of this.view(width)) value = value * 256 + byte
    return value
  }

  view(length: number): Uint8Array {
    const missing = this.at + length - this.#bytes.length
    if (missing > 0) throw new ShortMapError(missing)
    this.at += length
    return this.#bytes.subarray(this.at - length, this.at)
  }

  /** Adds `size` to the elements of the whole map, and throws when they are too many. */
  count(size: number): number {
    this.#elements += size
    if (this.#elements > ELEMENTS_MAX) throw new DecodeError('too-large')
    return size
  }

  value(depth: number): ReceivedField {
    if (depth > NESTING_MAX) throw new DecodeError('too-large')
    const code = this.uint(1)
    if (code < 0x80) return code
    if (code >= 0xe0) return code - 256
    if (code >= 0xa0 && code < 0xc0) return this.view(code & 0x1f)
    if (code >= 0x90 && code < 0xa0) return this.#array(code & 0x0f, depth)
    const size = mapSize(code, this)
    return size === undefined ? this.#coded(code, depth) : this.#skip(2 * size, depth)
  }

  /** Codes c0 to dd. */
  #coded(code: number, depth: number): ReceivedField {
    if (code === 0xc0) return null
    if (code === 0xc2 || code === 0xc3) return code === 0xc3
    if (code >= 0xcc && code <= 0xcf) return this.#integer(1 << (code - 0xcc), false)
    if (code >= 0xd0 && code <= 0xd3) return this.#integer(1 << (code - 0xd0), true)
    // str8 to str32, then bin8 to bin32.
    if (code >= 0xd9 && code <= 0xdb) return this.view(this.#size(code - 0xd9))
    if (code >= 0xc4 && code <= 0xc6) return this.view(this.#size(code - 0xc4))
    if (code === 0xdc || code === 0xdd) return this.#array(this.uint(code === 0xdc ? 2 : 4), depth)
    // float32, float64; fixext1 to 16; ext8 to 32, which have a type byte besides their length.
    if (code === 0xca || code === 0xcb) return this.#pass(code === 0xca ? 4 : 8)
    if (code >= 0xd4 && code <= 0xd8) return this.#pass(1 + (1 << (code - 0xd4)))
    if (code >= 0xc7 && code <= 0xc9) return this.#pass(1 + this.#size(code - 0xc7))
    throw new DecodeError('malformed')
  }

  /** Inexact beyond 53 bits, where it is out of range for every field anyway. */
  #integer(width: number, isSigned: boolean): number {
    const view = this.view(width)
    let value = isSigned && view[0]! >= 0x80 ? -1 : 0
    for (const byte of view) value = value * 256 + byte
    return value
  }

  #size(power: number): number {
    return this.uint((1 << power) as 1 | 2 | 4)
  }

  #array(size: number, depth: number): readonly ReceivedField[] {
    return Array.from({ length: this.count(size) }, () => this.value(depth + 1))
  }

  #skip(size: number, depth: number): ReceivedField {
    for (let left = this.count(size); left > 0; left--) this.value(depth + 1)
    return 'other'
  }

  #pass(length: number): ReceivedField {
    this.view(length)
    return 'other'
  }
}

// One field each, or a DecodeError. Liberal in form, as Go's codec is: a missing field and nil are zero,
// text may come as bytes, and bytes as an array of numbers.

export function integerField(map: ReceivedMap, key: string, max: number): number {
  const value = map.get(key) ?? 0
  if (typeof value !== 'number') throw new DecodeError('malformed')
  if (value < 0 || value > max) throw new DecodeError('out-of-range')
  return value
}

export const u32Field = (map: ReceivedMap, key: string): number =>
  integerField(map, key, 0xffffffff)
export const u16Field = (map: ReceivedMap, key: string): number => integerField(map, key, 0xffff)

export function booleanField(map: ReceivedMap, key: string): boolean {
  const value = map.get(key) ?? false
  if (typeof value !== 'boolean') throw new DecodeError('malformed')
  return value
}

/** A copy, so that a message that is kept does not keep its packet in memory. Nil stays nil. */
export function bytesOrNullField(map: ReceivedMap, key: string, max: number): Uint8Array | null {
  const value = bytesIn(map.get(key) ?? null)
  if (value && value.length > max) throw new DecodeError('too-large')
  return value && new Uint8Array(value)
}

export function bytesField(map: ReceivedMap, key: string, max: number): Uint8Array {
  return bytesOrNullField(map, key, max) ?? new Uint8Array()
}

function bytesIn(value: ReceivedField): Uint8Array | null {
  if (value === null || value instanceof Uint8Array) return value
  if (!Array.isArray(value)) throw new DecodeError('malformed')
  if (!value.every((item) => typeof item === 'number')) throw new DecodeError('malformed')
  if (!value.every((item) => item >= 0 && item <= 0xff)) throw new DecodeError('out-of-range')
  return Uint8Array.from(value)
}

export function addressField(map: ReceivedMap, key: string): Uint8Array {
  const value = bytesField(map, key, 16)
  if (value.length !== 4 && value.length !== 16) throw new DecodeError('out-of-range')
  return value
}

/** Text for people: an invalid letter becomes a replacement character, and a long text is cut. */
export function textField(map: ReceivedMap, key: string): string {
  const value = bytesIn(map.get(key) ?? null) ?? new Uint8Array()
  return Buffer.from(value.subarray(0, TEXT_BYTES_MAX)).toString()
}

/**
 * A name is a key: two names that differ in bytes must not become one by decoding. So a name that is not
 * UTF-8 is rejected, not repaired.
 */
export function nameOrEmptyField(map: ReceivedMap, key: string): string {
  const value = Buffer.from(bytesIn(map.get(key) ?? null) ?? [])
  const name = value.toString()
  if (value.length > NAME_BYTES_MAX || !Buffer.from(name).equals(value))
    throw new DecodeError('bad-name')
  return name
}

export function nameField(map: ReceivedMap, key: string): string {
  const given = nameOrEmptyField(map, key)
  if (given === '') throw new DecodeError('bad-name')
  return given
}
