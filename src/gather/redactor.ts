// Pure. Removes secrets from gathered texts in two ways. It recognises the place: a field, a line of FRR, a
// PEM key. And it remembers each secret that it found, to remove the same text from all other files.
import { LAST_APPLIED } from '../api/annotations.ts'
import { MASK } from '../api/fields/secret.ts'
import { KINDS_WITH_PASSWORDS, shownName } from '../config/quotes.ts'
import { secretOf } from '../config/raw-text/masks.ts'
import { confWithoutSecrets } from '../frr/raw/split.ts'

/** Keys of Secrets whose values are not secret. They stay readable in other files. */
const HARMLESS_KEYS: ReadonlySet<string> = new Set([
  'namespace',
  'username',
  'user',
  'ca.crt',
  'tls.crt',
  'service-ca.crt',
])
const SECRET_KEY =
  /^(?:.*password|passwd|.*token|secretkey(?:-previous)?|secret_key|secret|bearer|authorization|tls\.key|client-key-data|api_?key|private_?key)$/i
const SECRET_VARIABLE = /PASS|TOKEN|SECRET|KEY|CREDENTIAL/i
/** Such a variable names a secret, but does not contain it. */
const REFERENCE_VARIABLE = /_(?:NAME|PATH|FILE|DIR|LABELS)$/i

/** A shorter secret is part of many words; removing it would make the files unreadable. */
const KNOWN_MIN = 4
const KNOWN_CHARACTERS_MAX = 4096
const KNOWN_MAX = 2_000
const DEPTH_MAX = 100

/** Fields with FRR's configuration. */
const FRR_KEY = /^(?:extras|rawConfig|runningConfig|frr\.conf)$/
/** Any other ConfigMap may be a misspelt `bgpextras`. */
const HARMLESS_CONFIG_MAP = /(?:excludel2|frr-startup|-ca\.crt)$/
/** Other annotations have notes, or repeat the object with the misspelt fields that the API server has dropped. */
const HARMLESS_ANNOTATION = /^(?:ferrule\.dev|(?:meta\.)?helm\.sh)\//

