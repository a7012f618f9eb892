// Checks the alerts and the dashboard: all their metrics exist, and every alert has a runbook and
// fires only when it should. promtool, the checker of Prometheus, evaluates the alerts.
import assert from 'node:assert/strict'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { parse, stringify } from 'yaml'
import { ALL_METRICS } from '../tools/generate/metrics-page.ts'
import { ALERT_CASES, type AlertCase } from './support/monitoring/alert-cases.ts'
import {
  alerts,
  DASHBOARD,
  dashboard,
  metricsIn,
  ruleGroups,
} from './support/monitoring/monitoring.ts'
import { promtool, skipWithoutPromtool, type Verdict } from './support/monitoring/promtool.ts'
import { read } from './support/repository/source.ts'

const PAGE = 'docs/alerts.md'
const KNOWN: ReadonlySet<string> = new Set([
  // Prometheus adds this metric for each of its targets.
  'up',
  ...ALL_METRICS.flatMap(({ name, type }) =>
    type === 'histogram' ? [`${name}_bucket`, `${name}_count`, `${name}_sum`] : [name],
  ),
])
const unknownIn = (expr: string) => metricsIn(expr).filter((name) => !KNOWN.has(name))
const ALERTS = alerts()
const { panels, templating } = dashboard()
const queries = panels.flatMap(({ targets = [] }) => targets.map(({ expr }) => expr))

test("all of MetalLB's alerts exist, and no name occurs twice", () => {
  const names = ALERTS.map(({ alert }) => alert)
  assert.deepEqual(names, [...new Set(names)])
  const usage = [75, 85, 95].map((percent) => `MetalLBAddressPoolUsage${percent}Percent`)
  const known = ['MetalLBStaleConfig', 'MetalLBConfigNotLoaded', 'MetalLBAddressPoolExhausted']
  for (const name of [...known, ...usage, 'MetalLBBGPSessionDown'])
    assert.ok(names.includes(name), name)
})

test('the names of metrics are found in a PromQL expression', () => {
  const expr = 'sum by (pod) (rate(a_b{x="c_d"}[5m])) > on (y) e_f and scalar(count(g_h == 1))'
  assert.deepEqual(metricsIn(expr), ['a_b', 'e_f', 'g_h'])
})

for (const { alert, expr, labels, annotations, for: delay } of ALERTS) {
  test(`${alert} uses existing metrics and has a runbook`, () => {
    assert.ok(metricsIn(expr).length > 0)
    assert.deepEqual(unknownIn(expr), [])
    assert.match(labels.severity ?? '', /^(?:warning|critical)$/)
    assert.ok(annotations.summary && annotations.description)
    assert.equal(annotations.runbook_url, `${PAGE}#${alert.toLowerCase()}`)
    const when = delay === undefined ? 'at once' : `after ${delay.replace('m', ' min')}`
    assert.match(
      read(PAGE),
      new RegExp(`^### ${alert}\\n\\n\\*${labels.severity}, ${when}\\.\\* \\S`, 'im'),
    )
  })
}

