import assert from 'node:assert/strict'
import test from 'node:test'
import { serviceYaml } from '../../test/support/harness/folder.ts'
import { keepHidden, mayBeUnfinished, readYamlFile } from './yaml-file.ts'

const read = (text: string, before?: ReturnType<typeof readYamlFile>) =>
  readYamlFile(text, 'metallb-system', before)
const keysOf = (text: string) => [...read(text).entries.keys()]
const problemsOf = (text: string) => read(text).problems.map(({ line, code }) => `${line} ${code}`)

for (const [name, text, expected] of [
  [
    'documents',
    `${serviceYaml('a')}${serviceYaml('b')}`,
    ['Service/default/a', 'Service/default/b'],
  ],
  ['an empty file', '', []],
  ['comments only', '# nothing\n---\n# here\n', []],
  ['JSON', '{"apiVersion":"v1","kind":"Node","metadata":{"name":"n1"}}', ['Node//n1']],
  [
    'an object of MetalLB without a namespace',
    'apiVersion: metallb.io/v1beta1\nkind: Community\nmetadata: {name: c}\n',
    ['Community/metallb-system/c'],
  ],
  [
    'a List',
    'apiVersion: v1\nkind: List\nitems:\n- {apiVersion: v1, kind: Namespace, metadata: {name: x}}\n- {apiVersion: v1, kind: Namespace, metadata: {name: y}}\n',
    ['Namespace//x', 'Namespace//y'],
  ],
  [
    'a NamespaceList, whose items have no type',
    'apiVersion: v1\nkind: NamespaceList\nitems:\n- metadata:\n    name: x\n- metadata:\n    name: y\n',
    ['Namespace//x', 'Namespace//y'],
  ],
  [
    'an empty namespace',
    'apiVersion: v1\nkind: Service\nmetadata: {name: a, namespace: ""}\n---\napiVersion: v1\nkind: Service\nmetadata: {name: b, namespace: }\n',
    ['Service/default/a', 'Service/default/b'],
  ],
  ['other kinds', 'apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: d}\n', []],
  [
    'a status object that Ferrule writes',
    'apiVersion: metallb.io/v1beta1\nkind: ServiceBGPStatus\nmetadata: {name: s}\n',
    [],
  ],
  ['a directive', '%YAML 1.2\n---\napiVersion: v1\nkind: Node\nmetadata: {name: n}\n', ['Node//n']],
  [
    'a block text with a line of dashes',
    'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: m}\ndata:\n  extras: |\n    ---\n    end\n',
    ['ConfigMap/default/m'],
  ],
] as const) {
  test(`objects of a file: ${name}`, () => {
    assert.deepEqual(keysOf(text), expected)
    assert.deepEqual(read(text).problems, [])
  })
}

/** As `kubectl get -o json` prints a list, and curl one of the API server. */
const json = (value: object) => `${JSON.stringify(value, null, 4)}\n`
const namespace = (name: string) => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } })
const untyped = (name: string) => ({ metadata: { name, note: '}] \\" "items": [' } })
for (const [name, text, keys, problems] of [
  [
    'a List',
    json({ apiVersion: 'v1', items: [namespace('x'), {}, namespace('x')], kind: 'List' }),
    ['Namespace//x'],
    ['11 no-object', '12 defined-twice'],
  ],
  [
    'a NamespaceList',
    json({ kind: 'NamespaceList', apiVersion: 'v1', items: ['x', 'y', 'x'].map(untyped) }),
    ['Namespace//x', 'Namespace//y'],
    ['17 defined-twice'],
  ],
  [
    'objects that follow each other',
    `${json(namespace('x'))}${JSON.stringify(namespace('y'))}${json(namespace('x'))}`,
    ['Namespace//x', 'Namespace//y'],
    ['8 defined-twice'],
  ],
  [
    'a List with a broken item',
    json({ apiVersion: 'v1', items: ['x', 'y'].map(namespace), kind: 'List' }).replace(
      ': "y"',
      ' "y"',
    ),
    ['Namespace//x'],
    ['15 syntax'],
  ],
] as const) {
  test(`objects and lines of JSON: ${name}`, () => {
    assert.deepEqual([keysOf(text), problemsOf(text)], [keys, problems])
  })
}

test('a change in a List of JSON costs one object', () => {
  const list = (...names: string[]) =>
    json({ items: names.map(namespace), kind: 'List', apiVersion: 'v1' })
  const before = read(list('x', 'y'))
  const after = read(list('x', 'z'), before)
  assert.equal(after.entries.get('Namespace//x'), before.entries.get('Namespace//x'))
})