const PATTERNS: readonly (readonly [RegExp, string])[] = [
  [
    /-----BEGIN [A-Z0-9 ]*PRIVATE KEY-----[\s\S]*?(?:-----END [A-Z0-9 ]*PRIVATE KEY-----|$)/g,
    '[private key removed]',
  ],
  // A JSON Web Token, such as the token of a service account. Its header is short; without a limit, a long text of
  // beginnings would take quadratic time.
  [/\beyJ[\w-]{8,1000}\.[\w-]{8,}\.[\w-]*/g, MASK],
  [/\b(Bearer|Basic)[ \t]+[\w+/.~=-]{8,}/gi, `$1 ${MASK}`],
  [/(:\/\/[^\s/:@]*):[^\s/@]+@/g, `$1:${MASK}@`],
  [
    /((?:password|passwd|secretkey|token|api-?key)\\?["']?[ \t]*[:=][ \t]*)(\\?"[^"\n]*"|'[^'\n]*'|[^\s,;}\]]+)/gi,
    `$1${MASK}`,
  ],
  // FRR repeats the description of a neighbor: in its details, in JSON, and in the last column of the summary.
  [/^( Description: |\S+ +4(?: +\d+){6}(?: +\S+){3} ).+/gm, `$1${MASK}`],
  [/"desc": ?"(?:[^"\\]|\\.)*"/g, `"desc":"${MASK}"`],
  // Free text: the one word that follows.
  [/\b(password)([ \t]+(?:is[ \t]+)?)([^\s:=,;]+)/gi, `$1$2${MASK}`],
]

export class Redactor {
  readonly #secrets = new Set<string>()
  #unknown = 0
  /** All spellings of the secrets, by their first characters, and the longest first: one may contain another. */
  readonly #spellings = new Map<string, string[]>()

  /** The number of secrets that were not remembered, because there were too many. */
  get unknown(): number {
    return this.#unknown
  }

  /** Remembers a secret, also as base64 and as escaped JSON, for `withoutKnown`. */
  learn(secret: string): void {
    const value = secret.trim()
    if (value.length < KNOWN_MIN || value.length > KNOWN_CHARACTERS_MAX || value === MASK) return
    if (this.#secrets.has(value)) return
    if (this.#secrets.size >= KNOWN_MAX) {
      this.#unknown++
      return
    }
    this.#secrets.add(value)
    for (const text of new Set([secret, value])) {
      const base64 = Buffer.from(text).toString('base64')
      this.#addSpelling(text)
      this.#addSpelling(JSON.stringify(text).slice(1, -1))
      this.#addSpelling(base64)
      this.#addSpelling(base64.replace(/={1,2}$/, ''))
    }
  }

  #addSpelling(text: string): void {
    const start = text.slice(0, KNOWN_MIN)
    const alike = new Set(this.#spellings.get(start)).add(text)
    this.#spellings.set(
      start,
      [...alike].sort((a, b) => b.length - a.length),
    )
  }

  /** Removes all secrets learned so far. Call it last, when all files have been read. */
  withoutKnown(text: string): string {
    const kept: string[] = []
    let from = 0
    for (let at = 0; at < text.length; at++) {
      const alike = this.#spellings.get(text.slice(at, at + KNOWN_MIN))
      const found = alike?.find((secret) => text.startsWith(secret, at))
      if (found === undefined) continue
      kept.push(text.slice(from, at), MASK)
      from = at + found.length
      at = from - 1
    }
    return kept.join('') + text.slice(from)
  }

  /** For logs and output of programs. */
  text(text: string): string {
    return PATTERNS.reduce((all, [pattern, mask]) => all.replace(pattern, mask), text)
  }

  /** For FRR's configuration. */
  frrText(text: string): string {
    for (const line of text.split('\n')) this.learn(secretOf(line) ?? '')
    return confWithoutSecrets(text)
  }

  /** For JSON, such as a plan. Text that is no JSON is treated as text. */
  json(text: string): string {
    const parsed = parseJson(text)
    return parsed === undefined ? this.text(text) : JSON.stringify(this.value(parsed), null, 2)
  }

  /** For an object of Kubernetes, or a part of one. */
  value(value: unknown, depth = 0): unknown {
    if (depth > DEPTH_MAX) return '[too deep]'
    if (typeof value === 'string') return this.#string(value)
    if (Array.isArray(value)) return value.map((item) => this.value(item, depth + 1))
    if (typeof value !== 'object' || value === null) return value
    const fields = withoutFreeTexts(value as Fields)
    const isSecret = fields.kind === 'Secret'
    const isVariable = isSecretVariable(fields)
    const kept = Object.entries(fields).flatMap(([key, entry]): [string, unknown][] => {
      if (key === 'managedFields') return []
      if (isSecret && (key === 'data' || key === 'stringData')) {
        return [[key, this.#secretData(entry, key === 'data')]]
      }
      const isHidden = SECRET_KEY.test(key) || (isVariable && key === 'value')
      if (isHidden && typeof entry === 'string') return [[key, this.#masked(entry)]]
      if (FRR_KEY.test(key) && typeof entry === 'string') return [[key, this.frrText(entry)]]
      if (key === 'passwordSecret')
        return [[key, this.value(mapTexts(entry, withShownName), depth + 1)]]
      // This annotation repeats the whole object as JSON. If it cannot be parsed, it may hide a secret.
      if (key === LAST_APPLIED && parseJson(entry) === undefined) return [[key, MASK]]
      return [[key, this.value(entry, depth + 1)]]
    })
    return Object.fromEntries(kept)
  }

  /** Strings may contain more: annotations have objects as JSON, ConfigMaps have files. */
  #string(text: string): string {
    const parsed = parseJson(text)
    return parsed === undefined ? this.text(text) : JSON.stringify(this.value(parsed))
  }

  #masked(secret: string): string {
    this.learn(secret)
    return MASK
  }

  #secretData(data: unknown, isBase64: boolean): unknown {
    if (typeof data !== 'object' || data === null) return MASK
    const entries = Object.entries(data).map(([key, value]) => {
      if (typeof value === 'string' && !HARMLESS_KEYS.has(key)) {
        this.learn(value)
        if (isBase64) this.learn(Buffer.from(value, 'base64').toString())
      }
      return [key, MASK]
    })
    return Object.fromEntries(entries)
  }
}

type Fields = Readonly<Record<string, unknown>>

/** Changes the texts among the values of a map. */
function mapTexts(map: unknown, change: (text: string, key: string) => string): unknown {
  if (typeof map !== 'object' || map === null) return map
  const entries = Object.entries(map)
  return Object.fromEntries(
    entries.map(([key, value]) => [key, typeof value === 'string' ? change(value, key) : value]),
  )
}

const withShownName = (text: string, key: string): string =>
  key === 'name' ? shownName(text) : text

/** Hides the places in which an object of a kind with passwords may have any text. */
function withoutFreeTexts(object: Fields): Fields {
  const { kind, metadata, data } = object as Fields & { readonly metadata?: Fields }
  if (!KINDS_WITH_PASSWORDS.has(String(kind)) || !metadata) return object
  const annotations = mapTexts(metadata.annotations, (text, key) =>
    HARMLESS_ANNOTATION.test(key) ? text : MASK,
  )
  const shown = { ...object, metadata: { ...metadata, annotations } }
  if (kind !== 'ConfigMap' || HARMLESS_CONFIG_MAP.test(String(metadata.name))) return shown
  return { ...shown, data: mapTexts(data, (text, key) => (FRR_KEY.test(key) ? text : MASK)) }
}

const isSecretVariable = ({ name, value }: Fields): boolean =>
  typeof name === 'string' &&
  typeof value === 'string' &&
  SECRET_VARIABLE.test(name) &&
  !REFERENCE_VARIABLE.test(name)

/** Undefined unless the text is an object or a list. */
function parseJson(text: unknown): object | undefined {
  if (typeof text !== 'string' || !/^\s*[[{]/.test(text)) return undefined
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}
