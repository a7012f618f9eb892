// Pure. Parses the text of one YAML or JSON file into objects and problems. Documents that have not changed are
// not parsed again, so a change in a file of 5,000 objects costs one document.
import { type Document, isCollection, LineCounter, parseAllDocuments, visit } from 'yaml'
import { DAMAGED_VALUE, damagedLineIn, isBinary, NO_TEXT } from '../config/damaged-text.ts'
import { YAML_OPTIONS, yamlErrorOf } from '../config/yaml-errors.ts'
import { type FileObject, isFieldOfObjects, type ObjectMistake, objectsIn } from './file-objects.ts'
import { DOCUMENT_MAX, lineBreaksIn, parseJson, partsOf } from './file-parts.ts'

/** An object of a file. The same value as before while the text of its document is the same. */
export interface YamlObject extends FileObject {
  /** Counted from the start of the document. */
  readonly line: number
}

export interface FileProblem extends ObjectMistake {
  readonly line: number
  readonly column?: number
}

export interface YamlFile {
  readonly text: string
  /** By key. The first definition of an object counts. */
  readonly entries: ReadonlyMap<string, YamlObject>
  readonly problems: readonly FileProblem[]
  /** A part of the file cannot be parsed. An object that is missing may be in that part. */
  readonly isBroken: boolean
  readonly documents: ReadonlyMap<string, YamlDocument>
}

interface YamlDocument {
  readonly entries: readonly YamlObject[]
  readonly problems: readonly FileProblem[]
  readonly isBroken: boolean
}

export function readYamlFile(text: string, defaultNamespace: string, before?: YamlFile): YamlFile {
  if (isBinary(text)) return unreadableFile(text, NO_TEXT)
  const documents = new Map<string, YamlDocument>()
  const entries = new Map<string, YamlObject>()
  const lines = new Map<string, number>()
  const problems: FileProblem[] = []
  let isBroken = false
  for (const part of partsOf(text)) {
    const known = documents.get(part.text) ?? before?.documents.get(part.text)
    const document = known ?? readDocument(part.text, defaultNamespace)
    documents.set(part.text, document)
    isBroken ||= document.isBroken
    for (const problem of document.problems) {
      // A template has a mistake in nearly every document. The first tells enough.
      if (problem.code === 'template' && problems.some(({ code }) => code === 'template')) continue
      problems.push({ ...problem, line: part.line + problem.line - 1 })
    }
    for (const entry of document.entries) {
      const line = part.line + entry.line - 1
      const first = entries.get(entry.key)
      if (first && entry.isPlaceholder) continue
      if (!first || first.isPlaceholder) {
        entries.set(entry.key, entry)
        lines.set(entry.key, line)
      } else problems.push(definedAgain(entry, { line, first: lines.get(entry.key)! }))
    }
  }
  // The objects stay in force: one damaged annotation must not take a Service's address away.
  const line = damagedLineIn(text)
  if (line !== undefined) problems.push({ line, code: 'encoding', message: DAMAGED_VALUE })
  return { text, entries, problems, isBroken, documents }
}

/** A file without objects. `message` says why. */
export const unreadableFile = (text: string, message: string): YamlFile => ({
  text,
  entries: new Map(),
  problems: [{ line: 1, code: 'unreadable', message }],
  isBroken: true,
  documents: new Map(),
})

/** Adds the objects that a broken file had before. A typing error must not delete an object. */
export function keepHidden(file: YamlFile, before: YamlFile | undefined): YamlFile {
  if (!file.isBroken || !before) return file
  const hidden = [...before.entries].filter(([key]) => !file.entries.has(key))
  return { ...file, entries: new Map([...file.entries, ...hidden]) }
}

/**
 * Whether another program may still be writing the file: the text ends early, cannot be parsed, or lacks an
 * object that it had before. Node does not report when a file is closed, so such a text counts only after it
 * has stayed the same for a moment.
 */
export function mayBeUnfinished(file: YamlFile, before: YamlFile | undefined): boolean {
  const end = file.text.trimEnd()
  if (file.isBroken || !(end.endsWith('}') || file.text.includes('\n', end.length))) return true
  return before?.entries.keys().some((key) => !file.entries.has(key)) ?? false
}

/** The directive `%YAML 1.1` asks for the version in which `65000:10` is a number. */
const VERSION = /^%(?=YAML\b)/gm
const DEPTH_MAX = 100
const TOO_DEEP = `nested too deeply: at most ${DEPTH_MAX} levels are read`

