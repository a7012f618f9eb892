// Alerts that select MetalLB's jobs still fire after a migration. promtool evaluates them, with the jobs that the
// ServiceMonitor of the overlay gives to Ferrule's Services.

import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { execa } from 'execa'
import { parseAllDocuments, stringify } from 'yaml'
import { temporaryFolder } from '../support/harness/folder.ts'
import { installed, type Manifest } from '../support/installation/manifests.ts'
import { promtool, skipWithoutPromtool } from '../support/monitoring/promtool.ts'
import { ROOT } from '../support/repository/source.ts'
import { programPath, skipWithoutKube } from './support/programs.ts'

const OVERLAY = join(ROOT, 'manifests/overlays/from-metallb/monitoring')
const skip = (await skipWithoutKube()) || (await skipWithoutPromtool())

const RULES = [
  { alert: 'SessionDown', expr: 'count(metallb_bgp_session_up{job=~"metallb.*"} == 0)' },
  { alert: 'NoController', expr: 'absent(up{job="metallb-controller"} == 1)' },
]

/** Does what Prometheus does with `jobLabel`, and with a relabeling that has the default action and expression. */
function jobOf(component: string, { spec }: Manifest['object']): string {
  const { metadata } = installed().find(
    ({ name }) => name === `${component}-monitor-service`,
  )!.object
  assert.partialDeepStrictEqual(metadata.labels, spec.selector.matchLabels)
  const [relabeling] = spec.endpoints[0].relabelings ?? []
  if (relabeling?.targetLabel !== 'job') return metadata.labels[spec.jobLabel]
  const label = relabeling.sourceLabels[0].replace('__meta_kubernetes_service_label_', '')
  return relabeling.replacement.replace('$1', metadata.labels[label])
}

test('with the monitoring overlay, alerts that select MetalLB’s jobs stay and fire', {
  skip,
}, async () => {
  const { stdout } = await execa(await programPath('kubectl'), ['kustomize', OVERLAY])
  const objects = parseAllDocuments(stdout).map((document) => document.toJS())
  const monitor = objects.find(({ kind }) => kind === 'ServiceMonitor')
  const series = [
    `metallb_bgp_session_up{job="${jobOf('speaker', monitor)}"}`,
    `up{job="${jobOf('controller', monitor)}"}`,
  ]
  const during = (values: string, isFiring: boolean) => ({
    interval: '1m',
    input_series: series.map((name) => ({ series: name, values })),
    alert_rule_test: RULES.map(({ alert }) => ({
      eval_time: '2m',
      alertname: alert,
      exp_alerts: isFiring ? [{}] : [],
    })),
  })
  using folder = temporaryFolder()
  folder.write('rules.yaml', stringify({ groups: [{ name: 'metallb', rules: RULES }] }))
  const tests = [during('0x5', true), during('1x5', false)]
  folder.write('test.yaml', stringify({ rule_files: ['rules.yaml'], tests }))
  const { exitCode, lines } = await promtool(['test', 'rules', folder.path('test.yaml')])
  assert.equal(exitCode, 0, lines.join('\n'))
  assert.ok(
    objects.every(({ kind }) => kind !== 'PrometheusRule'),
    'the overlay replaces the rules of the chart',
  )
})
