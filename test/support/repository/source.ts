// Reads the repository's source files as text: their imports, and their code without comments.
// Regular expressions are enough for tidy.test.ts, so it needs no compiler.
import { globSync, readFileSync } from 'node:fs'
import { dirname, join, normalize } from 'node:path'

export const ROOT = join(import.meta.dirname, '../../..')

export interface Import {
  /**
   * A package or Node module as written, or a file of this repository as a path from the top:
   * `src/net/prefix.ts`.
   */
  readonly from: string
  /** The import contains only types and loads nothing at run time. */
  readonly typeOnly: boolean
  /** Imported names, without aliases. Empty for `* as`, a default import or a whole module. */
  readonly names: readonly string[]
}

/** Paths from the top of the repository, sorted. */
export const find = (...patterns: string[]): string[] => globSync(patterns, { cwd: ROOT }).sort()

export const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8')

// Strings come first, so that `//` inside a string does not start a comment.
const STRING_OR_COMMENT =
  /('(?:[^'\\\n]|\\.)*'|"(?:[^"\\\n]|\\.)*"|`(?:[^`\\]|\\.)*`)|\/\*.*?\*\/|\/\/[^\n]*/gs

export const withoutComments = (text: string): string =>
  text.replaceAll(STRING_OR_COMMENT, (_, string: string | undefined) => string ?? '')

const STATEMENT =
  /^(?:import|export)\s+(?<type>type\s+)?(?:(?<what>[^'"`;]*?)\s*from\s*)?'(?<from>[^']+)'/gm
const DYNAMIC = /\bimport\(\s*'(?<from>[^']+)'/g

export function importsOf(path: string, text = read(path)): Import[] {
  const code = withoutComments(text)
  const statements = [...code.matchAll(STATEMENT)].map(({ groups = {} }) => {
    const names = /\{(?<list>[^}]*)\}/.exec(groups.what ?? '')?.groups?.list?.split(',') ?? []
    const written = names.map((name) => name.trim()).filter(Boolean)
    const types = written.filter((name) => name.startsWith('type '))
    return {
      from: resolve(path, groups.from!),
      typeOnly: groups.type !== undefined || (types.length > 0 && types.length === written.length),
      names: written.map((name) => name.replace(/^type /, '').replace(/ as .*$/, '')),
    }
  })
  const dynamic = [...code.matchAll(DYNAMIC)].map(({ groups }) => ({
    from: resolve(path, groups!.from!),
    typeOnly: false,
    names: [],
  }))
  return [...statements, ...dynamic]
}

const resolve = (path: string, from: string) =>
  from.startsWith('.') ? normalize(join(dirname(path), from)) : from

/** Groups of files that import each other in a circle (Tarjan's strongly connected components). */
export function circlesOf(imports: ReadonlyMap<string, readonly string[]>): string[][] {
  const circles: string[][] = []
  const order = new Map<string, number>()
  const open: string[] = []
  const visit = (file: string): number => {
    const own = order.size
    order.set(file, own)
    open.push(file)
    let lowest = own
    for (const next of imports.get(file) ?? []) {
      if (!imports.has(next)) continue
      if (!order.has(next)) lowest = Math.min(lowest, visit(next))
      else if (open.includes(next)) lowest = Math.min(lowest, order.get(next)!)
    }
    if (lowest === own) {
      const circle = open.splice(open.indexOf(file))
      if (circle.length > 1) circles.push(circle)
    }
    return lowest
  }
  for (const file of imports.keys()) if (!order.has(file)) visit(file)
  return circles
}

const EXPORTED =
  /^export (?:(?:abstract|async|declare) )*(?:class|const|enum|function\*?|interface|let|type) (\w+)/gm

/** Each name once, also of an overloaded function or a value with its type. */
export const exportsOf = (path: string): string[] => [
  ...new Set([...read(path).matchAll(EXPORTED)].map(([, name]) => name!)),
]