/** As `kubectl get services -o yaml` prints it. */
const listOf = (
  items: readonly string[],
  rest = 'kind: List\nmetadata:\n  resourceVersion: ""\n',
) => `apiVersion: v1\nitems:\n${items.join('')}${rest}`
const itemOf = (name: string, more = '') =>
  `- apiVersion: v1\n  kind: Namespace\n  metadata:\n    name: ${name}\n${more}`

test('the items of a List are documents of their own, so a change costs one of them', () => {
  const before = read(listOf([itemOf('x'), itemOf('y')]))
  const after = read(listOf([itemOf('x'), itemOf('z')]), before)
  assert.deepEqual([...after.entries.keys()], ['Namespace//x', 'Namespace//z'])
  assert.equal(after.entries.get('Namespace//x'), before.entries.get('Namespace//x'))
})

for (const [name, text, expected] of [
  ['one item', listOf([itemOf('x', '  spec: [a\n'), itemOf('y')]), ['8 syntax']],
  ['a name that is used twice', listOf([itemOf('x'), itemOf('x')]), ['7 defined-twice']],
  ['the rest of the List', listOf([itemOf('x')], 'kind: List\n  a: b\n'), ['7 syntax']],
] as const) {
  test(`a problem in a List has its line: ${name}`, () => {
    assert.deepEqual(problemsOf(text), expected)
  })
}

for (const [name, text] of [
  ['indented', listOf([itemOf('x'), itemOf('y')]).replace(/^(- | {2})/gm, '    $1')],
  ['with an anchor', listOf([itemOf('x', '  spec: &a {b: c}\n'), itemOf('y', '  spec: *a\n')])],
  ['with a comment and a blank line', listOf([itemOf('x', '# hi\n\n'), itemOf('y')])],
  [
    'as JSON',
    JSON.stringify({
      apiVersion: 'v1',
      kind: 'List',
      items: ['x', 'y'].map((one) => ({
        apiVersion: 'v1',
        kind: 'Namespace',
        metadata: { name: one },
      })),
    }),
  ],
] as const) {
  test(`objects of a List ${name}`, () => {
    assert.deepEqual(problemsOf(text), [])
    assert.deepEqual(keysOf(text), ['Namespace//x', 'Namespace//y'])
  })
}

test('a file may have more objects than a call may have arguments', () => {
  const items = Array.from({ length: 150_000 }, (_, at) => ({
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: { name: `n${at}` },
  }))
  const text = JSON.stringify({ apiVersion: 'v1', kind: 'List', items })
  assert.equal(read(text).entries.size, items.length)
})

const nested = (depth: number) => `${'['.repeat(depth)}${']'.repeat(depth)}`
for (const [name, text] of [
  ['YAML', `apiVersion: v1\nkind: Namespace\nspec: ${nested(5_000)}\n`],
  ['JSON', `{"apiVersion":"v1","kind":"Namespace","spec":${nested(100_000)}}`],
  ['a sequence of sequences', nested(100_000)],
] as const) {
  test(`says that an object is nested too deeply: ${name}`, () => {
    const [problem, ...others] = read(text).problems
    assert.match(problem!.message, /^nested too deeply: at most 100 levels/)
    assert.deepEqual(others, [])
  })
}

test('says that a document is too long, and how to divide it', () => {
  const text = `apiVersion: v1\nkind: ConfigMap\ndata: {a: ${'x'.repeat(9_000_000)}}\n`
  const [problem] = read(text).problems
  assert.match(problem!.message, /has 9 million characters, and at most 8 are read; put ---/)
})

