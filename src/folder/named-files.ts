// Reads the files that a user names with `-f`, or standard input, by the same rules as a folder.
import { readFileSync, statSync } from 'node:fs'
import type { RawObject } from '../api/kinds.ts'
import { parseObject } from '../config/parse.ts'
import type { Problem } from '../config/problem.ts'
import type { ObjectChange } from '../kube/source.ts'
import { UsageError } from '../program/flags.ts'
import { decodeText } from '../program/user-text.ts'
import { FileSet, remarksOnFiles } from './file-set.ts'
import { ReadTree } from './read-tree.ts'
import { readYamlFile } from './yaml-file.ts'

/** Standard input can be read only once. */
let input: string | undefined

export interface NamedObjects {
  readonly all: ObjectChange[]
  readonly written: RawObject[]
  readonly problems: Problem[]
}

/** `-` is standard input. A folder stands for its files. */
export const readNamedFiles = (names: readonly string[], namespace: string): NamedObjects =>
  readTexts(names.flatMap(textsOf), namespace, names)

/** `names` stand in a remark if there is no text at all. */
export function readTexts(
  texts: readonly [path: string, text: string][],
  namespace: string,
  names: readonly string[] = [],
): NamedObjects {
  const files = new FileSet()
  for (const [path, text] of texts) files.set(path, readYamlFile(text, namespace))
  const entries = [...files.keys()].map((key) => files.entry(key)!)
  const all = entries.map(({ ref, raw }) => ({ ref, ...parseObject(raw, namespace) }))
  const written = entries.map(({ raw }) => raw)
  const problems = files.problems()
  const ref = {
    kind: 'File',
    namespace: '',
    name: files.paths.join(', ') || names.join(', '),
    path: '',
  }
  const remarks = problems.length > 0 ? [] : remarksOnFiles(files)
  return {
    all,
    written,
    problems: [...problems, ...remarks.map((remark) => ({ ...ref, ...remark }))],
  }
}

export function textsOf(name: string): [path: string, text: string][] {
  if (name === '-') {
    input ??= decodeText(readFileSync(0))
    return [['standard input', input]]
  }
  const stats = statSync(name, { throwIfNoEntry: false })
  if (!stats) throw new UsageError(`-f: the file ${name} does not exist`)
  const tree = new ReadTree(name)
  const paths = stats.isDirectory() ? [...tree.list(name).keys()] : [name]
  return paths.map((path) => [path, tree.text(path) ?? ''])
}
