// Pure. One setting of an installation: schema, help text, default and the edits it makes. Also holds the
// schemas that several settings share.
import * as z from 'zod'
import { CONTAINER, insertAt, type ObjectEdit, within } from './places.ts'

export interface SettingDetails {
  /** One or two sentences for docs/reference/helm.md and values.yaml. */
  readonly about: string
  /** The default in values.yaml. An empty value leaves the manifest as it is, and a new setting must have one. */
  readonly initial: unknown
  readonly edits: readonly ObjectEdit[]
}

export interface InstallSetting extends SettingDetails {
  readonly path: readonly string[]
  readonly schema: z.ZodType
}

const DETAILS = new WeakMap<z.ZodType, SettingDetails>()

export function setting<Schema extends z.ZodType>(
  schema: Schema,
  details: SettingDetails,
): z.ZodOptional<Schema> {
  const optional = schema.optional()
  DETAILS.set(optional, details)
  return optional
}

export const settingGroup = <Shape extends z.ZodRawShape>(shape: Shape) =>
  z.strictObject(shape).optional()

/** All settings of a schema, depth first. values.yaml and docs/reference/helm.md show them in this order. */
export function settingsIn(schema: z.ZodObject, path: readonly string[] = []): InstallSetting[] {
  return Object.entries<z.ZodType>(schema.shape).flatMap(([key, field]): InstallSetting[] => {
    const here = [...path, key]
    const inner = field instanceof z.ZodOptional ? (field.unwrap() as z.ZodType) : field
    const details = DETAILS.get(field)
    if (details) return [{ ...details, path: here, schema: inner }]
    return inner instanceof z.ZodObject ? settingsIn(inner, here) : []
  })
}

/** Adds the flag to controller and speaker. After a flag that ends with `=` comes the setting. */
export const flagOfBothComponents = (flag: string): readonly ObjectEdit[] =>
  [CONTAINER.controller, CONTAINER.speaker].map((container) =>
    insertAt(within(container, 'args'), (value) => (flag.endsWith('=') ? `${flag}${value}` : flag)),
  )

export const labelMap = z.record(z.string(), z.string())
/** For Kubernetes types whose fields Ferrule does not check; the API server does. */
export const anyMap = z.record(z.string(), z.unknown())
export const anyMapList = z.array(anyMap)
export const portNumber = z.int().min(1).max(65535)

export const ImageSetting = z.strictObject({
  repository: z.string().optional(),
  tag: z.string().optional(),
  digest: z.string().optional(),
  pullPolicy: z.enum(['', 'Always', 'IfNotPresent', 'Never']).optional(),
})
export type ImageSetting = z.output<typeof ImageSetting>

export const defaultImage = (repository: string): ImageSetting => ({
  repository,
  tag: '',
  digest: '',
  pullPolicy: '',
})