for (const [name, text, expected] of [
  ['a syntax error, with its line', `${serviceYaml('a')}---\nkind: [a\n`, ['13 syntax']],
  ['a text instead of an object', 'hello\n', ['1 no-object']],
  ['an object without a kind', '\n\napiVersion: v1\n', ['3 no-object']],
  ['an object without a name', 'apiVersion: v1\nkind: Service\nmetadata: {}\n', ['1 no-name']],
  [
    'a path as the name',
    'apiVersion: v1\nkind: Node\nmetadata: {name: ../x}\n',
    ['1 invalid-name'],
  ],
  [
    'a path as the namespace',
    'apiVersion: v1\nkind: Service\nmetadata: {name: x, namespace: a/b}\n',
    ['1 invalid-name'],
  ],
  [
    'an object that is defined twice',
    `${serviceYaml('a')}${serviceYaml('a')}`,
    ['12 defined-twice'],
  ],
  [
    'a template',
    `apiVersion: v1\nkind: Node\nmetadata: {name: n}\nspec:\n  a: {{ .Values.a }}\n`,
    ['5 template'],
  ],
  [
    'values of Helm with the configuration of MetalLB before 0.13',
    'configInline:\n  address-pools: []\n',
    ['1 former-config'],
  ],
  ['that configuration alone', 'address-pools: []\n', ['1 former-config']],
  ['a comment in Latin-1', `# Stra\ufffde\n${serviceYaml('a')}a: b # \ufffd\n`, []],
  ['a value in Latin-1', '# \ufffd\n---\na: b\nc: Stra\ufffde\n', ['4 encoding']],
  ['a value in Latin-1 after a #', 'a: "b\n  # \ufffd"\n', ['2 encoding']],
  ['a block scalar in Latin-1', 'a: |\n  # b\n  # \ufffd\n', ['3 encoding']],
  ['JSON in Latin-1', '{\n"a": "\ufffd"}\n', ['2 encoding']],
  [
    'a word that the API server refuses',
    serviceYaml('a', '    - {port: 81, protocol: tcp}\n'),
    ['2 invalid-word'],
  ],
  ['a key that is defined twice', 'apiVersion: v1\napiVersion: v1\n', ['2 syntax']],
] as const) {
  test(`problems of a file: ${name}`, () => assert.deepEqual(problemsOf(text), expected))
}

test('a broken document keeps the other documents, and its own last valid version', () => {
  const good = read(`${serviceYaml('a')}${serviceYaml('b')}`)
  const text = `${serviceYaml('a', '    - port: 81\n')}---\nkind: [b\n`
  const bad = read(text, good)
  const kept = keepHidden(bad, good)
  assert.deepEqual([...kept.entries.keys()], ['Service/default/a', 'Service/default/b'])
  assert.notEqual(kept.entries.get('Service/default/a'), good.entries.get('Service/default/a'))
  assert.equal(kept.entries.get('Service/default/b'), good.entries.get('Service/default/b'))
})

test('an unchanged document keeps its value', () => {
  const before = read(`${serviceYaml('a')}${serviceYaml('b')}`)
  const after = read(`${serviceYaml('new')}${serviceYaml('b')}`, before)
  assert.equal(after.entries.get('Service/default/b'), before.entries.get('Service/default/b'))
})

for (const [name, text, expected] of [
  ['whole', `${serviceYaml('a')}${serviceYaml('b')}`, false],
  ['a document was added', `${serviceYaml('a')}${serviceYaml('b')}${serviceYaml('c')}`, false],
  ['empty', '', true],
  ['a document was removed', serviceYaml('a'), true],
  ['ends within a line', `${serviceYaml('a')}${serviceYaml('b')}    - po`, true],
  ['ends within a structure', `${serviceYaml('a')}${serviceYaml('b')}---\na: {b\n`, true],
] as const) {
  test(`${expected ? 'unfinished' : 'finished'} text of a file: ${name}`, () => {
    const before = read(`${serviceYaml('a')}${serviceYaml('b')}`)
    assert.equal(mayBeUnfinished(read(text, before), before), expected)
  })
}

for (const [name, text, says] of [
  [
    'the letters of a key',
    'apiVersion: v1\nKind: Service\n',
    /^kind is missing, but there is Kind: /,
  ],
  [
    'a non-breaking space',
    'apiVersion: v1\nkind:\u00a0Node\nmetadata: {}\n',
    /has a non-breaking space/,
  ],
  ['a fence of Markdown', '```yaml\napiVersion: v1\nkind: Node\n', /remove the line/],
  ['a conflict of git', '<<<<<<< HEAD\napiVersion: v1\n', /resolve the conflict/],
  ['a compressed file', '\x1f\ufffd\b\0\0\0\n---\n\ufffd', /^this is no text; unpack it/],
  ['a comment in JSON', '// mine\n{"apiVersion": "v1"}\n', /JSON has no comments/],
  [
    'a template, once for a file',
    '{{- if .Values.a }}\napiVersion: v1\n{{- end }}\n---\na: b: {% b %}\n',
    /^\{\{ \}\} or \{% %\} belongs to a template/,
  ],
] as const) {
  test(`names the cause: ${name}`, () => {
    const [problem, ...others] = read(text).problems
    assert.match(problem!.message, says)
    assert.deepEqual(others, [])
  })
}

