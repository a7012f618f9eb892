// Pure. memberlist's encryption: the sealed frame (version, nonce, AES-GCM ciphertext, tag), the label in front
// of it, and the key that MetalLB derives from its Secret. Datagrams and streams both use these.
import assert from 'node:assert/strict'
import { createCipheriv, createDecipheriv, hash } from 'node:crypto'
import { DecodeError } from './message.ts'

/**
 * MetalLB up to v0.13 uses 16 bytes, later releases 32. Members with different lengths cannot hear each other.
 */
export type KeyBytes = 16 | 32

/**
 * The secret itself, cut to length or filled up with the SHA-256 digest of nothing. MetalLB calls
 * Go's `hash.Sum(secret)`, which appends a digest to the secret instead of hashing it. Nothing is trimmed or
 * decoded: a line end is part of the key.
 */
export function deriveKey(secret: Uint8Array, keyBytes: KeyBytes): Uint8Array {
  const filled = Buffer.concat([secret, hash('sha256', '', 'buffer')])
  return new Uint8Array(filled.subarray(0, keyBytes))
}

/** MetalLB since v0.16 hashes the secret. */
export const hashKey = (secret: Uint8Array): Uint8Array =>
  new Uint8Array(hash('sha256', secret, 'buffer'))

export interface Seal {
  readonly key: Uint8Array
  /** 12 random bytes, new for each frame: a nonce that repeats under one key breaks AES-GCM. */
  readonly nonce: Uint8Array
}

export const NONCE_BYTES = 12
const TAG_BYTES = 16
const BLOCK_BYTES = 16
/** The bytes that sealing adds. */
export const SEAL_BYTES = 1 + NONCE_BYTES + TAG_BYTES

const LABEL = 0xf4
const LABEL_BYTES_MAX = 255
export const LABEL_HEADER_BYTES_MAX = 2 + LABEL_BYTES_MAX

const CIPHERS = { 16: 'aes-128-gcm', 24: 'aes-192-gcm', 32: 'aes-256-gcm' } as const

function cipherOf(key: Uint8Array): (typeof CIPHERS)[keyof typeof CIPHERS] {
  const cipher = CIPHERS[key.length as keyof typeof CIPHERS]
  assert(cipher, `a key has 16, 24 or 32 bytes, not ${key.length}`)
  return cipher
}

/**
 * Writes version 1, which every member with protocol 2 or later reads. `associated` is authenticated with
 * the frame, but not part of it.
 */
export function sealFrame(plain: Uint8Array, { key, nonce }: Seal, associated: Uint8Array): Buffer {
  assert(nonce.length === NONCE_BYTES, `a nonce has ${NONCE_BYTES} bytes, not ${nonce.length}`)
  const cipher = createCipheriv(cipherOf(key), key, nonce).setAAD(associated)
  const sealed = [cipher.update(plain), cipher.final()]
  return Buffer.concat([Uint8Array.of(1), nonce, ...sealed, cipher.getAuthTag()])
}

/** Gets the key with which a frame was sealed. */
export type KeyListener = (key: Uint8Array) => void

/** Opens version 1 and the padded version 0, with the first key that fits. */
export function openFrame(
  frame: Uint8Array,
  keys: readonly Uint8Array[],
  associated: Uint8Array,
  onOpened?: KeyListener,
): Uint8Array {
  const version = frame[0]
  if (version !== 0 && version !== 1) throw new DecodeError('not-sealed')
  if (frame.length < SEAL_BYTES + (version === 0 ? BLOCK_BYTES : 0))
    throw new DecodeError('not-sealed')
  for (const key of keys) {
    const plain = openWith(key, frame, associated)
    if (!plain) continue
    onOpened?.(key)
    return version === 0 ? withoutPadding(plain) : plain
  }
  throw new DecodeError('no-key')
}

function openWith(
  key: Uint8Array,
  frame: Uint8Array,
  associated: Uint8Array,
): Uint8Array | undefined {
  const nonce = frame.subarray(1, 1 + NONCE_BYTES)
  const tag = frame.subarray(-TAG_BYTES)
  const options = { authTagLength: TAG_BYTES }
  const decipher = createDecipheriv(cipherOf(key), key, nonce, options)
    .setAAD(associated)
    .setAuthTag(tag)
  const plain = decipher.update(frame.subarray(1 + NONCE_BYTES, -TAG_BYTES))
  try {
    decipher.final()
  } catch {
    // With GCM, final() fails only when the tag does not belong to this key. The next key may fit.
    return undefined
  }
  return plain
}

/** Removes PKCS#7 padding. */
function withoutPadding(plain: Uint8Array): Uint8Array {
  const count = plain.at(-1) ?? 0
  const padding = plain.subarray(plain.length - count)
  if (count === 0 || count > BLOCK_BYTES || count > plain.length) throw new DecodeError('malformed')
  if (!padding.every((byte) => byte === count)) throw new DecodeError('malformed')
  return plain.subarray(0, plain.length - count)
}

/** The bytes in front of a packet or stream. Empty without a label; MetalLB uses none. */
export function labelHeader(label: Uint8Array | undefined): Uint8Array {
  if (!label?.length) return new Uint8Array()
  assert(label.length <= LABEL_BYTES_MAX, 'the length of a label has one byte')
  return Uint8Array.of(LABEL, label.length, ...label)
}

/** The length of the label header. Throws unless the label is exactly this member's. */
export function checkLabel(bytes: Uint8Array, label: Uint8Array | undefined): number {
  const header = labelHeader(label)
  const isExpected = header.every((byte, i) => byte === bytes[i])
  if (!isExpected || bytes[header.length] === LABEL) throw new DecodeError('label')
  return header.length
}
