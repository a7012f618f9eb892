// A tool that installs the chart, as the drills use it, and the commands and YAML that it takes from the manual.
import assert from 'node:assert/strict'
import { parse } from 'yaml'
import { type Page, parsePage } from '../../../support/docs/page.ts'
import { typedOn } from '../../../support/docs/tiers.ts'
import { read } from '../../../support/repository/source.ts'

export const NAMESPACE = 'metallb-system'
export const VALUES_FILE = 'installation/values.yaml'
export const INSTALL_PAGE = 'docs/install.md'
export const MOVE_PAGE = 'docs/from-metallb.md'

export interface ChartRelease {
  readonly name: 'ferrule' | 'metallb'
  /** A folder in `charts`. */
  readonly chart: 'ferrule' | 'metallb'
  /** A user of plain Helm gives these values only to `helm install`. */
  readonly settings: object
  /** Images and pools. */
  readonly values: object
}

export interface ChartTool {
  /** The tool fails when Ferrule rejects a pool. */
  readonly reportsRejection: boolean
  install(release: ChartRelease): Promise<unknown>
  upgrade(release: ChartRelease): Promise<unknown>
  uninstall(release: ChartRelease): Promise<unknown>
  /** Adds MetalLB's pools to its release. Without this function, kubectl applies them. */
  addObjects?(release: ChartRelease, text: string): Promise<unknown>
  move(release: ChartRelease): Promise<unknown>
  goBack(release: ChartRelease): Promise<unknown>
}

/** A tool that does the same for every change: it makes the cluster match the release. */
export const syncingWith = (sync: (release: ChartRelease) => Promise<unknown>) => ({
  install: sync,
  upgrade: sync,
  move: sync,
  goBack: sync,
})

export const isMoved = ({ name, chart }: ChartRelease): boolean => name !== chart

/** `ofMove` are the values that the manual adds for a release that was MetalLB's. */
export const allValuesOf = (release: ChartRelease, ofMove: object): object =>
  [release.settings, release.values, isMoved(release) ? ofMove : {}].reduce(mergeValues)

function mergeValues(base: object, added: object): object {
  const merged: Record<string, object> = { ...base }
  for (const [key, value] of Object.entries(added)) {
    merged[key] = value.constructor === Object ? mergeValues(merged[key] ?? {}, value) : value
  }
  return merged
}

function sectionOf(path: string, heading: string): Page {
  const page = parsePage(path, read(path))
  return { ...page, blocks: page.blocks.filter(({ section }) => section === heading) }
}

/** The first command under the heading that begins with these words. */
export const commandUnder = (path: string, heading: string, start: string): string =>
  typedOn(sectionOf(path, heading)).find(({ text }) => text.startsWith(start))?.text ??
  assert.fail(`"${heading}" of ${path} has no command "${start}"`)

/** The parsed blocks under the heading, without the commands. */
export const yamlUnder = (path: string, heading: string) =>
  sectionOf(path, heading)
    .blocks.filter(({ lang }) => lang !== 'console')
    .map(({ text }) => parse(text))

/** The manual calls both the release and the chart `ferrule`. */
export const forRelease = (command: string, { name, chart }: ChartRelease): string =>
  command.replace(' ferrule charts/ferrule ', ` ${name} charts/${chart} `)
