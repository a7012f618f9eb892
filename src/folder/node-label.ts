// Adds a label to a Node in a folder, or removes it. The file belongs to the user, so only the text of this label changes.
import { readFile, realpath, stat } from 'node:fs/promises'
import { isDeepStrictEqual } from 'node:util'
import { isMap, isScalar, type Node, type Pair, parseAllDocuments, visit, type YAMLMap } from 'yaml'
import { YAML_OPTIONS, yamlErrorOf } from '../config/yaml-errors.ts'
import { replaceFile } from '../tasks/replace-file.ts'
import { ReadTree } from './read-tree.ts'

export interface LabelEdit {
  readonly node: string
  readonly label: string
  readonly isWanted: boolean
}

/** A label with this value counts as absent. */
const OFF = 'false'

/** Returns false if no file has the Node. */
export async function editNodeLabel(dir: string, edit: LabelEdit): Promise<boolean> {
  for (const listed of new ReadTree(dir).list(dir).keys()) {
    const path = await realpath(listed)
    const text = await readFile(path, 'utf8')
    const edited = text.includes(edit.node) ? withNodeLabel(text, edit) : undefined
    if (edited === undefined) continue
    if (!isOnlyChange(text, edited, edit)) {
      const verb = edit.isWanted ? 'add' : 'remove'
      throw new Error(
        `${listed}: cannot ${verb} the label ${edit.label} without changing more; ${verb} it by hand`,
      )
    }
    const { mode, uid, gid } = await stat(path)
    const owner = process.getuid?.() === 0 && { owner: { uid, gid } }
    if (edited !== text) await replaceFile(path, edited, { mode, isSynced: true, ...owner })
    return true
  }
  return false
}

/** Undefined if the text lacks the Node. */
function withNodeLabel(text: string, { node, label, isWanted }: LabelEdit): string | undefined {
  const metadata = metadataIn(text, node)
  if (!metadata) return undefined
  const labels = metadata.get('labels', true)
  const pair = `${JSON.stringify(label)}: ""`
  if (!isMap(labels)) {
    const key = metadata.flow ? '"labels"' : 'labels'
    return isWanted ? withFirstPair(text, metadata, `${key}: {${pair}}`) : text
  }
  const at = labels.items.findIndex(({ key }) => isScalar(key) && key.value === label)
  const value = labels.get(label, true)
  if (isWanted && value?.value === OFF) return spliced(text, value.range![0], value.range![1], '""')
  if (at >= 0 === isWanted) return text
  return isWanted ? withFirstPair(text, labels, pair) : withoutPair(text, labels, at)
}

function metadataIn(text: string, node: string): YAMLMap | undefined {
  let found: YAMLMap | undefined
  for (const document of parseAllDocuments(text)) {
    visit(document, {
      Map(_, map) {
        const metadata = map.get('metadata', true)
        if (map.get('kind') === 'Node' && isMap(metadata) && metadata.get('name') === node)
          found ??= metadata
      },
    })
  }
  return found
}

const startOf = ({ key }: Pair): number => (key as Node).range![0]
const endOf = ({ key, value }: Pair): number => ((value ?? key) as Node).range![1]
const spliced = (text: string, from: number, to: number, part = ''): string =>
  text.slice(0, from) + part + text.slice(to)

function withFirstPair(text: string, map: YAMLMap, pair: string): string {
  const [first] = map.items
  const start = first ? startOf(first) : map.range![0] + 1
  const indent = ' '.repeat(start - text.lastIndexOf('\n', start) - 1)
  const gap = map.flow ? ', ' : (text.includes('\r\n') ? '\r\n' : '\n') + indent
  return spliced(text, start, start, first ? pair + gap : pair)
}

function withoutPair(text: string, { items, flow }: YAMLMap, at: number): string {
  const [before, pair, after] = [items[at - 1], items[at]!, items[at + 1]]
  if (after) return spliced(text, startOf(pair), startOf(after))
  if (!before) return spliced(text, startOf(pair), endOf(pair), flow ? '' : '{}')
  const lineEnd = text.slice(0, startOf(pair)).trimEnd().length
  return spliced(text, flow ? endOf(before) : lineEnd, endOf(pair))
}

/** False, for example, if an anchor shares the labels with another Node. */
function isOnlyChange(text: string, edited: string, { node, label, isWanted }: LabelEdit): boolean {
  const valuesOf = (source: string, change: (value: NodeValue) => void): unknown =>
    parseAllDocuments(source, YAML_OPTIONS).map((document) => {
      if (yamlErrorOf(document)) return source
      return JSON.parse(JSON.stringify(document.toJS() ?? null), (_, value) => {
        if (value?.kind === 'Node' && value.metadata?.name === node) change(value)
        return value
      })
    })
  const wanted = valuesOf(text, ({ metadata }) => {
    const { [label]: value = '', ...others } = metadata.labels ?? {}
    metadata.labels = isWanted ? { ...others, [label]: value === OFF ? '' : value } : others
  })
  return isDeepStrictEqual(
    wanted,
    valuesOf(edited, ({ metadata }) => {
      metadata.labels ??= {}
    }),
  )
}

interface NodeValue {
  readonly metadata: { labels?: Record<string, unknown> }
}
