// Pure. Builds the CustomResourceDefinition of a kind. The CRD contains the same schemas that parse the objects at run
// time, so the two always agree.

import type * as z from 'zod'
import {
  type JsonSchema,
  jsonSchemaOf,
  structuralSchemaOf,
} from '../../src/api/fields/json-schema.ts'
import { celRuleOf } from '../../src/api/fields/rules.ts'
import { webhookConversion } from '../../src/operator/crd-webhook.ts'
import { NAMESPACE } from '../../src/operator/settings.ts'
import type { CrdDefinition, CrdVersionDefinition, PrinterColumn } from './definitions.ts'

/**
 * For `kubectl get ferrule`. Leaves out the kinds with an object for each Service. A category `metallb` would change what
 * `kubectl get metallb` prints.
 */
const CATEGORY = 'ferrule'

export interface CustomResourceDefinition {
  readonly apiVersion: 'apiextensions.k8s.io/v1'
  readonly kind: 'CustomResourceDefinition'
  readonly metadata: { readonly name: string }
  readonly spec: {
    readonly group: string
    readonly names: {
      readonly kind: string
      readonly listKind: string
      readonly plural: string
      readonly singular: string
      readonly shortNames?: readonly string[]
      readonly categories?: readonly string[]
    }
    readonly scope: 'Namespaced' | 'Cluster'
    readonly conversion?: object
    readonly versions: readonly CrdVersion[]
  }
}

export interface CrdVersion {
  readonly name: string
  readonly served: true
  readonly storage: boolean
  readonly deprecated?: true
  readonly deprecationWarning?: string
  readonly schema: { readonly openAPIV3Schema: JsonSchema }
  readonly subresources: { readonly status: object }
  readonly additionalPrinterColumns?: readonly PrinterColumn[]
}

export function buildCrd(definition: CrdDefinition): CustomResourceDefinition {
  const { kind, plural, versions, group, scope, shortName } = definition
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.${group}` },
    spec: {
      group,
      names: {
        kind,
        listKind: `${kind}List`,
        plural,
        singular: kind.toLowerCase(),
        ...(shortName ? { shortNames: [shortName] } : {}),
        ...(shortName && !kind.startsWith('Service') ? { categories: [CATEGORY] } : {}),
      },
      scope,
      ...(versions.length > 1 ? { conversion: webhookConversion(NAMESPACE) } : {}),
      versions: versions.map((version) => buildVersion(definition, version)),
    },
  }
}

function buildVersion(definition: CrdDefinition, version: CrdVersionDefinition) {
  const { kind, storage, columns } = definition
  const { name } = version
  // Ferrule and the garbage collector watch the stored version. With this mark, the API server would count that as a use of
  // a deprecated API in every cluster. So only the webhook warns of that version.
  const deprecation = name === storage ? undefined : version.deprecation
  return {
    name,
    served: true as const,
    storage: name === storage,
    ...(deprecation ? { deprecated: true as const, deprecationWarning: deprecation } : {}),
    schema: { openAPIV3Schema: schemaOf(version, { ...definition, path: `${kind} ${name}` }) },
    subresources: { status: {} },
    ...(columns.length > 0 ? { additionalPrinterColumns: columns } : {}),
  }
}

function schemaOf(
  version: CrdVersionDefinition,
  whole: Pick<CrdDefinition, 'description' | 'rules'> & { path: string },
) {
  const { path, description, rules = [] } = whole
  const part = (schema: z.ZodType, name: string, text: string) => ({
    [name]: structuralSchemaOf({ description: text, ...jsonSchemaOf(schema) }, `${path} ${name}`),
  })
  return {
    description,
    type: 'object',
    properties: {
      apiVersion: { description: 'Group and version of this object.', type: 'string' },
      kind: { description: 'Kind of this object.', type: 'string' },
      metadata: { type: 'object' },
      ...(version.spec ? part(version.spec, 'spec', 'What is wanted.') : {}),
      ...part(version.status, 'status', 'What was observed.'),
    },
    ...(version.isSpecRequired ? { required: ['spec'] } : {}),
    ...(rules.length > 0 ? { 'x-kubernetes-validations': rules.map(celRuleOf) } : {}),
  }
}