test('every runbook belongs to an alert', () => {
  const headings = [...read(PAGE).matchAll(/^### (.*)$/gm)].map(([, name]) => name)
  assert.deepEqual(headings.toSorted(), ALERTS.map(({ alert }) => alert).toSorted())
})

test('the dashboard uses only existing metrics', () => {
  const asked = [...queries, ...templating.list.map(({ query }) => JSON.stringify(query))]
  assert.deepEqual(queries.flatMap(unknownIn), [])
  const named = asked.join().match(/\b(?:metallb|ferrule)_\w+/g) ?? []
  assert.deepEqual(
    named.filter((name) => !KNOWN.has(name)),
    [],
  )
})

test('every panel of the dashboard has a query and a place of its own on the page', () => {
  const taken = new Set<string>()
  for (const { title, type, gridPos, targets = [] } of panels) {
    assert.ok(type === 'row' || targets.length > 0, `${title} has no query`)
    assert.ok(gridPos.x + gridPos.w <= 24, `${title} is too wide`)
    for (let x = gridPos.x; x < gridPos.x + gridPos.w; x++) {
      for (let y = gridPos.y; y < gridPos.y + gridPos.h; y++) {
        assert.ok(!taken.has(`${x} ${y}`), `${title} overlaps another panel`)
        taken.add(`${x} ${y}`)
      }
    }
  }
  const ids = panels.map(({ id }) => id)
  assert.deepEqual(ids, [...new Set(ids)])
})

test('the dashboard is in a ConfigMap that Grafana loads', () => {
  const { configMapGenerator } = parse(read('manifests/monitoring/kustomization.yaml'))
  const [{ namespace, files, options }] = configMapGenerator
  assert.equal(namespace, 'metallb-system')
  assert.deepEqual(files, [basename(DASHBOARD)])
  assert.equal(options.labels.grafana_dashboard, '1')
})

test('every alert has a case', () => {
  const tried = new Set(ALERT_CASES.map(({ alert }) => alert))
  assert.deepEqual([...tried].toSorted(), ALERTS.map(({ alert }) => alert).toSorted())
})

suite('promtool', { skip: await skipWithoutPromtool() }, () => {
  let dir: string
  before(async () => {
    dir = await mkdtemp(join(tmpdir(), 'ferrule-rules-'))
    await writeFile(join(dir, 'rules.yaml'), stringify(ruleGroups()))
    await writeFile(join(dir, 'plain.yaml'), stringify(withoutWords()))
  })
  after(() => rm(dir, { recursive: true, force: true }))

  test('accepts the rules', async () => {
    const { exitCode, lines } = await promtool(['check', 'rules', join(dir, 'rules.yaml')])
    assert.equal(exitCode, 0, lines.join('\n'))
    assert.match(lines.join('\n'), new RegExp(`SUCCESS: ${ALERTS.length} rules found`))
  })

  test('accepts the queries of the dashboard', async () => {
    const rules = queries.map((expr, at) => ({ record: `panel:${at}`, expr: withValues(expr) }))
    await writeFile(join(dir, 'panels.yaml'), stringify({ groups: [{ name: 'panels', rules }] }))
    const { exitCode, lines } = await promtool(['check', 'rules', join(dir, 'panels.yaml')])
    assert.equal(exitCode, 0, lines.join('\n'))
  })

  // One run for all cases, because promtool takes longer to start than to evaluate one. It names each alert that fails.
  test('each alert fires only when it should', async () => {
    const tests = ALERT_CASES.flatMap((one) => {
      const { severity } = ALERTS.find(({ alert }) => alert === one.alert)!.labels
      const expected = [{ exp_labels: { severity, ...one.labels } }]
      return [ruleTest(one, one.fires, expected), ruleTest(one, one.quiet, [])]
    })
    const { exitCode, lines } = await testRules('plain.yaml', tests)
    assert.equal(exitCode, 0, lines.join('\n'))
  })

  test('each alert describes the problem', async () => {
    // The tests expect no alert, so promtool fails and prints those that fired, in the order of the tests.
    const tests = ALERT_CASES.map((one) => ruleTest(one, one.fires, []))
    const { exitCode, lines } = await testRules('rules.yaml', tests)
    assert.notEqual(exitCode, 0)
    const failures = lines
      .join('\n')
      .split(/^ *alertname: /m)
      .slice(1)
    assert.deepEqual(
      failures.map((text) => text.split(',')[0]),
      ALERT_CASES.map(({ alert }) => alert),
    )
    for (const [at, { alert, says }] of ALERT_CASES.entries()) {
      const [, words = ''] = /description="((?:[^"\\]|\\.)*)"/.exec(failures[at]!) ?? []
      assert.match(words, says, `${alert} says: ${words}`)
    }
  })

  async function testRules(rules: string, tests: readonly object[]): Promise<Verdict> {
    const file = join(dir, `test-${rules}`)
    await writeFile(file, stringify({ rule_files: [rules], evaluation_interval: '1m', tests }))
    return await promtool(['test', 'rules', file])
  }
})

/**
 * The rules without annotations. promtool would otherwise compare every word of them; another test
 * checks the descriptions.
 */
function withoutWords() {
  const { groups } = ruleGroups()
  return {
    groups: groups.map((group) => ({
      ...group,
      rules: group.rules.map(({ annotations: _, ...rule }) => rule),
    })),
  }
}

const ruleTest = (one: AlertCase, series: AlertCase['fires'], exp_alerts: object[]): object => ({
  interval: '1m',
  input_series: Object.entries(series).map(([name, values]) => ({ series: name, values })),
  alert_rule_test: [{ eval_time: `${one.after}m`, alertname: one.alert, exp_alerts }],
})

/** Replaces Grafana's variables by values. */
const withValues = (expr: string): string =>
  expr.replaceAll('$__rate_interval', '5m').replaceAll(/\$\w+/g, '.*')
