// Pure. Reads from `managedFields` which other program has written a field.
import { CONDITION_MANAGERS } from './status-kinds.ts'

/** An entry of `managedFields`: the fields that one program has written. */
export interface FieldsOfWriter {
  readonly manager?: string
  readonly subresource?: string
  readonly time?: string
  readonly fieldsV1?: object
}

/** Ferrule writes under these names. The API server takes the first one from the `User-Agent`. */
const OWN_MANAGERS: ReadonlySet<string> = new Set([
  'ferrule',
  'metallb-controller',
  'metallb-operator',
  ...CONDITION_MANAGERS.values(),
])

/** The other program that has written to an object last, of those that `isRival` counts. */
export function rivalIn(
  metadata: object,
  isRival: (fields: FieldsOfWriter) => boolean,
): string | undefined {
  const { managedFields = [] } = metadata as { managedFields?: readonly FieldsOfWriter[] }
  return managedFields
    .filter((field) => !OWN_MANAGERS.has(field.manager ?? '') && isRival(field))
    .toSorted((a, b) => ((a.time ?? '') < (b.time ?? '') ? -1 : 1))
    .at(-1)?.manager
}

/** Reaches `status.loadBalancer.ingress`. One level more would visit each port of a Service. */
const USUAL_DEPTH = 3

/**
 * The program has written the field of this name. Anybody who may write an object can also write its `managedFields`, with
 * so many levels that a search without a limit overflows the stack.
 */
export const hasWritten =
  (field: string, depth: number = USUAL_DEPTH) =>
  ({ fieldsV1 = {} }: FieldsOfWriter): boolean =>
    field in fieldsV1 ||
    (depth > 1 &&
      Object.values(fieldsV1).some(
        (child) => isObject(child) && hasWritten(field, depth - 1)({ fieldsV1: child }),
      ))

const isObject = (value: unknown): boolean => typeof value === 'object' && value !== null
