// `npm run bench [name…] [--quick] [--only TEXT]… [--before COMMIT] [--json FILE]` measures Ferrule and compares the medians with their
// budgets. Machines are noisy, so look at the ratio to the baseline, which each benchmark measures in the same run.
import { writeFile } from 'node:fs/promises'
import { cpus, loadavg } from 'node:os'
import { parseArgs } from 'node:util'
import { textTable } from '../src/program/table.ts'
import { measureCommit } from './earlier-commit.ts'
import type { Measured } from './figures.ts'
import { type Baseline, type Bench, median, quantile, type Row, ratio } from './measure.ts'

const BENCHES: ReadonlyMap<string, () => Promise<Bench>> = new Map([
  ['pass', async () => (await import('./pass.ts')).bench],
  ['speaker', async () => (await import('./speaker.ts')).bench],
  ['first-route', async () => (await import('./first-route.ts')).bench],
  ['layer2', async () => (await import('./layer2.ts')).bench],
  ['election', async () => (await import('./election.ts')).bench],
  ['scrape', async () => (await import('./scrape.ts')).bench],
  ['memory', async () => (await import('./memory.ts')).bench],
  ['folder', async () => (await import('./folder.ts')).bench],
  ['cluster', async () => (await import('./cluster/main.ts')).bench],
  ['light', async () => (await import('./cluster/light.ts')).bench],
  ['vip', async () => (await import('./vip.ts')).bench],
  ['vip-moves', async () => (await import('./vip-moves.ts')).bench],
  ['vip-keepalived', async () => (await import('./vip-keepalived.ts')).bench],
  ['handover', async () => (await import('./handover.ts')).bench],
  ['pod-ends', async () => (await import('./pod-ends.ts')).bench],
  ['gossip-faults', async () => (await import('./gossip-faults.ts')).bench],
  ['long-run', async () => (await import('./cluster/long-run.ts')).bench],
  ['bfd', async () => (await import('./bfd.ts')).bench],
  ['restarts', async () => (await import('./restarts.ts')).bench],
  ['leader', async () => (await import('./leader.ts')).bench],
  ['history', async () => (await import('./cluster/history.ts')).bench],
  ['webhook', async () => (await import('./webhook.ts')).bench],
  ['gossip', async () => (await import('./gossip.ts')).bench],
  ['layer2-spread', async () => (await import('./layer2-spread.ts')).bench],
  ['layer2-failover', async () => (await import('./layer2-failover.ts')).bench],
  ['large-cluster', async () => (await import('./large-cluster/new-service.ts')).bench],
])
/** These run without a name. The others take minutes each. */
const USUAL = ['pass', 'speaker', 'first-route', 'layer2', 'election', 'scrape', 'memory', 'folder']

const { values, positionals } = parseArgs({
  allowPositionals: true,
  allowNegative: true,
  options: {
    quick: { type: 'boolean', default: false },
    only: { type: 'string', multiple: true, default: [''] },
    json: { type: 'string' },
    /** Also measures the sources of this commit, for a column of its own. */
    before: { type: 'string' },
    baselines: { type: 'boolean', default: true },
  },
})
const unknown = positionals.filter((name) => !BENCHES.has(name))
if (unknown.length > 0) {
  throw new Error(`no bench ${unknown.join(', ')}; there are ${[...BENCHES.keys()].join(', ')}`)
}

const say = (line: string) => process.stderr.write(`bench: ${line}\n`)
const wants = (name: string) => values.only.some((text) => name.includes(text))
const started = performance.now()
const results: Record<string, Row[]> = {}
const skipped: string[] = []
for (const name of positionals.length > 0 ? positionals : USUAL) {
  const bench = await BENCHES.get(name)!()
  const why = await bench.whyNot?.()
  if (why !== undefined) {
    skipped.push(`${name}: ${why}`)
    continue
  }
  say(`${name}: ${bench.about}`)
  const { quick, only, before, baselines: hasBaselines } = values
  const args = [name, ...only.map((text) => `--only=${text}`), ...(quick ? ['--quick'] : [])]
  const earlier = before === undefined ? undefined : await measureCommit(before, args)
  results[name] = await bench.run({ quick, wants, hasBaselines, say })
  process.stdout.write(`\n${print(name, results[name], earlier)}\n`)
}
for (const line of skipped) say(`skipped ${line}`)
// CI fails if a benchmark cannot run. Otherwise nobody would notice that it no longer runs.
if (skipped.length > 0 && process.env.CI === 'true') process.exitCode = 1
say(`done in ${((performance.now() - started) / 1000).toFixed(0)} s, ${machine()}`)
if (values.json) await writeFile(values.json, `${JSON.stringify(asJson(), null, 2)}\n`)

function machine(): string {
  return `${cpus().length} cores, load ${loadavg()[0]!.toFixed(1)}`
}

function print(name: string, rows: readonly Row[], earlier?: readonly Measured[]): string {
  const header = [name, 'N', 'MEDIAN', 'P90', 'HIGHEST', 'BUDGET', 'RATIO', 'TO']
  if (earlier) header.push('BEFORE: MEDIAN', 'HIGHEST')
  return textTable(
    header,
    rows.map((row) => {
      const { what, unit, samples, budget, baseline } = row
      const value = (number: number) => `${round(number)} ${unit}`
      const over = budget !== undefined && median(samples) > budget ? ' (over)' : ''
      const to = [baseline, row.also].flatMap((other) =>
        other ? `${other.what} (${value(median(other.samples))})` : [],
      )
      const old = earlier?.find((other) => other.what === what)
      return [
        what,
        String(samples.length),
        value(median(samples)),
        samples.length > 1 ? value(quantile(samples, 0.9)) : '',
        samples.length > 1 ? value(Math.max(...samples)) : '',
        budget === undefined ? '' : `${value(budget)}${over}`,
        baseline ? round(ratio(row)!) : '',
        to.join(', '),
        ...(old ? [value(old.median), old.n > 1 ? value(old.max) : ''] : []),
      ]
    }),
  )
}

/** Three significant digits: the fourth is noise. */
function round(value: number): string {
  if (Number.isNaN(value)) return ''
  if (value === 0) return '0'
  return String(Number(value.toPrecision(3)))
}

function summary({ what, samples }: Baseline): Measured['baseline'] {
  return { what, median: median(samples), max: Math.max(...samples) }
}

function asJson() {
  return Object.fromEntries(
    Object.entries(results).map(([name, rows]) => [
      name,
      rows.map((row) => ({
        what: row.what,
        unit: row.unit,
        n: row.samples.length,
        median: median(row.samples),
        p90: quantile(row.samples, 0.9),
        max: Math.max(...row.samples),
        budget: row.budget,
        baseline: row.baseline && summary(row.baseline),
        also: row.also && summary(row.also),
        ratio: ratio(row),
      })),
    ]),
  )
}
