// `npm run measurements [-- PART…] [--write] [--long]` measures the figures of docs/measurements.md and prints its tables. With
// `--write` it puts each table into the page as soon as it is measured. Each part runs in a process of its own, as it ships.
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { cpus, loadavg, tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { execa } from 'execa'
import { version } from '../src/program/installed-file.ts'
import { until } from '../tools/lab/until.ts'
import { type Measured, PARTS, type Part, putInto, tableOf } from './figures.ts'
import { buildProgram } from './program.ts'

const ROOT = join(import.meta.dirname, '..')
const PAGE = join(ROOT, 'docs/measurements.md')
/** A part waits for this load average, so that no table is measured beside other work. */
const IDLE_LOAD = cpus().length / 4

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    write: { type: 'boolean', default: false },
    /** More rounds and larger clusters, for hours. */
    long: { type: 'boolean', default: false },
  },
})
const unknown = positionals.filter((name) => !PARTS.has(name))
if (unknown.length > 0) {
  throw new Error(`no part ${unknown.join(', ')}; there are ${[...PARTS.keys()].join(', ')}`)
}

const say = (line: string) => process.stderr.write(`measurements: ${line}\n`)
const started = performance.now()
const minutes = () => `${((performance.now() - started) / 60_000).toFixed(1)} min`
const names = positionals.length > 0 ? positionals : [...PARTS.keys()]
const missing: string[] = []
await using program = await buildProgram()
for (const [at, name] of names.entries()) {
  say(`${at + 1} of ${names.length}: ${name}, after ${minutes()}`)
  const part = PARTS.get(name)!
  await until('the machine is idle', () => loadavg()[0]! < IDLE_LOAD, {
    timeoutMs: 600_000,
    everyMs: 1_000,
  })
  const site = await describeSite()
  const rows = await measure(part)
  if (!rows) {
    missing.push(name)
    continue
  }
  const table = tableOf(part, rows, site)
  process.stdout.write(`\n${name}\n\n${table}\n\n`)
  if (values.write) await writeFile(PAGE, putInto(await readFile(PAGE, 'utf8'), name, table))
}
say(`done after ${minutes()}`)
if (missing.length > 0) {
  say(`not measured: ${missing.join(', ')}; the reasons are above`)
  process.exitCode = 1
}

/** Undefined when this machine lacks something. The benchmark says what. */
async function measure({ bench }: Part): Promise<readonly Measured[] | undefined> {
  const dir = await mkdtemp(join(tmpdir(), 'ferrule-measurements-'))
  try {
    const json = join(dir, 'rows.json')
    const args = ['bench/main.ts', ...(values.long ? [] : ['--quick']), ...bench, '--json', json]
    const env = { FERRULE_TEST_MAIN: program.entry }
    const options = { cwd: ROOT, env, stdout: 'ignore', stderr: 'inherit', reject: false } as const
    const { exitCode } = await execa(process.execPath, args, options)
    if (exitCode !== 0) return undefined
    const found = JSON.parse(await readFile(json, 'utf8')) as Record<string, readonly Measured[]>
    return found[bench[0]!]
  } finally {
    await rm(dir, { recursive: true, force: true })
  }
}

async function describeSite(): Promise<string> {
  const { stdout: commit } = await execa('git', ['rev-parse', '--short=8', 'HEAD'], { cwd: ROOT })
  const [{ model } = { model: 'unknown' }] = cpus()
  const machine = `${cpus().length} cores (${model.trim()}), load ${loadavg()[0]!.toFixed(1)}`
  return `Ferrule ${version()} (${commit}); ${machine}.`
}
