// Reads the public surface of a checkout as a flat list of facts: commands, flags, CRDs, the objects to install,
// annotations, metrics, alerts and chart values. Wording and order are no facts.
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse, parseAllDocuments } from 'yaml'
import type { CommandEntry } from '../../src/cmd/commands.ts'
import { flagName } from '../../src/program/flags.ts'
import type { Manifest } from '../support/installation/manifests.ts'

export type Facts = Record<string, string>

export interface Surface {
  /** Users may rely on each of these, so it must stay. */
  readonly offers: Facts
  /** `SUBJECT | DEMAND`. An old subject may get no new demand, and no stricter one. */
  readonly demands: Facts
}

type KubeObject = Manifest['object']

export async function readSurface(
  root: string,
  commands: ReadonlyMap<string, CommandEntry>,
): Promise<Surface> {
  const surface: Surface = { offers: {}, demands: {} }
  const read = (path: string) => readFileSync(join(root, path), 'utf8')
  const objectsIn = (path: string): KubeObject[] =>
    parseAllDocuments(read(path)).flatMap((document) => document.toJS() ?? [])

  for (const [name, { load }] of commands) addCommand(surface, name, (await load()).help)
  for (const file of ['install.yaml', 'operator.yaml']) {
    for (const object of objectsIn(`manifests/${file}`)) {
      if (object.kind === 'CustomResourceDefinition') addCrd(surface, object)
      else addObject(surface, `${file} ${object.kind} ${object.metadata.name}`, object)
    }
  }
  const { offers, demands } = surface
  const annotations = await import(join(root, 'src/api/annotations.ts'))
  for (const key of Object.values(annotations)) {
    if (typeof key === 'string') offers[`annotation ${key}`] = ''
  }
  // `npm run generate` writes this table from the catalogue of metrics.
  for (const [, name, type, labels = ''] of read('docs/reference/metrics.md').matchAll(
    METRIC_ROW,
  )) {
    offers[`metric ${name}`] = `${type} {${labels.match(/\w+/g)?.sort() ?? ''}}`
  }
  for (const { spec } of objectsIn('manifests/monitoring/prometheus-rule.yaml')) {
    for (const rule of spec.groups.flatMap((group: KubeObject) => group.rules)) {
      const expression = rule.expr.replaceAll(/\s+/g, ' ').trim()
      offers[`alert ${rule.alert}`] = `${expression} for ${rule.for} ${rule.labels?.severity}`
    }
  }
  Object.assign(
    offers,
    { chart: '' },
    leavesOf('chart value ', parse(read('charts/ferrule/values.yaml'))),
  )
  // `helm upgrade --reuse-values` renders new templates with old defaults, and fails below a key that these lack.
  for (const path of globSync('charts/ferrule/templates/**/*.{yaml,txt,tpl}', { cwd: root })) {
    for (const [, parent] of read(path).matchAll(/\.Values((?:\.\w+)+)\.\w/g)) {
      demands[`chart | value ${parent}`] = ''
    }
  }
  return surface
}

const METRIC_ROW = /^\| `(\w+)` \| (\w+) \|([^|]*)\|/gm

/** One fact for each value that has no parts. */
export function leavesOf(path: string, value: unknown): Facts {
  const parts = typeof value === 'object' && value !== null ? Object.entries(value) : []
  if (parts.length === 0) return { [path]: JSON.stringify(value) }
  const pathOf = (key: string) => (Array.isArray(value) ? `${path}[${key}]` : `${path}.${key}`)
  return Object.assign({}, ...parts.map(([key, part]) => leavesOf(pathOf(key), part)))
}

type Help = Awaited<ReturnType<CommandEntry['load']>>['help']

function addCommand({ offers }: Surface, command: string, help: Help): void {
  offers[`command ${command}`] = ''
  if (typeof help === 'string') {
    for (const [, word] of help.matchAll(/^ {2}([a-z-]+) /gm))
      offers[`command ${command} ${word}`] = ''
    return
  }
  for (const [key, { alias, value, fallback, env }] of Object.entries(help.flags)) {
    for (const name of alias ? [flagName(key), alias] : [flagName(key)]) {
      const flag = `flag ${command} --${name}`
      offers[flag] = value === '' ? 'switch' : 'takes a value'
      offers[`${flag} default`] = String(fallback)
      for (const variable of env) offers[`${flag} variable ${variable}`] = ''
      if (value.includes('|'))
        for (const choice of value.split('|')) offers[`${flag} choice ${choice}`] = ''
    }
  }
}

