// Pure. Renders docs/runbooks/README.md, the index of alerts, from the alert rules in manifests/monitoring.

export interface AlertRule {
  readonly alert: string
  /** How long the condition must hold, in Prometheus' notation. */
  readonly for?: string
  readonly labels: { readonly severity: string }
  readonly annotations: { readonly summary: string; readonly runbook_url: string }
}

const SEVERITIES = ['critical', 'warning']

export function renderAlertIndex(rules: readonly AlertRule[]): string {
  const bySeverity = SEVERITIES.flatMap((severity) =>
    rules.filter(({ labels }) => labels.severity === severity),
  )
  return [
    '# Alerts',
    '',
    'Each alert has a runbook: what it means, what users notice, what to look at, and how to fix it. `critical` means that users',
    'may be affected, or that the next failure affects them: act at once. `warning` can wait for working hours.',
    '',
    '`manifests/monitoring` contains the rules for the Prometheus Operator. The last column says how long the condition must hold',
    'before the alert fires. [Metrics](../metrics.md) explains the metrics, and [troubleshooting](../troubleshooting.md) starts',
    'from symptoms instead of alerts.',
    '',
    '| alert | meaning | severity | fires after |',
    '|---|---|---|---|',
    ...bySeverity.map(rowOf),
    '',
  ].join('\n')
}

function rowOf({ alert, for: delay, labels, annotations }: AlertRule): string {
  const page = annotations.runbook_url.replace('docs/runbooks/', '')
  const cells = [`[${alert}](${page})`, annotations.summary, labels.severity, printDelay(delay)]
  return `| ${cells.join(' | ')} |`
}

const printDelay = (delay: string | undefined): string =>
  delay === undefined ? 'at once' : delay.replace(/^(\d+)m$/, '$1 min')