test('a number with a colon stays text in a file of YAML 1.1', () => {
  const text = '%YAML 1.1\n---\napiVersion: v1\nkind: Node\nmetadata: {name: n, note: 65000:10}\n'
  const [entry] = read(text).entries.values()
  assert.equal((entry!.raw.metadata as { note?: unknown }).note, '65000:10')
})

for (const [type, isReported] of [
  ['v1/IPAddressPool', true],
  ['metallb/v1beta1/IPAddressPool', true],
  ['metallb.universe.tf/v1beta1/L2Advertisement', true],
  ['v1/service', true],
  ['v1/Services', true],
  ['v1/Service.', true],
  ['v1/Ｓｅｒｖｉｃｅ', true],
  ['apps/v1/Service', true],
  ['discovery.k8s.io/v1beta1/EndpointSlice', true],
  ['v1/list', true],
  ['projectcalico.org/v3/BGPPeer', false],
  ['frrk8s.metallb.io/v1beta1/FRRNodeState', false],
  ['serving.knative.dev/v1/Service', false],
  ['apps/v1/Deployment', false],
  ['v1/List', false],
] as const) {
  test(`an object of ${type} ${isReported ? 'is reported' : 'is somebody else’s'}`, () => {
    const [kind, ...version] = type.split('/').reverse()
    const apiVersion = version.reverse().join('/')
    const { entries, problems } = read(
      `{apiVersion: ${apiVersion}, kind: ${kind}, metadata: {name: x}}`,
    )
    assert.equal(entries.size + problems.length, isReported ? 1 : 0)
  })
}

for (const [name, text] of [
  ['Chart.yaml', 'apiVersion: v2\nname: lb\nversion: 1.0.0\ndependencies: [{name: metallb}]'],
  ['Chart.yaml of Helm 2', 'apiVersion: v1\nname: service\nversion: 1.0.0'],
  ['values with a kind', 'kind: DaemonSet\nimage: {tag: v1}'],
  ['values with metadata', 'metadata: {labels: {a: b}}\nreplicas: 2'],
  ['a helmfile', 'apiVersions: [example.com/v1]\nreleases: [{name: lb}]'],
  ['a helmfile with a value of a template', 'releases:\n- name: {{ .Values.name }}'],
  ['a helmfile with a condition', 'releases:\n- name: a\n{{ if .X }}\n- name: b\n{{ end }}'],
  ['fleet.yaml', 'defaultNamespace: lb\nhelm: {chart: metallb}'],
  ['a kustomization without a version', 'kind: Kustomization\nresources: [a.yaml]'],
  ['field specs of kustomize', '- kind: Deployment\n  path: spec/replicas'],
  ['a JSON patch', '- {op: add, path: /spec/avoidBuggyIPs, value: true}'],
  ['data sources of Grafana', 'apiVersion: 1\ndatasources: []'],
  ['a HelmRelease', 'apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nspec: {}'],
  [
    'an ApplicationSet',
    'apiVersion: argoproj.io/v1alpha1\nkind: ApplicationSet\nspec: {template: {name: "{{name}}"}}',
  ],
] as const) {
  test(`passes over the file of another program: ${name}`, () => {
    const { entries, problems, isBroken } = read(`${text}\n`)
    assert.deepEqual([entries.size, problems, isBroken], [0, [], false])
  })
}

for (const [name, text, code] of [
  ['the group of MetalLB', 'apiVersion: metallb.io/v1beta1\nname: a\naddresses: []', 'no-object'],
  ['a kind that Ferrule reads', 'kind: IPAddressPool\nname: a\naddresses: []', 'no-object'],
  ['a name', 'apiVersion: v1\nknd: Secret\nmetadata: {name: a}\ndata: {}', 'no-object'],
  ['a spec', 'apiVersion: v1\nknd: Service\nspec: {}', 'no-object'],
  ['items', 'apiVersion: v1\nitems: []', 'no-object'],
  ['a template with a kind', 'kind: Service\nname: {{ .Values.name }}', 'template'],
  ['a template without fields', '{{ include "pool" . }}', 'template'],
] as const) {
  test(`does not take a broken object for the file of another program: ${name}`, () => {
    assert.deepEqual(
      read(`${text}\n`).problems.map((problem) => problem.code),
      [code],
    )
  })
}
