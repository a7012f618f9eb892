// Pure. Turns an object of manifests/ into a Helm template: the same YAML with its comments, and Helm
// expressions where settings land. `objects.ts` carries out the same edits on objects, and
// test/kube/chart.test.ts and install-paths.test.ts check that both yield the same.
import assert from 'node:assert/strict'
import { type Document, isMap, isScalar, isSeq, type Scalar, stringify, visit } from 'yaml'
import { isEmptyValue, type ObjectEdit, printSpot } from '../../src/operator/places.ts'
import type { InstallSetting } from '../../src/operator/setting.ts'
import { helmVariableOf } from './chart-context.ts'
import {
  addItem,
  addKey,
  encloseItem,
  findPlaces,
  HelmTokens,
  keyText,
  printYaml,
  type TemplateLines,
  type YamlPlace,
} from './chart-yaml.ts'

export interface HelmTemplate {
  /** The whole object is rendered only when all of these values are true. */
  readonly conditions: readonly string[]
  readonly text: string
}

/** One edit of one setting, to be written into the document. */
interface PendingEdit {
  readonly setting: InstallSetting
  readonly edit: ObjectEdit
  readonly document: Document
  readonly tokens: HelmTokens
}

/** `expressionFor` returns a Helm expression for the text of a scalar, or undefined to leave the text. */
export function templateOf(
  base: Document,
  settings: readonly InstallSetting[],
  expressionFor: (text: string) => string | undefined,
): HelmTemplate {
  const document = base.clone()
  const tokens = new HelmTokens()
  const pending = settings.flatMap((setting) =>
    setting.edits
      .filter(({ at }) => isObject(document, at.object))
      .map((edit): PendingEdit => ({ setting, edit, document, tokens })),
  )
  // First all conditions: they look up places by what the manifest says, which the edits change.
  const conditions = new Conditions()
  for (const edit of pending) conditions.collect(edit)
  conditions.write(tokens)
  for (const [first, ...others] of Map.groupBy(pending, ({ edit }) => edit).values()) {
    if (others.length === 0) writeEdit(first!)
    else writeShared(first!, others)
  }
  visit(document, { Scalar: (_, scalar) => replaceScalar(scalar, expressionFor, tokens) })
  return { conditions: conditions.ofDocument, text: tokens.replaceIn(printYaml(document)) }
}

/** `object` is `Kind/name` or `Kind/*`. */
export function isObject(document: Document, object: string): boolean {
  const { kind, metadata } = document.toJS() as { kind: string; metadata: { name: string } }
  return object === `${kind}/${metadata.name}` || object === `${kind}/*`
}

/**
 * `helm upgrade --reuse-values` gives the templates the defaults of the old chart, which lack every newer setting and
 * its group. So a new setting has an empty default, and the parentheses let Helm read it below a missing group.
 */
function valuePath({ path, initial }: InstallSetting): string {
  const completed = helmVariableOf(path.join('.'))
  if (completed) return completed
  if (!isEmptyValue(initial)) return `.Values.${path.join('.')}`
  return path.slice(1).reduce((group, key) => `(${group}).${key}`, `.Values.${path[0]}`)
}

/** For `hasKey` and `omit`, which fail on a missing map. */
const mapPath = (setting: InstallSetting): string =>
  helmVariableOf(setting.path.join('.')) ?? `(${valuePath(setting)} | default dict)`

function placesOf({ edit, document }: PendingEdit): YamlPlace[] {
  const found = findPlaces(document, edit.at.path)
  assert(found.length > 0, `manifests/ have nothing at ${printSpot(edit.at)}`)
  return found
}

/** Collects under which values each node is rendered. Several settings may add a condition to one node. */
class Conditions {
  readonly ofDocument: string[] = []
  readonly #ofNodes = new Map<unknown, { readonly place: YamlPlace; readonly all: string[] }>()

  collect(pending: PendingEdit): void {
    const { edit, setting } = pending
    if (edit.do === 'keep') this.#collectKeep(pending, edit.unless)
    // Keys that the user sets replace those of the manifest.
    if (edit.do === 'merge' && !edit.baseWins && isEmptyValue(setting.initial)) {
      for (const { node } of placesOf(pending)) this.#collectMerge(mapPath(setting), node)
    }
  }

