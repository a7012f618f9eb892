// Pure. Replaces names and addresses in metrics by aliases, for clients without a token. Every series stays, so alerts
// still fire, and equal names have equal aliases in all Pods, so queries can still group and join.
import { hash } from 'node:crypto'

/** Labels whose values are Ferrule's own words. A new label gets aliases until it is listed here. */
const WITHOUT_NAMES: ReadonlySet<string> = new Set([
  ...['code', 'daemon', 'decision', 'direction', 'event', 'kind', 'le', 'method', 'outcome'],
  ...['protocol', 'reason', 'resource', 'result', 'state', 'status', 'type'],
])

/** In Prometheus' text format, a value has a backslash before each quotation mark. */
const LABEL = /(?<=[{,])(\w+)="((?:[^"\\]|\\.)*)"/g

/** Without the secret `key`, a client could compute the alias of every address and every likely name. */
export function withAliases(metrics: string, key: string): string {
  const aliases = new Map<string, string>()
  const aliasOf = (value: string) => `hidden-${hash('sha256', `${key} ${value}`).slice(0, 12)}`
  return metrics.replaceAll(LABEL, (whole, label: string, value: string) => {
    if (value === '' || WITHOUT_NAMES.has(label)) return whole
    return `${label}="${aliases.getOrInsertComputed(value, aliasOf)}"`
  })
}
