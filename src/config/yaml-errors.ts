// Pure. Words the errors of the YAML parser without any text of the file. The parser's own messages often quote the wrong
// value, and a password with a sign at its start is such a value.
import { type Document, type ErrorCode, visit } from 'yaml'

export interface YamlError {
  /** In the parsed text. */
  readonly offset: number
  readonly message: string
}

/** `logLevel`: the parser would print a key that is a list or a map. Merge keys are from YAML 1.1, but users need them. */
export const YAML_OPTIONS = { merge: true, prettyErrors: false, logLevel: 'error' } as const

/** The parser has only fixed sentences for these. */
const WITHOUT_QUOTES: ReadonlySet<ErrorCode> = new Set([
  'BAD_INDENT',
  'BLOCK_AS_IMPLICIT_KEY',
  'BLOCK_IN_FLOW',
  'DUPLICATE_KEY',
  'KEY_OVER_1024_CHARS',
  'MISSING_CHAR',
  'MULTILINE_IMPLICIT_KEY',
  'RESOURCE_EXHAUSTION',
  'TAB_AS_INDENT',
])

const QUOTE = "if the text is meant as a value, put it in 'single quotes'"

const SENTENCES: { readonly [Code in ErrorCode]?: string } = {
  BAD_DQ_ESCAPE: `a backslash begins no valid escape sequence; ${QUOTE}`,
  BAD_SCALAR_START: `YAML reserves the first sign of this value; ${QUOTE}`,
  TAG_RESOLVE_FAILED: `! begins a tag, and this one is invalid; ${QUOTE}`,
}

/** The first reason why the document has no value. Parse it with `YAML_OPTIONS`. */
export function yamlErrorOf(document: Document): YamlError | undefined {
  const [error] = document.errors
  if (!error) return unresolvedAlias(document)
  const sentence = SENTENCES[error.code] ?? `YAML does not expect this text here; ${QUOTE}`
  return {
    offset: error.pos[0],
    message: WITHOUT_QUOTES.has(error.code) ? error.message : sentence,
  }
}

/** The parser finds it only in `toJS`, and then throws its name. */
function unresolvedAlias(document: Document): YamlError | undefined {
  const anchors = new Set<string | undefined>()
  let found: YamlError | undefined
  visit(document, {
    Value: (_, { anchor }) => void anchors.add(anchor),
    Alias(_, { source, range }) {
      if (anchors.has(source)) return undefined
      const message = `* begins an alias, and no anchor before it has this name; ${QUOTE}`
      found = { offset: range?.[0] ?? 0, message }
      return visit.BREAK
    },
  })
  return found
}
