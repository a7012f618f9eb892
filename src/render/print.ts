// Pure. Prints plans as JSON, for `plan.json` and `--json`, without the secrets of raw text. Prints numbers beyond 2^53
// exactly.
import { withoutSecrets } from '../config/raw-text/masks.ts'

export function printPlan(plan: unknown, indent = 2): string {
  return JSON.stringify(plan, replace, indent)
}

/** `extras` and the `text` of a `RawText` are lines that users write for FRR. Other fields named `text` are sentences. */
function replace(this: object, key: string, value: unknown): unknown {
  const isRaw = key === 'extras' || (key === 'text' && 'part' in this)
  if (isRaw && typeof value === 'string') return withoutSecrets(value)
  if (typeof value === 'bigint') return exact(value)
  if (value instanceof Map) return Object.fromEntries(value)
  if (value instanceof Set) return [...value].sort()
  // The rank of an address is for other speakers only.
  if (value instanceof Uint8Array) return undefined
  return isTextual(value) ? value.text : value
}

const exact = (value: bigint) => JSON.rawJSON(String(value))

/** Addresses, prefixes, selectors and communities print as their canonical text. */
function isTextual(value: unknown): value is { text: string } {
  if (typeof value !== 'object' || value === null || !('text' in value)) return false
  return 'bits' in value || 'requirements' in value || 'order' in value || 'prefixes' in value
}
