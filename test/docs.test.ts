// Checks every page of the documentation without a cluster and without FRR: its form, links,
// objects and commands. The tests in test/kube and test/net run the commands that need an API
// server or FRR.

import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { dirname, join, normalize } from 'node:path'
import { suite, test } from 'node:test'
import { printProblem } from '../src/config/problem.ts'
import { GOSSIP_PROFILES, parseGossipSettings } from '../src/membership/settings.ts'
import { releasedLinks } from './promises/record.ts'
import { type Typed, typedIn } from './support/docs/console.ts'
import { ELSEWHERE } from './support/docs/elsewhere.ts'
import { knownFlags } from './support/docs/ferrule-line.ts'
import { RUN_BY } from './support/docs/kubelet-lines.ts'
import { wrongFile } from './support/docs/named-files.ts'
import { type Block, type Page, pages, paragraphsOf, placeOf } from './support/docs/page.ts'
import { wrongCommand } from './support/docs/programs.ts'
import { COMPARED } from './support/docs/router-blocks.ts'
import { isInRepository, type Names, Reader } from './support/docs/run.ts'
import { commandsIn } from './support/docs/shell.ts'
import { isExec, tierOf, typedOn } from './support/docs/tiers.ts'
import { fileNameOf, isObjects, objectsOf, problemsOf } from './support/docs/yaml-blocks.ts'
import { none } from './support/harness/offenders.ts'
import { CHECKOUTS } from './support/metallb/checkout.ts'
import { find, ROOT, read } from './support/repository/source.ts'

const LANGUAGES = ['yaml', 'console', 'frr', 'bird', 'cisco', 'vyos', 'ini', 'mermaid', 'text']
const ALL = pages()
/** The pages call the reader's own folder DIR. These tests run the commands with the folder of the demo. */
const NAMES: Names = [[/\bDIR\b/g, 'manifests/samples/demo']]
const { flags, variables } = await knownFlags()
/** Flags of other programs that the text names without their command. */
const FOREIGN_FLAGS = [
  '--accept-routes',
  '--advertise-loadbalancer-ip',
  '--control-plane-endpoint',
  '--disable',
  '--dry-run',
  '--node-ip',
  '--post-reboot-node-labels',
  '--pre-reboot-node-labels',
  '--reboot-delay',
  '--force-conflicts',
  '--server-side',
  '--set',
  '--wait',
]

const TYPED = ALL.flatMap(typedOn)
const BLOCKS = ALL.flatMap((page) => page.blocks.map((block) => ({ block, page })))

test('every code block names a known language', () => {
  const nameless = BLOCKS.filter(({ block }) => !LANGUAGES.includes(block.lang))
  none(
    nameless.map(({ block }) => `${placeOf(block)} "${block.lang}"`),
    `blocks whose language is not one of ${LANGUAGES.join(', ')}`,
  )
  none(
    ALL.flatMap(({ path, indented }) =>
      indented.map(({ line, text }) => `${path}:${line} ${text.trim()}`),
    ),
    'code without a fence (use ```)',
  )
})

test('all links have a target', () => {
  none(
    ALL.flatMap((page) => page.links.flatMap(({ line, text }) => wrongLink(page, line, text))),
    'links without a target',
  )
})

test('all flags, variables and files in the text exist', () => {
  none(
    ALL.flatMap((page) => page.code.flatMap((found) => unknownWords(page, found))),
    'names that do not exist',
  )
})

test('all commands in the text are valid', async () => {
  const wrong: string[] = []
  for (const page of ALL) wrong.push(...(await wrongInSentences(page)))
  none(wrong, 'commands')
})

for (const [lang, check] of [
  ['yaml', checkYaml],
  ['console', checkConsole],
] as const) {
  test(`all ${lang} blocks are valid`, async () => {
    const wrong: string[] = []
    for (const { block, page } of BLOCKS.filter(({ block }) => block.lang === lang)) {
      try {
        await check(block, page)
      } catch (error) {
        wrong.push(`${placeOf(block)}: ${(error as Error).message}`)
      }
    }
    none(wrong, 'invalid blocks')
  })
}

for (const page of ALL) {
  for (const typed of typedOn(page).filter((one) => tierOf(one) === 'offline')) {
    test(`${placeOf(typed)}: ${typed.text}`, async () => {
      using reader = new Reader(page, { names: NAMES })
      await reader.run(typed)
    })
  }
}

