// Asks `check`, `plan`, `explain` and `render` about the objects of a case, and turns their answers into facts.
import { hash } from 'node:crypto'
import { mock } from 'node:test'
import type { CommandEntry } from '../../src/cmd/commands.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { type Facts, leavesOf } from './surface.ts'

export interface CaseInput {
  /** The text of each file, by its name. */
  readonly files: Readonly<Record<string, string>>
  readonly node: string
  /** For the commands that plan. */
  readonly flags: readonly string[]
}

export interface CaseAnswers {
  readonly facts: Facts
  readonly frrConf: readonly string[]
}

const EXPLAINED_MAX = 3
/** Sentences for people, and values that only say whether two things are equal. */
const NO_PROMISE =
  /\.(?:sentence|message|text|summary|why|note|detail|terms|class\.key)(?:\[\d+\])?$/

export async function answersFor(
  commands: ReadonlyMap<string, CommandEntry>,
  { files, node, flags }: CaseInput,
): Promise<CaseAnswers> {
  using folder = temporaryFolder()
  for (const [name, text] of Object.entries(files)) folder.write(name, text)
  const facts: Facts = {}
  const ask = async (label: string, command: string, ...args: string[]) => {
    const { exitCode, stdout } = await run(commands.get(command), [
      `--objects=${folder.dir}`,
      ...args,
    ])
    facts[`${label} exit code`] = String(exitCode)
    return stdout
  }
  const problems: Facts[] = JSON.parse((await ask('check', 'check', '--json')) || '[]')
  facts['check problems'] = problems
    .map(({ kind, path, code }) => `${kind} ${path} ${code}`)
    .sort()
    .join(', ')
  const plan = JSON.parse((await ask('plan', 'plan', ...flags, `--node=${node}`, '--json')) || '{}')
  Object.assign(facts, leavesOf('plan ', plan))
  const decisions: { key: string }[] = plan.controller?.decisions ?? []
  for (const [index, { key }] of decisions.slice(0, EXPLAINED_MAX).entries()) {
    const text = await ask(`explain[${index}]`, 'explain', ...flags, '--json', key)
    Object.assign(facts, leavesOf(`explain[${index}] `, JSON.parse(text || '{}')))
  }
  const frrConf = linesOf(await ask('render', 'render', ...flags, `--node=${node}`))
  const promised = Object.entries(facts).filter(([key]) => !NO_PROMISE.test(key))
  return { facts: Object.fromEntries(promised), frrConf }
}

/** Runs the command in this process, because a process for each of thousands would take minutes. */
async function run(entry: CommandEntry | undefined, args: string[]) {
  const stdout = mock.method(process.stdout, 'write', () => true)
  mock.method(process.stderr, 'write', () => true)
  const command = await entry?.load()
  // An error is an answer too: main.ts turns it into one of these exit codes.
  const exitCode = await command
    ?.run(args, new AbortController().signal)
    .catch((error: Error) => (error.name === 'UsageError' ? 2 : 1))
  const text = stdout.mock.calls.map((call) => call.arguments[0]).join('')
  mock.reset()
  return { exitCode, stdout: text }
}

/** Each line with the lines that it stands under. */
function linesOf(frrConf: string): string[] {
  const above: string[] = []
  return withoutClassNumbers(frrConf)
    .split('\n')
    .filter((line) => !/^\s*(?:!|exit|$)/.test(line))
    .map((line) => {
      above.length = line.search(/\S/)
      above.push(line.trim())
      return above.filter(Boolean).join(' > ')
    })
}

/** Routers never see the name or the tag of a route class, so a class counts by the attributes that each peer gets. */
function withoutClassNumbers(frrConf: string): string {
  const entries = [
    ...frrConf.matchAll(/^route-map (\S+) permit \d+\n match tag (\d+)\n((?: .*\n)*)/gm),
  ]
  const classOf = (tag: string | undefined) => {
    const own = entries
      .filter((entry) => entry[2] === tag)
      .map(([, map, , sets]) => `${map}${sets}`)
    return `class-${hash('sha256', own.sort().join()).slice(0, 6)}`
  }
  const maps = frrConf.matchAll(/^route-map (svc-\S+) permit \d+\n(?: .*\n)*? set tag (\d+)/gm)
  const names = new Map([...maps].map(([, name, tag]) => [name, classOf(tag)]))
  return frrConf
    .replaceAll(/\bsvc-\S+/g, (name) => names.get(name) ?? name)
    .replaceAll(/permit \d+\n match tag (\d+)/g, (_, tag) => `permit ${classOf(tag)}`)
    .replaceAll(/ set tag \d+/g, ' set tag')
}
