// Lists of links and addresses as a kernel sent them through rtnetlink, and the same with crafted flags.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'

const CAPTURED = JSON.parse(
  readFileSync(join(import.meta.dirname, '../../../src/l2/wire/captured-dumps.json'), 'utf8'),
) as Record<'links' | 'addresses', string[]>

/** All messages of a dump in one datagram. With `sequence` they answer that request. */
export function capturedDump(what: 'links' | 'addresses', sequence?: number): Uint8Array {
  const datagrams = CAPTURED[what].map((text) => Buffer.from(text, 'base64'))
  const bytes = Uint8Array.from(Buffer.concat(datagrams))
  if (sequence === undefined) return bytes
  return changeHeaders(bytes, (view, at) => view.setUint32(at + 8, sequence, true))
}

/** Sets NLM_F_DUMP_INTR on the n-th message. */
export const interruptedAt = (bytes: Uint8Array, nth: number): Uint8Array =>
  changeHeaders(bytes, (view, at, count) => {
    if (count === nth) view.setUint16(at + 6, view.getUint16(at + 6, true) | 0x10, true)
  })

function changeHeaders(
  original: Uint8Array,
  change: (view: DataView, at: number, nth: number) => void,
): Uint8Array {
  const bytes = Uint8Array.from(original)
  const view = new DataView(bytes.buffer)
  for (let at = 0, nth = 0; at < bytes.length; nth++) {
    change(view, at, nth)
    at += (view.getUint32(at, true) + 3) & ~3
  }
  return bytes
}