const MESSAGES = find('{src,tools}/**/*.{ts,js}').filter((path) => !path.endsWith('.test.ts'))

test('the README links every page, or its topic does', () => {
  const linksOf = (from: string) =>
    ALL.find(({ path }) => path === from)!.links.map(({ text }) =>
      normalize(join(dirname(from), text.split('#')[0]!)),
    )
  const linked = ['README.md', 'docs/operations.md', 'docs/troubleshooting.md'].flatMap(linksOf)
  const missing = find('docs/**/*.md').filter((path) => !linked.includes(path))
  none(missing, 'pages that a reader cannot find')
})

test('links into the manual of a release still work', () => {
  none(
    [...new Set(releasedLinks())].flatMap((link) => wrongLink({ path: 'README.md' }, 0, link)),
    'lost links (keep each with <a id="…"></a> beside a link to its new place)',
  )
})

test('the README has the commands of the quick start, which the drill helm follows', () => {
  const commandsOn = (page: string) =>
    TYPED.filter((typed) => typed.page === page)
      .map(({ text }) => text)
      .filter((text) => /^(?:make images|helm install|kubectl apply) /.test(text))
  assert.equal(commandsOn('README.md').length, 3)
  assert.deepEqual(commandsOn('README.md'), commandsOn('docs/quick-start.md'))
})

