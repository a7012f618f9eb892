// Rules for the code base that no compiler checks. Questions of taste are left to reviewers.
import assert from 'node:assert/strict'
import { basename } from 'node:path'
import { test } from 'node:test'
import { generatedFiles, staleFiles } from '../tools/generate/command.ts'
import { none } from './support/harness/offenders.ts'
import {
  circlesOf,
  exportsOf,
  find,
  importsOf,
  ROOT,
  read,
  withoutComments,
} from './support/repository/source.ts'

const isTest = (path: string) => path.endsWith('.test.ts')
const SOURCES = find('{src,tools}/**/*.ts').filter((path) => !isTest(path))
const TESTS = find('{src,tools,test}/**/*.test.ts')

test('generated files are fresh (npm run generate)', async () => {
  none(
    (await staleFiles(ROOT, await generatedFiles())).map(({ path }) => path),
    'stale files',
  )
})

// A folder imports only from the folders before it, types included.
const FOLDERS = [
  // Values
  ...['tasks', 'net', 'api', 'config', 'program', 'ipam', 'render'],
  // Protocols
  ...['http', 'l2', 'membership', 'handover', 'frr'],
  // Plans
  'reconciler',
  // Objects
  ...['kube', 'folder', 'webhook'],
  // Reports
  ...['report', 'metrics', 'status'],
  // Running processes
  ...['process', 'controller', 'speaker', 'vip', 'operator', 'gather', 'inspect', 'apply'],
  // Commands
  ...['cmd', 'main', 'tools'],
]
/** `src/api/kinds.ts` → `api`; `src/main.ts` → `main`; `tools/lab/bird.ts` → `tools`. */
const folderOf = (path: string) => path.replace(/^src\//, '').split(/[/.]/)[0]!
const placeOf = (path: string) => FOLDERS.indexOf(folderOf(path))
const isOwnFile = (from: string) => from.endsWith('.ts')
/** A file that begins with `// Pure.` uses no sockets, files, timers or clock. The tests below check that. */
const isPure = (path: string) => read(path).startsWith('// Pure.')
const PURE = SOURCES.filter(isPure)

test('a file imports only from its own folder and from the folders before it', () => {
  const forbidden = SOURCES.flatMap((path) =>
    importsOf(path)
      .filter(({ from }) => isOwnFile(from) && (placeOf(from) < 0 || placeOf(from) > placeOf(path)))
      .map(({ from }) => `${path} imports ${from}`),
  )
  none(forbidden, 'imports that FOLDERS does not allow')
})

test('no files import each other in a circle', () => {
  const circles = circlesOf(
    new Map(SOURCES.map((path) => [path, importsOf(path).map(({ from }) => from)])),
  )
  none(
    circles.map((circle) => circle.join(' → ')),
    'circles',
  )
})

/** The modules that a pure file may load. Where functions are listed, it may import only these. */
const HARMLESS = new Map<string, readonly string[] | 'all'>([
  ['zod', 'all'],
  ['yaml', 'all'],
  ['handlebars', 'all'],
  ['node:assert/strict', 'all'],
  ['node:net', ['isIP', 'isIPv4', 'isIPv6']],
  ['node:zlib', ['crc32']],
  [
    'node:crypto',
    [
      'createCipheriv',
      'createDecipheriv',
      'createHash',
      'createSecretKey',
      'hash',
      'KeyObject',
      'timingSafeEqual',
      'X509Certificate',
    ],
  ],
])

test('pure files load no module with clients, sockets, files or timers', () => {
  none(
    PURE.flatMap((path) => worldOf(path).map((what) => `${path}: ${what}`)),
    'imports of a pure file, or of a file it loads',
  )
})

function worldOf(path: string, seen = new Set<string>()): string[] {
  if (seen.has(path)) return []
  seen.add(path)
  return importsOf(path)
    .filter(({ typeOnly }) => !typeOnly)
    .flatMap(({ from, names }) => {
      if (isOwnFile(from)) return worldOf(from, seen)
      const allowed = HARMLESS.get(from) ?? []
      if (allowed === 'all') return []
      if (names.length > 0 && names.every((name) => allowed.includes(name))) return []
      return [`${from} in ${path}`]
    })
}

const WORLD =
  /\b(?:set(?:Timeout|Interval|Immediate)|Date\.now|new Date\(\)|performance\.now|Math\.random|console\.\w+|process\.\w+|fetch\()/

test('pure files take the time and everything else as arguments', () => {
  const found = PURE.flatMap((path) => {
    const match = WORLD.exec(withoutComments(read(path)))
    return match ? [`${path}: ${match[0]}`] : []
  })
  none(found, 'pure files that read the clock, the process or the network')
})

test('every name of a file or folder says what it contains', () => {
  const nothing = /^(?:utils?|helpers?|common|types?|constants?|index|misc|lib)$/
  const files = find('{src,tools,test,bench}/**/*.ts')
  none(
    files.filter((path) => path.split('/').some((part) => nothing.test(part.split('.')[0]!))),
    'names that say nothing',
  )
})

test('every source file begins with a comment that says what it owns', () => {
  const uncommented = SOURCES.filter((path) => !/^(?:#!.*\n)?\/[/*]/.test(read(path)))
  none(uncommented, 'files that do not begin with a comment')
})

/** Every way to await a fixed time. */
const SLEEPS = /node:timers|scheduler\.wait|\bnew Promise\b[^{}]*\{?\s*setTimeout\([^,]+,[^,]+?\)/
/** Support files also need timers with a callback, for a client's pace or a deadline. A test itself needs no time at all. */
const TIMES = /\b(?:setTimeout|setInterval|sleep|letTimePass)\s*\(/
/** The two helpers, and the simulations, whose time is virtual. */
const OWNS_TIME = /^test\/(?:support\/harness\/(?:eventually|duration)\.ts$|sim\/)/

function waitsForTime(path: string, text: string = read(path)): boolean {
  const code = withoutComments(text)
  if (isTest(path)) return SLEEPS.test(code) || TIMES.test(code)
  return !OWNS_TIME.test(path) && SLEEPS.test(code)
}

test('tests and their support files wait for conditions, not for time', () => {
  const files = [...new Set([...TESTS, ...find('test/**/*.ts')])]
  none(
    files.filter((path) => path !== 'test/tidy.test.ts' && waitsForTime(path)),
    'files that sleep (use eventually, or letTimePass in a support file if the time is the subject)',
  )
})

for (const [path, text, expected] of [
  ['test/net/support/a.ts', `import { setTimeout as delay } from 'node:timers/promises'`, true],
  ['test/net/support/a.ts', 'await new Promise((done) => setTimeout(done, 20))', true],
  ['test/net/support/a.ts', 'new Promise<void>((done) => {\n  setTimeout(done, MS)\n})', true],
  [
    'test/net/support/a.ts',
    'new Promise((settle) => {\n  setTimeout(settle, MS, false)\n})',
    false,
  ],
  ['test/net/support/a.ts', `await letTimePass('state', FAULT_MS)`, false],
  ['test/net/a.test.ts', `await letTimePass('state', FAULT_MS)`, true],
  ['test/sim/a.test.ts', `import timers from 'node:timers/promises'`, true],
] as const) {
  test(`${path} ${expected ? 'sleeps' : 'does not sleep'}: ${JSON.stringify(text)}`, () => {
    assert.equal(waitsForTime(path, text), expected)
  })
}

test('every template partial is used', () => {
  const templates = find('templates/**/*.hbs')
  const used = new Set(
    templates.flatMap((path) =>
      [...read(path).matchAll(/\{\{~?#?>\s*([\w-]+)/g)].map(([, name]) => name),
    ),
  )
  const partials = templates.filter((path) => path.includes('/partials/'))
  none(
    partials.filter((path) => !used.has(basename(path, '.hbs'))),
    'partials that no template includes',
  )
  assert.ok(partials.length > 0, 'no partials were found: have the templates moved?')
})

// The checks above rely on support/repository/source.ts, so its functions have tests of their own.
for (const [name, text, expected] of [
  ['a value', `import { a, b as c } from './x.ts'`, 'src/net/x.ts a,b'],
  ['a type', `import type { A } from '../api/x.ts'`, 'src/api/x.ts A type'],
  ['types one by one', `import { type A, type B } from 'x'`, 'x A,B type'],
  ['a type beside a value', `import { type A, b } from 'x'`, 'x A,b'],
  ['several lines', `import {\n  a,\n  b,\n} from 'x'`, 'x a,b'],
  ['a default', `import pino from 'pino'`, 'pino'],
  ['a whole module', `import * as fs from 'node:fs'`, 'node:fs'],
  ['an effect', `import './x.ts'`, 'src/net/x.ts'],
  ['a re-export', `export { a } from './x.ts'`, 'src/net/x.ts a'],
  ['a late import', `const x = await import('./x.ts')`, 'src/net/x.ts'],
  ['a comment', `// import { a } from 'x'\n/*\nimport 'y'\n*/`, ''],
  ['a comment sign in a string', `const a = 'http://x'\nimport { b } from 'y'`, 'y b'],
] as const) {
  test(`imports are read: ${name}`, () => {
    const printed = importsOf('src/net/here.ts', text).map(({ from, names, typeOnly }) =>
      [from, names.join(','), typeOnly ? 'type' : ''].filter(Boolean).join(' '),
    )
    assert.equal(printed.join('\n'), expected)
  })
}

test('only files that import each other in a circle are reported', () => {
  const imports = { a: ['b'], b: ['c', 'd'], c: ['a'], d: ['e', 'yaml'], e: [], f: ['d', 'a'] }
  assert.deepEqual(circlesOf(new Map(Object.entries(imports))), [['a', 'b', 'c']])
})

test('an exported name means one thing', () => {
  const filesOf = new Map<string, string[]>()
  for (const path of SOURCES) {
    for (const name of exportsOf(path)) filesOf.set(name, [...(filesOf.get(name) ?? []), path])
  }
  const isShared = (name: string, paths: readonly string[]) =>
    // Every command has these two.
    ['help', 'run'].includes(name) && paths.every((path) => /^src\/cmd\/|\/command\.ts$/.test(path))
  none(
    [...filesOf]
      .filter(([name, paths]) => paths.length > 1 && !isShared(name, paths))
      .map(([name, paths]) => `${name}: ${paths.join(', ')}`),
    'names that several files export',
  )
})

test('an object literal is written as a literal, not as a merge of parts', () => {
  const merges = find('{src,tools,test,bench}/**/*.ts').flatMap((path) =>
    read(path)
      .split('\n')
      .filter((line) => /^\s*\.\.\.\{ .* \},?$/.test(line))
      .map((line) => `${path}: ${line.trim()}`),
  )
  none(merges, 'merges without a condition')
})
