// Pure. Edits YAML documents without disturbing their comments, and puts Helm expressions into them. An
// expression is not YAML, so a token such as `__7__` stands for it until the document is printed.
import {
  type Document,
  isMap,
  isPair,
  isScalar,
  isSeq,
  type Node,
  Pair,
  Scalar,
  type YAMLMap,
  type YAMLSeq,
} from 'yaml'
import { isItemNamed, type PathStep } from '../../src/operator/places.ts'

export interface YamlPlace {
  readonly holder: YAMLMap | YAMLSeq
  /** Position among the items of `holder`; -1 for a key that is missing yet. */
  readonly index: number
  /** The item of the list, or the value of the key. */
  readonly node: unknown
  readonly key?: string
}

/** Only the last key of the path may be missing. */
export function findPlaces(document: Document, path: readonly PathStep[]): YamlPlace[] {
  let nodes: unknown[] = [document.contents]
  for (const step of path.slice(0, -1)) {
    nodes = nodes.flatMap((node) =>
      placesAt(node, step)
        .filter(({ index }) => index >= 0)
        .map((found) => found.node),
    )
  }
  const last = path.at(-1)
  return last === undefined ? [] : nodes.flatMap((node) => placesAt(node, last))
}

function placesAt(holder: unknown, step: PathStep): YamlPlace[] {
  if (typeof step === 'string') {
    if (!isMap(holder)) return []
    const index = holder.items.findIndex((pair) => keyText(pair) === step)
    return [{ holder, index, node: holder.items[index]?.value ?? undefined, key: step }]
  }
  if (!isSeq(holder)) return []
  return holder.items.flatMap((node, index) =>
    isItemNamed((node as Node).toJSON(), step.item) ? [{ holder, index, node }] : [],
  )
}

export const keyText = (pair: unknown): string =>
  isPair(pair) && isScalar(pair.key) ? String(pair.key.value) : ''

export const addItem = (list: YAMLSeq, token: Scalar): void => void list.items.push(token)

export const addKey = (map: YAMLMap, token: Scalar): void =>
  void map.items.push(new Pair(token, null) as never)

/** Puts one token before the item and one after it. */
export function encloseItem(
  holder: YAMLMap | YAMLSeq,
  item: unknown,
  begin: Scalar,
  end: Scalar,
): void {
  const index = (holder.items as unknown[]).indexOf(item)
  const [first, last] = isMap(holder) ? [new Pair(begin, null), new Pair(end, null)] : [begin, end]
  ;(holder.items as unknown[]).splice(index, 1, first, item, last)
}

/** Drops the `---` that a document from a file with several would print; callers join documents. */
export function printYaml(document: Document): string {
  if (document.directives) document.directives.docStart = null
  return document.toString({ lineWidth: 110, flowCollectionPadding: false })
}

/** Lines of a template without their indentation. `indent` is the column where they will begin. */
export type TemplateLines = (indent: number) => readonly string[]

const WORD = /__(\d+)__/g
const ALONE_ON_LINE = /^( *)(?:[-?] )?__(\d+)__(?::(?: null)?)?$/

export class HelmTokens {
  readonly #meanings: (string | TemplateLines)[] = []

  /** A token within a line. */
  word(expression: string): string {
    return this.#token(expression)
  }

  /** A token with a line of its own, in a list or as a key. */
  block(lines: TemplateLines): Scalar {
    return new Scalar(this.#token(lines))
  }

  pair(lines: TemplateLines): Pair<Scalar, null> {
    return new Pair(this.block(lines), null)
  }

  #token(meaning: string | TemplateLines): string {
    this.#meanings.push(meaning)
    return `__${this.#meanings.length - 1}__`
  }

  static isToken(text: string): boolean {
    return /^__\d+__$/.test(text)
  }

  /**
   * Replaces the tokens in printed YAML. Braces of the manifest itself are for Prometheus: escapes them.
   */
  replaceIn(text: string): string {
    const lines = text
      .replaceAll(/\{\{[^{}]*\}\}/g, (found) => `{{\`${found}\`}}`)
      .split('\n')
      .flatMap((line) => this.#linesFor(line))
    return joinEqualConditions(lines).join('\n')
  }

  #linesFor(line: string): readonly string[] {
    const [, blanks = '', number] = ALONE_ON_LINE.exec(line) ?? []
    const meaning = number === undefined ? undefined : this.#meanings[Number(number)]
    if (typeof meaning === 'function') return meaning(blanks.length).map((text) => blanks + text)
    return [line.replaceAll(WORD, (_, index) => this.#meanings[Number(index)] as string)]
  }
}

const BEGIN = /^ *\{\{- (?:if|with) /
const END = /^ *\{\{- end \}\}$/

/** Neighbors with the same condition share one `if`. */
function joinEqualConditions(lines: readonly string[]): string[] {
  const kept: string[] = []
  const open: string[] = []
  /** The condition that the line before closed. */
  let closed: string | undefined
  for (const line of lines) {
    if (BEGIN.test(line)) open.push(line)
    if (line.trim().startsWith('{{- if ') && line === closed && END.test(kept.at(-1)!)) {
      kept.pop()
      continue
    }
    closed = END.test(line) ? open.pop() : undefined
    kept.push(line)
  }
  return kept
}