test('comments and messages name only pages and headings that exist', () => {
  const files = [...MESSAGES, ...find('manifests/**/*.yaml', 'images/*/Dockerfile', 'bin/*')]
  const wrong = files.flatMap((path) =>
    (read(path).match(/\bdocs\/[\w/-]+\.md(?:#[\w-]+)?/g) ?? []).flatMap((link) =>
      wrongLink({ path: 'README.md' }, 0, link).map(() => `${path}: ${link}`),
    ),
  )
  none(wrong, 'links without a target')
})

test('the example of metallb-memberlist-config has the defaults', () => {
  const [json = ''] = /\{"ProbeInterval"[^}]+\}/.exec(read('docs/layer-2.md')) ?? []
  assert.deepEqual(parseGossipSettings(json), { settings: GOSSIP_PROFILES.LAN })
})

test('measured times and sizes stand only in docs/measurements.md', () => {
  // Settings are whole numbers, except in the design. measurements.test.ts checks the README.
  const measured = /(?<![\w.])\d+\.\d+ (?:ms|s|seconds?|[kMG]B)\b/g
  const others = ALL.filter(
    ({ path }) => !/^(?:README|docs\/measurements|docs\/design)\.md/.test(path),
  )
  const found = others.flatMap(({ path }) =>
    paragraphsOf(read(path)).flatMap((text) =>
      [...text.matchAll(measured)].map(([figure]) => `${path}: ${figure}`),
    ),
  )
  none(found, 'write "within a second", and link to the measurement')
})

suite('every command and configuration is tested', () => {
  test('a test compares every output that a page shows', () => {
    const shows = TYPED.filter(({ prints }) => prints.some((line) => line !== '…'))
    const loose = shows.filter((typed) => tierOf(typed) === 'named')
    none(loose.map(printed), 'commands whose output no test compares')
  })

  test('a test runs every program that kubectl exec starts', () => {
    const execs = TYPED.filter((typed) => tierOf(typed) === 'kube' && isExec(typed))
    const free = execs.filter(({ text }) => !RUN_BY.some(({ lines }) => lines.test(text)))
    none(free.map(printed), 'programs that no test runs (add them to RUN_BY)')
  })

  test('every command that is left to another test is still on its page and in that test', () => {
    const stale = [...ELSEWHERE, ...RUN_BY].flatMap((one) => {
      const isShown = TYPED.some(
        ({ text, page }) => one.lines.test(text) && (one.page ?? page) === page,
      )
      if (!isShown) return `no page contains ${one.lines} any more`
      return read(one.test).includes(one.says) ? [] : `${one.test} no longer contains ${one.says}`
    })
    none(stale, 'stale entries of ELSEWHERE and RUN_BY')
  })

  for (const [lang, one] of Object.entries(COMPARED)) {
    const blocks = ALL.flatMap((page) => page.blocks).filter((block) => block.lang === lang)
    test(`${one.test} compares the blocks of ${lang}`, () => {
      none(
        blocks.filter(({ page }) => page !== one.page).map(placeOf),
        'blocks that no test compares',
      )
      if (blocks.length > 0) assert.ok(read(one.test).includes(one.says))
    })
  }
})

const printed = ({ page, line, text }: Typed): string => `${page}:${line} ${text}`

function wrongLink(page: Pick<Page, 'path'>, line: number, link: string): string[] {
  const problemAt = (why: string) => [`${page.path}:${line} ${link}: ${why}`]
  if (/^https?:\/\/localhost/.test(link)) return []
  if (/^\w+:/.test(link)) return link.startsWith('https://') ? [] : problemAt('does not use https')
  const [path = '', anchor] = link.split('#')
  const target = path === '' ? page.path : normalize(join(dirname(page.path), path))
  if (target.startsWith('..') || !existsSync(join(ROOT, target))) return problemAt('does not exist')
  if (anchor === undefined) return []
  const there = ALL.find((one) => one.path === target)?.anchors.has(anchor)
  return there ? [] : problemAt('has no such heading')
}

/**
 * Checks inline code that looks like a flag, an environment variable or a file of the repository.
 */
function unknownWords({ path }: Page, { line, text }: { line: number; text: string }): string[] {
  const problemAt = (word: string, what: string) => [
    `${path}:${line} \`${text}\`: no ${what} ${word}`,
  ]
  const [flag] = /^--[a-z][\w-]*/.exec(text) ?? []
  if (flag && !flags.has(flag) && !FOREIGN_FLAGS.includes(flag)) return problemAt(flag, 'flag')
  const [variable] = /^(?:METALLB|FERRULE)_[A-Z_]+/.exec(text) ?? []
  if (variable && !variables.has(variable) && !(variable in CHECKOUTS))
    return problemAt(variable, 'variable')
  const isFile = /^(?:src|test|docs|manifests|templates|charts|images|bench)\/[\w./*{},-]*$/
  if (isFile.test(text) && find(text).length === 0) return problemAt(text, 'file')
  return []
}

function checkYaml(block: Block, page: Page): void {
  if (!isObjects(block)) {
    assert.equal(wrongFile(block, filesOf(page)), undefined)
    return
  }
  const objects = objectsOf(block)
  const name = fileNameOf(block)
  if (name !== undefined && isInRepository(name)) {
    assert.deepEqual(
      objects,
      objectsOf({ ...block, text: read(name) }),
      `${name} differs from the repository`,
    )
  }
  assert.ok(objects.length > 0, 'the block contains no object')
  // An example of the reference may name a Secret that the page does not show.
  const isReference = page.path.startsWith('docs/reference/')
  const others = page.blocks.filter(isObjects)
  const problems = problemsOf(
    block,
    others.filter((one) => one !== block),
  )
  const reported = problems.filter(({ transient }) => !isReference || !transient)
  none(reported.map(printProblem), 'problems that `ferrule check` reports')
}

async function checkConsole(block: Block, page: Page): Promise<void> {
  const typed = typedIn(block)
  if (typeof typed === 'string') assert.fail(typed)
  const wrong: string[] = []
  for (const { line, text } of typed) {
    for (const command of commandsIn(text)) {
      const why = await wrongCommand(command, filesOf(page))
      if (why) wrong.push(`${page.path}:${line} ${text}: ${why}`)
    }
  }
  none(wrong, 'commands')
}

/** Inline code with at least one argument: the name of a program alone cannot be wrong. */
const COMMAND = /^(?:npx ferrule|ferrule|kubectl|make|npm|helm|docker|vtysh) [^…]/

async function wrongInSentences(page: Page): Promise<string[]> {
  const wrong: string[] = []
  for (const { line, text } of page.code.filter((found) => COMMAND.test(found.text))) {
    // Tables escape the pipe character.
    for (const command of commandsIn(text.replaceAll('\\|', '|'))) {
      const why = await wrongCommand(command, filesOf(page))
      if (why) wrong.push(`${page.path}:${line} \`${text}\`: ${why}`)
    }
  }
  return wrong
}

/** The names of the files that the page shows, or that its commands write. */
const filesOf = (page: Page): string[] =>
  page.blocks.flatMap((block) => {
    const written = [...block.text.matchAll(/ > ([\w.-]+)$/gm)].map(([, name]) => name!)
    return [fileNameOf(block) ?? [], written].flat()
  })