  #collectKeep(pending: PendingEdit, unless: string | true | undefined): void {
    const value = valuePath(pending.setting)
    // An old release's values lack a newer setting, and Helm cannot compare that with true.
    const differs = unless === true ? `(not ${value})` : `(ne ${value} ${JSON.stringify(unless)})`
    const condition = unless === undefined ? value : differs
    if (pending.edit.at.path.length === 0) this.ofDocument.push(condition)
    else for (const place of placesOf(pending)) this.#add(place, condition)
  }

  #collectMerge(value: string, map: unknown): void {
    if (!isMap(map)) return
    map.items.forEach((pair, index) => {
      const condition = `(not (hasKey ${value} ${JSON.stringify(keyText(pair))}))`
      this.#add({ holder: map, index, node: pair }, condition)
    })
  }

  #add(place: YamlPlace, condition: string): void {
    const item = place.holder.items[place.index]
    const known = this.#ofNodes.get(item) ?? { place, all: [] }
    if (!known.all.includes(condition)) known.all.push(condition)
    this.#ofNodes.set(item, known)
  }

  write(tokens: HelmTokens): void {
    for (const [item, { place, all }] of this.#ofNodes) {
      const begin = tokens.block(() => [`{{- if ${joinConditions(all)} }}`])
      encloseItem(place.holder, item, begin, tokens.block(END))
    }
  }
}

export const joinConditions = (conditions: readonly string[]): string =>
  conditions.length === 1
    ? conditions[0]!.replace(/^\((.*)\)$/, '$1')
    : `and ${conditions.join(' ')}`

function writeEdit(pending: PendingEdit): void {
  const { edit, setting, tokens } = pending
  if (edit.do === 'keep') return
  for (const place of placesOf(pending)) {
    if (edit.do === 'set') writeSet(pending, place)
    else if (edit.do === 'merge') writeMerge(pending, place)
    else if (edit.do === 'append') writeAppend(pending, place)
    else if (edit.do === 'image') writeImage(pending, place.node)
    else {
      assert(isSeq(place.node), `manifests/ have no list at ${printSpot(edit.at)}`)
      addItem(place.node, tokens.block(whenSet(setting, linesOfItem(edit.as('{{ . }}')))))
    }
  }
}

/** Adds one item if any of the settings is set. */
function writeShared(first: PendingEdit, others: readonly PendingEdit[]): void {
  const { edit, tokens } = first
  const values = [first, ...others].map(({ setting }) => valuePath(setting))
  for (const { node } of placesOf(first)) {
    assert(edit.do === 'insert' && isSeq(node), 'settings can share only an item of a list')
    const item = linesOfItem(edit.as(''))
    addItem(
      node,
      tokens.block((indent) => [`{{- if or ${values.join(' ')} }}`, ...item(indent), '{{- end }}']),
    )
  }
}

const END: TemplateLines = () => ['{{- end }}']

/** Renders the lines only when the value is set. `.` in them is the value. */
const whenSet =
  (setting: InstallSetting, lines: TemplateLines): TemplateLines =>
  (indent) => [`{{- ${testOf(setting)} }}`, ...lines(indent), '{{- end }}']

function testOf(setting: InstallSetting): string {
  const value = valuePath(setting)
  if (typeof setting.initial === 'boolean') return `if ${value}`
  // Helm reads numbers as floats, and prints a million as 1e+06.
  if (setting.initial === 0) return `with int64 ${value}`
  // Where null is the default, 0 and false are values.
  if (setting.initial === null)
    return `with ternary "" (toJson ${value}) (kindIs "invalid" ${value})`
  return `with ${value}`
}

