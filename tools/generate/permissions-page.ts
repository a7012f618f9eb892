// Pure. Renders the tables of docs/security.md: every permission of the manifests, with the reason that is written as a
// comment above its rule.
import assert from 'node:assert/strict'
import { type Document, isMap, isSeq, type YAMLMap } from 'yaml'
import type { BaseFile } from '../../src/operator/base.ts'
import { NAMESPACE } from '../../src/operator/settings.ts'
import { fillPage, markdownTable, type TableRow } from './page-table.ts'

interface Rule {
  readonly apiGroups?: readonly string[]
  readonly resources?: readonly string[]
  readonly resourceNames?: readonly string[]
  readonly nonResourceURLs?: readonly string[]
  readonly verbs: readonly string[]
}

/** The account of each Role and ClusterRole, by the name after the colon. Users choose whether Prometheus gets any. */
const ACCOUNTS: Readonly<Record<string, string>> = {
  controller: 'The controller',
  speaker: 'Each speaker',
  operator: 'The operator, if you use it',
  nonroot: 'The operator and its controller, on OpenShift',
  'prometheus-k8s': 'Prometheus, with `manifests/monitoring`',
  'metrics-reader': 'Prometheus, with `manifests/monitoring`',
}

export function fillPermissions(page: string, files: readonly BaseFile[]): string {
  const components = files
    .flatMap(({ documents }) => documents)
    .filter((document) => /^(?:Cluster)?Role$/.test(String(document.get('kind'))))
  const byAccount = Map.groupBy(components, accountOf)
  const sections = [...byAccount].map(([account, all]) => {
    const rows = all.flatMap(rowsOf)
    return `### ${account}\n\n${markdownTable(['where', 'what', 'may', 'why'], rows)}`
  })
  return fillPage(page, 'permissions', sections.join('\n'))
}

function accountOf(component: Document): string {
  const name = String(component.getIn(['metadata', 'name']))
  const account = ACCOUNTS[name.replace(/^.*:|^ferrule-/, '')]
  assert(account !== undefined, `the security page has no heading for the Role ${name}`)
  return account
}

function rowsOf(component: Document): TableRow[] {
  const namespace = component.getIn(['metadata', 'namespace'])
  const inner = namespace === NAMESPACE ? 'namespace' : 'namespace of `--frrk8s-namespace`, if set'
  const where = namespace === undefined ? 'cluster' : inner
  const rules = component.get('rules')
  assert(isSeq(rules), 'a Role has rules')
  return rules.items.map((item, index) => {
    assert(isMap(item), 'a rule is an object')
    // The parser gives the comment above the first item to the whole list.
    const why = (index === 0 && rules.commentBefore) || item.commentBefore || ''
    return [where, ...whatOf(item), why.replaceAll(/\s+/g, ' ').trim()]
  })
}

function whatOf(item: YAMLMap): [what: string, may: string] {
  const rule = item.toJSON() as Rule
  const names = (all: readonly string[] = []) => all.map((name) => `\`${name}\``).join(', ')
  const only = rule.resourceNames ? `, only ${names(rule.resourceNames)}` : ''
  return [`${names(rule.resources ?? rule.nonResourceURLs)}${only}`, rule.verbs.join(', ')]
}
