// Checks ```yaml blocks that are not Kubernetes objects: Helm values and kustomizations.
import { dirname, join } from 'node:path'
import { parse } from 'yaml'
import { find, read } from '../repository/source.ts'
import type { Block } from './page.ts'
import { missing } from './programs.ts'
import { fileNameOf } from './yaml-blocks.ts'

/** Returns a sentence that says what is wrong with the block, or undefined. `files` are the page's files. */
export function wrongFile(block: Block, files: readonly string[]): string | undefined {
  const name = fileNameOf(block) ?? ''
  const value = parse(block.text) as unknown
  if (!isRecord(value)) return `${name} is not a mapping`
  return /kustomization/.test(name) ? wrongKustomization(value, name, files) : wrongValues(value)
}

function wrongKustomization(
  value: Record<string, unknown>,
  name: string,
  files: readonly string[],
): string | undefined {
  const { resources = [], components = [], patches = [] } = value as Record<string, unknown[]>
  const paths = patches.flatMap((patch) => (isRecord(patch) && 'path' in patch ? [patch.path] : []))
  const listed = [...resources, ...components, ...paths].map(String)
  // Paths are relative to the folder in the file's name, or else to the top of the repository.
  return listed
    .map((path) => missing(join(dirname(name), path), files))
    .find((wrong) => wrong !== undefined)
}

/** Every setting must exist in the chart's values.yaml. */
function wrongValues(value: Record<string, unknown>): string | undefined {
  const [path] = find('charts/*/values.yaml')
  if (!path) return 'there is no charts/*/values.yaml'
  const unknown = unknownSettings(value, parse(read(path)) as unknown)
  return unknown.length > 0 ? `${path} has no ${unknown.join(', ')}` : undefined
}

/** A setting that is empty in values.yaml may contain anything. */
function unknownSettings(value: Record<string, unknown>, known: unknown, at = ''): string[] {
  if (!isRecord(known) || Object.keys(known).length === 0) return []
  return Object.entries(value).flatMap(([key, below]) => {
    if (!(key in known)) return [`${at}${key}`]
    return isRecord(below) ? unknownSettings(below, known[key], `${at}${key}.`) : []
  })
}

const isRecord = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
