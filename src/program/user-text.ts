// Turns a user's file into text, for every command and process. Keys of the gossip do not pass through here: they are
// bytes, and all members must derive the same key from them.
import { readFileSync } from 'node:fs'
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js'
import { isBinary, NO_TEXT } from '../config/damaged-text.ts'

/**
 * Decodes as the Encoding Standard does: UTF-8, or the UTF-16 that a byte order mark names. An invalid byte becomes U+FFFD,
 * which `damaged-text.ts` finds in values. Lines then end with LF, and lose the mark that joining two files leaves there.
 */
export const decodeText = (bytes: Uint8Array): string =>
  legacyHookDecode(bytes)
    .replaceAll(/\r\n?/g, '\n')
    .replaceAll(/^\ufeff/gm, '')

/** Throws the error of the file system, or one that names a file without text. */
export function readText(path: string): string {
  const text = decodeText(readFileSync(path))
  if (isBinary(text)) throw new Error(`${path}: ${NO_TEXT}`)
  return text
}
