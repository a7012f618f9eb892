// Pure. Decides what a message may quote of an object. A forgotten blank, a comma or a wrong indentation turns a password into
// a key, or into the end of another value. `raw-text/masks.ts` does the same for the lines of FRR.
import { MASK } from '../api/fields/secret.ts'
import { CUSTOM_KINDS } from '../api/kinds.ts'
import { nearest } from './nearest.ts'

/** The ConfigMap `bgpextras` has lines of FRR. */
export const KINDS_WITH_PASSWORDS: ReadonlySet<string> = new Set([
  'Secret',
  'ConfigMap',
  ...CUSTOM_KINDS.filter((kind) => 'hasPasswords' in kind).map(({ kind }) => kind),
])

/** YAML joins a value and the following lines that are indented deeper. */
export const firstWord = (text: string): string => text.replace(/(?<=\S)\s+\S.*/s, ` ${MASK}`)

/** For a reference to an object that does not exist. A text that no object can have as its name may be the password itself. */
export const shownName = (name: string): string => (/^[a-z0-9.-]*$/.test(name) ? name : MASK)

/** For a key that the schema lacks, such as `password:SECRET`. `known` are the fields in its place. */
export function shownKey(key: string, known: readonly string[]): string {
  const start = known.find(
    (field) => key.startsWith(field) && /^\W./s.test(key.slice(field.length)),
  )
  if (start !== undefined) return start + MASK
  return /^[A-Za-z_-]+\d?$/.test(key) || nearest(key, known) ? key : MASK
}