function addCrd(
  surface: Surface,
  { metadata, spec: { names, scope, versions } }: KubeObject,
): void {
  const { offers } = surface
  offers[`crd ${names.kind}`] = `${metadata.name} ${scope}`
  for (const name of names.shortNames ?? []) offers[`crd ${names.kind} short name ${name}`] = ''
  for (const { name, served, storage, schema, additionalPrinterColumns = [] } of versions) {
    const version = `crd ${names.kind} ${name}`
    offers[`${version} served`] = String(served)
    offers[`${version} stored`] = String(storage)
    // Scripts cut columns out by their place. Those with a priority appear only with `-o wide`.
    const columns = additionalPrinterColumns.filter(({ priority }: KubeObject) => !priority)
    for (const [index, column] of columns.entries()) {
      offers[`${version} column ${column.name}`] = `${index + 2} ${column.jsonPath}`
    }
    addField(surface, `${version} object`, schema.openAPIV3Schema)
  }
}

const LIMIT = /^(?:max|min)(?:imum|Length|Items|Properties)$|^pattern$/

function addField(surface: Surface, field: string, schema: KubeObject): void {
  const { offers, demands } = surface
  const byDefault = 'default' in schema ? `, default ${JSON.stringify(schema.default)}` : ''
  offers[field] = `${schema.type ?? 'any'}${byDefault}`
  for (const value of schema.enum ?? []) offers[`${field} value ${value}`] = ''
  if (schema.enum) demands[`${field} | one of a list`] = ''
  for (const name of schema.required ?? []) demands[`${field} | required ${name}`] = ''
  for (const [key, value] of Object.entries(schema)) {
    if (LIMIT.test(key)) demands[`${field} | ${key}`] = String(value)
  }
  for (const [name, child] of Object.entries<KubeObject>(schema.properties ?? {})) {
    addField(surface, `${field}.${name}`, child)
  }
  if (schema.items) addField(surface, `${field}[]`, schema.items)
}

function addObject(
  surface: Surface,
  object: string,
  { spec, data, webhooks, rules }: KubeObject,
): void {
  const { offers, demands } = surface
  offers[object] = ''
  if (spec?.selector) offers[`${object} selector`] = JSON.stringify(spec.selector)
  for (const { name, port } of spec?.ports ?? []) offers[`${object} port ${name}`] = String(port)
  for (const key of Object.keys(data ?? {})) offers[`${object} key ${key}`] = ''
  for (const { name, clientConfig, failurePolicy } of webhooks ?? []) {
    offers[`${object} ${name}`] = `${clientConfig.service.path} ${failurePolicy}`
  }
  for (const { resources = [], verbs, resourceNames = ['*'] } of rules ?? []) {
    const permissions = verbs.flatMap((verb: string) =>
      resources.flatMap((resource: string) =>
        resourceNames.map((name: string) => `may ${verb} ${resource} ${name}`),
      ),
    )
    // Users' own manifests rely on the permissions that a role has, and lack those that it gets later.
    for (const permission of permissions) offers[`${object} ${permission}`] = ''
    for (const permission of permissions) demands[`${object} | ${permission}`] = ''
  }
  if (spec?.template) addPod(surface, object, spec.template.spec)
}

function addPod({ offers, demands }: Surface, object: string, pod: KubeObject): void {
  for (const { name, ...source } of pod.volumes ?? []) {
    offers[`${object} volume ${name}`] = ''
    const [type, { path, secretName, name: of, optional }] = Object.entries<KubeObject>(source)[0]!
    const needed = path ?? secretName ?? of
    if (needed && !optional) demands[`${object} | ${type} ${needed}`] = ''
  }
  for (const key of ['hostNetwork', 'hostPID', 'hostIPC'])
    if (pod[key]) demands[`${object} | ${key}`] = ''
  for (const { name, ports = [], args = [], env = [], securityContext } of [
    ...(pod.initContainers ?? []),
    ...pod.containers,
  ]) {
    const container = `${object} container ${name}`
    offers[container] = ''
    for (const port of ports) offers[`${container} port ${port.name}`] = String(port.containerPort)
    for (const arg of args) offers[`${container} argument ${arg}`] = ''
    for (const variable of env) offers[`${container} variable ${variable.name}`] = ''
    // The subject is the workload, so that a new container brings no capability unnoticed.
    const privileges = [
      ...(securityContext?.capabilities?.add ?? []),
      ...(securityContext?.privileged ? ['privileged'] : []),
    ]
    for (const privilege of privileges) demands[`${object} | ${privilege} for ${name}`] = ''
  }
}