/** The YAML of one list item that contains `{{ . }}`. */
const linesOfItem =
  (item: unknown): TemplateLines =>
  () =>
    stringify([item], { lineWidth: 0 })
      .trimEnd()
      .split('\n')
      .map((line) => line.replace(/(['"]?)\{\{ \. \}\}\1$/, (all) => quoteExpression(line, all)))

/** A value of its own may be any text, so Helm quotes it. Within a word the schema rules out quotes. */
const quoteExpression = (line: string, found: string): string =>
  /: ['"]?\{\{ \. \}\}['"]?$/.test(line) ? '{{ . | quote }}' : found.replaceAll(/['"]/g, '')

const linesOfYaml =
  (value: string): TemplateLines =>
  (indent) => [`{{- toYaml ${value} | nindent ${indent} }}`]

const linesOfNewKey =
  ({ initial }: InstallSetting, key: string): TemplateLines =>
  (indent) => {
    if (typeof initial === 'object' && initial !== null) {
      return [`${key}:`, ...linesOfYaml('.')(indent + 2).map((line) => `  ${line}`)]
    }
    return [`${key}: {{ . ${typeof initial === 'string' ? '| quote ' : ''}}}`]
  }

function addNewKey({ setting, tokens }: PendingEdit, { holder, key }: YamlPlace): void {
  assert(isMap(holder) && key !== undefined)
  addKey(holder, tokens.block(whenSet(setting, linesOfNewKey(setting, key))))
}

/** `with` the value its lines, `else` those of the manifest. */
const withElse =
  (setting: InstallSetting, lines: TemplateLines): TemplateLines =>
  (indent) => [`{{- with ${valuePath(setting)} }}`, ...lines(indent), '{{- else }}']

function writeSet(pending: PendingEdit, place: YamlPlace): void {
  const { edit, setting, tokens } = pending
  const { holder, index, node } = place
  assert(edit.do === 'set')
  if (node === undefined) addNewKey(pending, place)
  else if (isScalar(node)) writeScalar(pending, node)
  else if (edit.as) {
    const begin = tokens.block(withElse(setting, linesOfItem(edit.as('{{ . }}'))))
    encloseItem(holder, holder.items[index], begin, tokens.block(END))
  } else {
    assert(isMap(node))
    node.items.unshift(tokens.pair(withElse(setting, linesOfYaml('.'))))
    addKey(node, tokens.block(END))
  }
}

/** Stands for the value while `as` of an edit puts text around it. */
const VALUE = 'VALUE'

function writeScalar(pending: PendingEdit, node: Scalar): void {
  node.value = pending.tokens.word(scalarExpression(pending, node.value))
  node.type = 'PLAIN'
}

/** `base` is the value in the manifest. A setting with an empty default leaves it there. */
function scalarExpression({ edit, setting }: PendingEdit, base: unknown): string {
  assert(edit.do === 'set')
  const { initial, schema, path } = setting
  const value = valuePath(setting)
  const made = edit.as?.(VALUE)
  const isSwitch = typeof initial === 'boolean' && made !== undefined
  assert(
    isSwitch || (initial !== 0 && initial !== false) || initial === base,
    `${path.join('.')} needs a nullable schema and null as its default: the manifest has ${base}, so ${initial} must be a value`,
  )
  const isInText = typeof made === 'string' && made !== VALUE
  const isText = typeof base === 'string'
  const print = (operand: string): string =>
    isInText
      ? made.replace(VALUE, () => `{{ ${operand} }}`)
      : `{{ ${operand}${isText ? ' | quote' : ''} }}`
  const orBase = (text: string): string =>
    `{{ ${testOf(setting)} }}${text}{{ else }}${JSON.stringify(base)}{{ end }}`
  if (isSwitch) return orBase(JSON.stringify(made))
  // Where the schema allows an empty text, it means the value of the manifest.
  if (isText && !isInText && schema.safeParse('').success)
    return print(`${value} | default ${JSON.stringify(base)}`)
  if (!isEmptyValue(initial)) return print(value)
  return orBase(print(initial === false ? value : '.'))
}

function writeMerge(pending: PendingEdit, place: YamlPlace): void {
  const { edit, setting, tokens } = pending
  const { node } = place
  assert(edit.do === 'merge')
  if (node === undefined) {
    addNewKey(pending, place)
    return
  }
  assert(isMap(node))
  const value = valuePath(setting)
  if (!isEmptyValue(setting.initial)) {
    // values.yaml holds the whole map, and Helm merges the user's values into it.
    node.items.length = 0
    addKey(node, tokens.block(linesOfYaml(value)))
    return
  }
  const baseKeys = node.items.map(keyText).filter((name) => !HelmTokens.isToken(name))
  const added = edit.baseWins
    ? `omit ${mapPath(setting)} ${baseKeys.map((name) => JSON.stringify(name)).join(' ')}`
    : value
  const lines: TemplateLines = (indent) => [
    `{{- with ${added} }}`,
    ...linesOfYaml('.')(indent),
    '{{- end }}',
  ]
  addKey(node, tokens.block(lines))
}

function writeAppend(pending: PendingEdit, place: YamlPlace): void {
  const { setting, tokens } = pending
  if (isSeq(place.node)) addItem(place.node, tokens.block(whenSet(setting, linesOfYaml('.'))))
  else addNewKey(pending, place)
}

function writeImage({ setting, tokens }: PendingEdit, container: unknown): void {
  assert(isMap(container))
  const value = valuePath(setting)
  const image = container.get('image', true) ?? container.get('value', true)
  assert(isScalar(image))
  image.value = tokens.word(`{{ ${helmVariableOf([...setting.path, 'name'].join('.'))} | quote }}`)
  if (container.has('value')) return
  const at = container.items.findIndex((pair) => keyText(pair) === 'image')
  const pullPolicy: TemplateLines = () => [
    `{{- with ${value}.pullPolicy }}`,
    'imagePullPolicy: {{ . }}',
    '{{- end }}',
  ]
  container.items.splice(at + 1, 0, tokens.pair(pullPolicy))
}

function replaceScalar(
  scalar: Scalar,
  expressionFor: (text: string) => string | undefined,
  tokens: HelmTokens,
): void {
  if (typeof scalar.value !== 'string') return
  const replaced = expressionFor(scalar.value)
  if (replaced === undefined) return
  const [, before = '', expression = replaced, after = ''] =
    /^(.*?)(\{\{ .*? \}\})(.*)$/s.exec(replaced) ?? []
  scalar.value = `${before}${tokens.word(expression)}${after}`
  if (before === '' && after === '') scalar.type = 'PLAIN'
}
