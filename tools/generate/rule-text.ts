// Pure. Turns the error message of a CEL rule into the rule itself, for the reference. A message has `…` for the user's value.
import assert from 'node:assert/strict'

/** Applied in this order. */
const REWRITES: readonly (readonly [RegExp, string])[] = [
  [/^invalid community format.*/, 'must be A:B or large:A:B:C'],
  [/^.*to be of format /, 'a large community must be '],
  [/^.*each is a number (from 0 to 65535)/, 'each part of A:B must be $1'],
  [/^.*each is a number /, 'each part of a large community must be '],
  [/^invalid (?:BGPPeer address|aggregation length): /, ''],
  [/^invalid ([\w ]+?) …: three times that,/, 'three times the $1,'],
  [/^invalid ([\w ]+?)(?: …)?: /, 'the $1 '],
  [/^local ASN is missing: /, ''],
  [/^"…" is an IP address/, 'interface must not be an IP address'],
  [/"…" is not /, 'must be '],
  [/"…" is none of /, 'must be one of '],
  [/"…" is /, 'must not be '],
  [/ are of different IP families/, ' must have the same IP family'],
  [/^duplicate entry.*/, 'entries must differ'],
  [/ …/g, ''],
]

export function ruleOf(message: string): string {
  const rule = REWRITES.reduce((text, [pattern, words]) => text.replace(pattern, words), message)
  assert(!/…|invalid/.test(rule), `add a rewrite for the message "${message}"`)
  return rule
}
