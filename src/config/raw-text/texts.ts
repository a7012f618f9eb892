// Pure. Raw text is what users write in FRR's own words: the ConfigMap `bgpextras`, and `raw.rawConfig` of a
// FRRConfiguration. This file finds the texts and splits them into words. It knows none of FRR's grammar.
import type { Selector } from '../../api/fields/selector.ts'
import type { FrrConfiguration } from '../../api/kinds.ts'
import { isOfMetalLB } from '../frr-configurations/resolve.ts'
import {
  type ConfigObjects,
  extrasOf,
  homeNamespaceOf,
  isInNamespace,
  nodeSelectorsOf,
  refOfKind,
} from '../objects.ts'
import { type ObjectRef, type Problem, problemAt } from '../problem.ts'

export interface WrittenText {
  readonly ref: ObjectRef
  readonly text: string
  /** None means all nodes. */
  readonly nodeSelectors: readonly Selector[]
}

/** The FRRConfigurations that speakers read. */
export const ownFrrConfigurations = (objects: ConfigObjects): FrrConfiguration[] =>
  (objects.FRRConfiguration ?? []).filter(
    (object) =>
      isInNamespace(object, homeNamespaceOf('FRRConfiguration', objects)) && !isOfMetalLB(object),
  )

export const textOfFrrConfiguration = (object: FrrConfiguration): WrittenText => ({
  ref: refOfKind(object, 'FRRConfiguration'),
  text: object.spec.raw.rawConfig,
  nodeSelectors: nodeSelectorsOf(object),
})

export function writtenTexts(objects: ConfigObjects): WrittenText[] {
  const ref = { kind: 'ConfigMap', namespace: objects.namespace, name: 'bgpextras' }
  const extras = { ref, text: extrasOf(objects), nodeSelectors: [] }
  const others = ownFrrConfigurations(objects).map(textOfFrrConfiguration)
  return [extras, ...others].filter(({ text }) => text.trim() !== '')
}

export interface LineFault extends Pick<Problem, 'code' | 'message' | 'severity'> {
  /** From 1. */
  readonly line: number
}

/** Nobody reads more of them. */
const FAULTS_MAX = 20

export const fieldOfText = ({ kind }: ObjectRef): string =>
  kind === 'ConfigMap' ? 'data.extras' : 'spec.raw.rawConfig'

export function problemsOfLines(ref: ObjectRef, faults: readonly LineFault[]): Problem[] {
  return faults.slice(0, FAULTS_MAX).map(({ line, code, message, severity }) => ({
    ...problemAt(ref, `${fieldOfText(ref)} line ${line}`, code, message),
    ...(severity && { severity }),
  }))
}

export type LineWords = readonly string[]

export interface TextLine {
  /** From 1. */
  readonly line: number
  readonly words: LineWords
}

export const splitWords = (line: string): LineWords => line.trim().split(/\s+/)

/** Without empty lines and comments. */
export const splitLines = (text: string): TextLine[] =>
  text
    .split('\n')
    .map((written, at) => ({ line: at + 1, words: splitWords(written) }))
    .filter(({ words }) => /^[^!#]/.test(words[0]!))

/** Whether FRR may read the first words as these keywords. It accepts any abbreviation that is not ambiguous. */
export const mayBeginWith = (words: LineWords, ...keywords: string[]): boolean =>
  keywords.every((keyword, at) => Boolean(words[at]) && keyword.startsWith(words[at]!))

export const hasSettings = (text: string): boolean => splitLines(text).length > 0

/** A comment takes the place of each line, so the other lines keep their numbers. It repeats nothing, because of passwords. */
export function withoutLines(text: string, lines: readonly number[]): string {
  const skipped = new Set(lines)
  return text
    .split('\n')
    .map((written, at) => (skipped.has(at + 1) ? '! Ferrule skips this line.' : written))
    .join('\n')
}
