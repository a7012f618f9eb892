// No regular expression of the sources takes more than linear time: other programs choose most of the texts, and one
// long text would stop the whole process.
import assert from 'node:assert/strict'
import { stripTypeScriptTypes } from 'node:module'
import { test } from 'node:test'
import { find, read } from './support/repository/source.ts'

interface Expression {
  readonly source: string
  readonly flags: string
}
interface Parser {
  parse(code: string, options: object): unknown
}
interface Analyser {
  analyse(expression: Expression, options: object): { readonly reports: readonly unknown[] }
}

/** Undefined before the next `npm ci`. */
const optional = async <Library>(name: string): Promise<Library | undefined> =>
  await import(name).catch(() => undefined)
const parser = await optional<Parser>('acorn')
const analyser = await optional<Analyser>('scslre')
const isMissing = !(parser && analyser) && process.env.CI !== 'true'
const skip = isMissing && 'acorn or scslre is not installed: npm ci'

/** Every regular expression literal of a file. */
function* expressionsIn(code: string): Generator<Expression> {
  const waiting: unknown[] = [parser!.parse(code, { ecmaVersion: 'latest', sourceType: 'module' })]
  for (let node = waiting.pop(); node !== undefined; node = waiting.pop()) {
    if (typeof node !== 'object' || node === null) continue
    const { regex } = node as { regex?: { pattern: string; flags: string } }
    if (regex) yield { source: regex.pattern, flags: regex.flags }
    waiting.push(...Object.values(node))
  }
}

/** Some text makes it search the same characters again and again. */
const isSlow = (expression: Expression): boolean =>
  analyser!.analyse(expression, { assumeRejectingSuffix: false }).reports.length > 0

test('the analyser finds a slow expression in TypeScript', { skip }, () => {
  const code = stripTypeScriptTypes('const a: RegExp = /^ok$/; f(/(?:a+)+b/g, /=+$/)')
  assert.deepEqual([...expressionsIn(code)].filter(isSlow), [
    { source: '=+$', flags: '' },
    { source: '(?:a+)+b', flags: 'g' },
  ])
})

test('every regular expression takes linear time', { skip }, () => {
  const slow = find('{src,tools}/**/*.ts')
    .filter((path) => !path.endsWith('.test.ts'))
    .flatMap((path) => {
      const found = [...expressionsIn(stripTypeScriptTypes(read(path)))].filter(isSlow)
      return found.map(({ source, flags }) => `${path}: /${source}/${flags}`)
    })
  assert.deepEqual(slow, [])
})
