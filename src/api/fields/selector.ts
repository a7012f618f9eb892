// Pure. Label selectors: parses them, matches labels, and gives equal selectors equal texts. Behaves like Kubernetes'
// LabelSelectorAsSelector: an empty selector matches everything.

export type Labels = Readonly<Record<string, string>>

export interface Requirement {
  readonly key: string
  /** `Equals` comes from matchLabels. Users write the other names in matchExpressions. */
  readonly operator: 'Equals' | 'In' | 'NotIn' | 'Exists' | 'DoesNotExist'
  /** Sorted. */
  readonly values: readonly string[]
}

export interface Selector {
  readonly requirements: readonly Requirement[]
  /** Canonical, such as `bar in (quux),foo=bar`. Empty for the selector that matches everything. */
  readonly text: string
}

/** A LabelSelector from YAML with the right fields, but with unchecked keys and values. */
export interface WrittenSelector {
  readonly matchLabels?: Labels | undefined
  readonly matchExpressions?:
    | readonly { key: string; operator: string; values?: readonly string[] | undefined }[]
    | undefined
}

export const EVERYTHING: Selector = { requirements: [], text: '' }

/** Returns the selector, or a sentence about its mistake. */
export function parseSelector(written: WrittenSelector): Selector | string {
  const requirements: Requirement[] = []
  const seen = new Set<string>()
  for (const { key, operator, values = [] } of written.matchExpressions ?? []) {
    const wrong = wrongExpression(key, operator, values)
    if (wrong) return wrong
    const requirement = { key, operator, values: [...values].sort() } as Requirement
    const text = textOf(requirement)
    if (seen.has(text)) return `duplicate match expression "${text}"`
    seen.add(text)
    requirements.push(requirement)
  }
  for (const [key, value] of Object.entries(written.matchLabels ?? {})) {
    if (!isLabelKey(key)) return `"${key}" is not a label key`
    if (!isLabelValue(value)) return `"${value}" is not a label value`
    requirements.push({ key, operator: 'Equals', values: [value] })
  }
  requirements.sort((a, b) => (a.key < b.key ? -1 : a.key > b.key ? 1 : 0))
  return { requirements, text: requirements.map(textOf).join(',') }
}

export function matches(selector: Selector, labels: Labels): boolean {
  return selector.requirements.every((requirement) => meets(requirement, labels))
}

/** True when any selector matches, and when there is none. */
export function matchesAny(selectors: readonly Selector[], labels: Labels): boolean {
  return selectors.length === 0 || selectors.some((selector) => matches(selector, labels))
}

/** The selector for exactly these labels. */
export function selectorOfLabels(labels: Labels): Selector {
  const selector = parseSelector({ matchLabels: labels })
  return typeof selector === 'string' ? EVERYTHING : selector
}

/** No label has this key. */
const PACKED = ''
const UNPACKED_MAX = 100

/**
 * The API server accepts over 100,000 labels on one object, and each takes 70 bytes as a property. None may be dropped,
 * because the next selector may name it. So many labels become one text, which only `labelValue` and selectors can read.
 */
export const packLabels = (labels: Labels): Labels =>
  Object.keys(labels).length > UNPACKED_MAX ? { [PACKED]: JSON.stringify(labels) } : labels

export function labelValue(labels: Labels, key: string): string | undefined {
  const packed = labels[PACKED]
  if (packed === undefined) return Object.hasOwn(labels, key) ? labels[key] : undefined
  // No key and no value has a quotation mark.
  const before = `"${key}":"`
  const at = packed.indexOf(before)
  if (at < 0) return undefined
  const start = at + before.length
  return packed.slice(start, packed.indexOf('"', start))
}

function meets({ key, operator, values }: Requirement, labels: Labels): boolean {
  const value = labelValue(labels, key)
  switch (operator) {
    case 'Equals':
    case 'In':
      return value !== undefined && values.includes(value)
    case 'NotIn':
      return value === undefined || !values.includes(value)
    case 'Exists':
      return value !== undefined
    case 'DoesNotExist':
      return value === undefined
  }
}

function textOf({ key, operator, values }: Requirement): string {
  switch (operator) {
    case 'Equals':
      return `${key}=${values[0]}`
    case 'In':
      return `${key} in (${values.join(',')})`
    case 'NotIn':
      return `${key} notin (${values.join(',')})`
    case 'Exists':
      return key
    case 'DoesNotExist':
      return `!${key}`
  }
}

function wrongExpression(key: string, operator: string, values: readonly string[]) {
  if (!isLabelKey(key)) return `"${key}" is not a label key`
  if (new Set(values).size < values.length) return `duplicate value in the expression on "${key}"`
  if (operator === 'Equals') return unknownOperator(operator)
  const bad = values.find((value) => !isLabelValue(value))
  if (bad !== undefined) return `"${bad}" is not a label value`
  switch (operator) {
    case 'In':
    case 'NotIn':
      return values.length === 0 ? `operator ${operator} on "${key}" needs a value` : undefined
    case 'Exists':
    case 'DoesNotExist':
      return values.length > 0 ? `operator ${operator} on "${key}" takes no values` : undefined
    default:
      return unknownOperator(operator)
  }
}

const unknownOperator = (operator: string) =>
  `"${operator}" is not a label selector operator (In, NotIn, Exists, DoesNotExist)`

const NAME = /^[A-Za-z0-9](?:[A-Za-z0-9_.-]{0,61}[A-Za-z0-9])?$/
const DNS_PREFIX = /^[a-z0-9](?:[a-z0-9-]*[a-z0-9])?(?:\.[a-z0-9](?:[a-z0-9-]*[a-z0-9])?)*$/

/** Leaves the length of the prefix to the parser. */
export const isLabelKeyInCel = (cel: string): string =>
  `${cel}.matches(r'^(?:${DNS_PREFIX.source.slice(1, -1)}/)?${NAME.source.slice(1)}')`

export function isLabelKey(key: string): boolean {
  const slash = key.indexOf('/')
  if (slash < 0) return NAME.test(key)
  const dns = key.slice(0, slash)
  return dns.length <= 253 && DNS_PREFIX.test(dns) && NAME.test(key.slice(slash + 1))
}

const isLabelValue = (value: string): boolean => value === '' || NAME.test(value)
