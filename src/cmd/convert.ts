// `ferrule convert`: prints the objects that replace the ConfigMap of MetalLB before 0.13.
import { readFileSync } from 'node:fs'
import { parseAllDocuments, stringify } from 'yaml'
import { isBinary, NO_TEXT, rejectDamaged } from '../config/damaged-text.ts'
import { convertFormerConfig, isFormerConfig } from '../config/former-config.ts'
import { type ObjectRef, printProblem } from '../config/problem.ts'
import { YAML_OPTIONS, yamlErrorOf } from '../config/yaml-errors.ts'
import { lineBreaksIn } from '../folder/file-parts.ts'
import { namespaceFlag } from '../program/component-flags.ts'
import { parseFlags, UsageError } from '../program/flags.ts'
import type { CommandHelp } from '../program/help.ts'
import { printData, warn } from '../program/print.ts'
import { decodeText } from '../program/user-text.ts'

/** kubectl reads YAML 1.1, where `65000:10` without quotes is a number. */
const KUBECTL = { version: '1.1' } as const

const flags = { namespace: namespaceFlag }

export const help: CommandHelp = {
  usage: 'convert FILE',
  about: [
    'Prints the objects that replace the ConfigMap of MetalLB before 0.13. FILE has the ConfigMap, its text alone, or the values of a Helm chart with configInline; - reads standard input.',
    'Review the objects, then apply them: ferrule convert FILE | kubectl apply -f -',
    'If a part cannot be converted, the command prints no object and exits with 1.',
  ],
  examples: { 'convert configmap.yaml': 'Print the objects for a review' },
  flags,
}

export async function run(args: string[]): Promise<number> {
  const { flags: given, rest } = parseFlags(flags, args)
  const [file, ...more] = rest
  if (file === undefined || more.length > 0) throw new UsageError('say which file to convert')
  const name = file === '-' ? 'standard input' : file
  const text = decodeText(readFileSync(file === '-' ? 0 : file))
  if (isBinary(text)) throw new Error(`${name}: ${NO_TEXT}`)
  const found = formerConfigsIn({ name, text }, given.namespace)
  rejectDamaged(name, found)
  if (found.length === 0) {
    throw new Error(`${name} has no configuration of MetalLB before 0.13 (address-pools)`)
  }
  const converted = found.map(({ config, ref }) => convertFormerConfig(config, ref))
  const problems = converted.flatMap((config) => config.problems)
  for (const problem of problems) warn(printProblem(problem))
  if (problems.length > 0) return 1
  for (const remark of converted.flatMap((config) => config.remarks)) warn(remark)
  printData(
    converted
      .flatMap((config) => config.objects.map((object) => stringify(object, KUBECTL)))
      .join('---\n')
      .trimEnd(),
  )
  return 0
}

interface Found {
  readonly config: unknown
  readonly ref: ObjectRef
}

function formerConfigsIn(file: NamedText, ourNamespace: string): Found[] {
  return valuesIn(file).flatMap((value): Found[] => {
    const { kind, metadata, data, configInline } = (value ?? {}) as Record<string, unknown>
    const { name = 'config', namespace = ourNamespace } = (metadata ?? {}) as Partial<ObjectRef>
    const ref = { kind: 'ConfigMap', namespace, name }
    if (kind === 'ConfigMap') {
      const { config } = (data ?? {}) as { readonly config?: unknown }
      return typeof config === 'string'
        ? valuesIn({ name: `${file.name}: data.config`, text: config }).map((value) => ({
            config: value,
            ref,
          }))
        : []
    }
    const config = configInline ?? value
    return isFormerConfig(config) ? [{ config, ref }] : []
  })
}

interface NamedText {
  readonly name: string
  readonly text: string
}

function valuesIn({ name, text }: NamedText): unknown[] {
  const documents = parseAllDocuments(text, YAML_OPTIONS)
  return ('empty' in documents ? [] : documents).map((document) => {
    const error = yamlErrorOf(document)
    if (!error) return document.toJS() as unknown
    const line = 1 + lineBreaksIn(text.slice(0, error.offset))
    throw new Error(`${name}: no YAML: line ${line}: ${error.message}`)
  })
}
