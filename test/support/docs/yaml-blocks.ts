// The ```yaml blocks of a page. Most contain Kubernetes objects, which `ferrule check` must accept.
// Others are files of other programs, named by a first line `# name.yaml`.
import { parseAllDocuments } from 'yaml'
import type { AnyObject } from '../../../src/api/kinds.ts'
import { refOf } from '../../../src/config/parse.ts'
import { type Problem, refKey } from '../../../src/config/problem.ts'
import { type Given, world } from '../objects/build.ts'
import { givenIn } from '../objects/world-of-files.ts'
import type { Block } from './page.ts'

/** The file name in the first line, if that line is a comment with one. */
export const fileNameOf = ({ text }: Block): string | undefined =>
  /^# ([\w./-]+\.(?:ya?ml|json|conf))\b/.exec(text)?.[1]

/** Whether the block contains Kubernetes objects. It may have a file name as well. */
export const isObjects = (block: Block): boolean =>
  block.lang === 'yaml' &&
  !/(?:^|\/)(?:values|kustomization)[\w-]*\.yaml$/.test(fileNameOf(block) ?? '')

export interface KubeObject {
  readonly apiVersion: string
  readonly kind: string
  readonly metadata: { readonly name: string; readonly namespace?: string }
}

/** The objects of a block. Throws if a document is not a Kubernetes object. */
export function objectsOf(block: Block): KubeObject[] {
  const documents = parseAllDocuments(block.text, { merge: true })
  const values = ('empty' in documents ? [] : documents).map((document) => {
    const [error] = [...document.errors, ...document.warnings]
    if (error) throw error
    return document.toJS() as unknown
  })
  return values.filter((value) => value !== null).flatMap(listed)
}

function listed(value: unknown): KubeObject[] {
  const { apiVersion, kind, metadata, items } = value as Record<string, unknown>
  if (typeof apiVersion !== 'string' || typeof kind !== 'string') {
    throw new Error('a document is not a Kubernetes object: apiVersion or kind is missing')
  }
  if (kind.endsWith('List') && Array.isArray(items)) return items.flatMap(listed)
  if (typeof (metadata as { name?: unknown } | undefined)?.name !== 'string') {
    throw new Error(`a ${kind} has no name`)
  }
  return [value as KubeObject]
}

/**
 * The problems that `ferrule check` reports for a block. The block is checked alone first. If that
 * fails, it is checked with all other blocks of the page, because it may refer to objects in them.
 * Objects that the page shows in several versions count once.
 */
export function problemsOf(block: Block, others: readonly Block[]): Problem[] {
  const own = givenIn(block.text, block.page)
  if (world(own).problems.length === 0) return []
  const keys = new Set(own.map(keyOfGiven))
  const known = new Map(
    others.flatMap(({ text, page }) => givenIn(text, page)).map((one) => [keyOfGiven(one), one]),
  )
  const context = [...known].filter(([key]) => !keys.has(key)).map(([, one]) => one)
  return world([...context, ...own]).problems.filter((problem) => keys.has(refKey(problem)))
}

const keyOfGiven = (given: Given): string =>
  refKey('metadata' in given ? refOf(given as AnyObject) : (given as Problem))