function readDocument(text: string, defaultNamespace: string): YamlDocument {
  const json = parseJson(text)
  if (json !== undefined) {
    const line = 1 + lineBreaksIn(/^\s*/.exec(text)![0])
    return { ...objectsAt(line, json, defaultNamespace), isBroken: false }
  }
  if (text.length > DOCUMENT_MAX) return broken(tooLong(text))
  const lineCounter = new LineCounter()
  // YAML 1.2, because YAML 1.1, which kubectl reads, turns `65000:10` into a number. The schemas reject words
  // that differ between the two (`yes`, `on`).
  const documents = parseAllDocuments(text.replaceAll(VERSION, '#'), {
    ...YAML_OPTIONS,
    lineCounter,
  })
  const read: YamlDocument[] = ('empty' in documents ? [] : documents).map((document) => {
    const error = yamlErrorOf(document)
    if (error) {
      const { line, col } = lineCounter.linePos(error.offset)
      const written = text.split('\n', line).at(-1) ?? ''
      if (/\{\{|\{%/.test(written)) return templateAt(line, text)
      const message = `${messageOf(error)}${hintFor(written)}`
      return broken({ line, column: col, code: 'syntax', message })
    }
    const template = text.includes('{{') ? templateIn(document) : undefined
    if (template !== undefined) {
      const { line } = lineCounter.linePos(template)
      return templateAt(line, text)
    }
    const line = lineCounter.linePos(document.contents?.range?.[0] ?? 0).line
    return { ...objectsAt(line, toValue(document), defaultNamespace), isBroken: false }
  })
  return {
    entries: read.flatMap(({ entries }) => entries),
    problems: read.flatMap(({ problems }) => problems),
    isBroken: read.some(({ isBroken }) => isBroken),
  }
}

const TEMPLATE =
  '{{ }} or {% %} belongs to a template; write what `helm template`, or the program that reads it, prints'

/** A helmfile or Taskfile is a template, too, but yields no object. A parser cannot read its fields, so a pattern does. */
function templateAt(line: number, text: string): YamlDocument {
  const fields = [...text.matchAll(/^([\w-]+):/gm)].map(([, field]) => field!)
  const isOfAnotherProgram = fields.length > 0 && !fields.some(isFieldOfObjects)
  return isOfAnotherProgram
    ? { entries: [], problems: [], isBroken: false }
    : broken({ line, code: 'template', message: TEMPLATE })
}

/** YAML reads `name: {{ .Values.name }}` as a map whose key is a map. Returns its position. */
function templateIn(document: Document): number | undefined {
  let found: number | undefined
  visit(document, {
    Pair(_, { key }) {
      if (!isCollection(key)) return undefined
      found = key.range?.[0] ?? 0
      return visit.BREAK
    },
  })
  return found
}

/** People copy examples from web pages, and comments from other languages. */
const HINTS: readonly (readonly [RegExp, string])[] = [
  [/\u00a0/, 'the line has a non-breaking space, write an ordinary one'],
  [/^\s*```/, 'remove the line, which belongs to the page that the text was copied from'],
  [/^(?:<{7}|={7}|>{7})/, 'resolve the conflict that git left here'],
  [/^\s*\/[/*]/, 'JSON has no comments, and those of YAML begin with #'],
]

function hintFor(line: string): string {
  const found = HINTS.find(([pattern]) => pattern.test(line))
  return found ? `; ${found[1]}` : ''
}

const broken = (problem: FileProblem): YamlDocument => ({
  entries: [],
  problems: [problem],
  isBroken: true,
})

function tooLong({ length }: string): FileProblem {
  const sizes = `${(length / 1e6).toFixed(0)} million characters, and at most ${(DOCUMENT_MAX / 1e6).toFixed(0)} are read`
  const message = `this document has ${sizes}; put --- between its objects, or write it as JSON`
  return { line: 1, code: 'too-long', message }
}

function objectsAt(line: number, value: unknown, defaultNamespace: string) {
  const readable = isTooDeep(value) ? { unreadable: TOO_DEEP } : value
  const { entries, problems } = objectsIn(readable, defaultNamespace)
  return {
    entries: entries.map((entry) => ({ ...entry, line })),
    problems: problems.map((problem) => ({ ...problem, line })),
  }
}

/** Not recursive, because any depth may arrive here. */
function isTooDeep(value: unknown): boolean {
  let level = [value]
  for (let depth = 0; level.length > 0; depth++) {
    if (depth > DEPTH_MAX) return true
    level = level.flatMap((child) =>
      typeof child === 'object' && child !== null ? Object.values(child) : [],
    )
  }
  return false
}

/** Resolves aliases. Too many of them throw here; an alias without its anchor is a syntax error above. */
function toValue(document: { toJS(): unknown }): unknown {
  try {
    return document.toJS()
  } catch (error) {
    return { unreadable: messageOf(error as Error) }
  }
}

/** The parser is recursive, and reports an overflow of the stack like an error of the user. */
const messageOf = ({ message }: Pick<Error, 'message'>): string =>
  message.startsWith('Maximum call stack') ? TOO_DEEP : message

function definedAgain({ ref }: YamlObject, at: { line: number; first: number }): FileProblem {
  const object = `${ref.kind} ${ref.namespace}/${ref.name}`
  const message = `${object} is already defined in line ${at.first}; that definition counts`
  return { line: at.line, code: 'defined-twice', message }
}
