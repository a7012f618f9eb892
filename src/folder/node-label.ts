// Adds a label to a Node in a folder, or removes it. The file belongs to the user, so only the text of this label changes.
import { isUtf8 } from 'node:buffer'
import { readFile, realpath, stat } from 'node:fs/promises'
import { isDeepStrictEqual } from 'node:util'
import { isMap, isScalar, parseAllDocuments, visit, type YAMLMap } from 'yaml'
import { YAML_OPTIONS, yamlErrorOf } from '../config/yaml-errors.ts'
import { decodeText } from '../program/user-text.ts'
import { replaceFile } from '../tasks/replace-file.ts'
import { ReadTree } from './read-tree.ts'
import { spliced, withFirstPair, withoutPair } from './yaml-splices.ts'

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
    const bytes = await readFile(path)
    const text = decodeText(bytes)
    const planned = text.includes(edit.node) ? withNodeLabel(text, edit) : undefined
    if (planned === undefined) continue
    if (planned === text && isOnlyChange(text, text, edit)) return true
    const verb = edit.isWanted ? 'add' : 'remove'
    const cannot = `${listed}: cannot ${verb} the label ${edit.label} without changing more`
    if (!isUtf8(bytes)) throw new Error(`${cannot}; save the file as UTF-8, or ${verb} it by hand`)
    // Unlike `text`, this string has the file's line ends and byte order marks, so it gives the same bytes back.
    const exact = bytes.toString()
    const edited = Buffer.from(withNodeLabel(exact, edit) ?? exact)
    if (!isOnlyChange(text, decodeText(edited), edit)) {
      throw new Error(`${cannot}; ${verb} it by hand`)
    }
    const { mode, uid, gid } = await stat(path)
    const owner = process.getuid?.() === 0 && { owner: { uid, gid } }
    await replaceFile(path, edited, { mode, isSynced: true, ...owner })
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
