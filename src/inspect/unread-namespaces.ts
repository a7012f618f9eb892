// Finds pools, peers, advertisements and the other configuration objects in namespaces that Ferrule does not read. Watching them would need a permission for every namespace,
// so only commands search for them, with the permissions of their user.
import type { FrrConfiguration, RawObject } from '../api/kinds.ts'
import { isOfMetalLB } from '../config/frr-configurations/resolve.ts'
import { type HomeNamespaces, homeNamespaceOf, OWN_KINDS, type OwnKind } from '../config/objects.ts'
import { refOf } from '../config/parse.ts'
import { type Problem, problemAt } from '../config/problem.ts'
import { parseStoredObject } from '../config/unknown-fields.ts'
import type { Client } from '../kube/client/client.ts'
import { RESOURCES, type ServedKind } from '../kube/client/resources.ts'
import { listReports } from '../kube/cluster/layer2-holders.ts'

interface NamespaceQuestion extends HomeNamespaces {
  readonly client: Client
  readonly signal: AbortSignal
  /** Those that Ferrule reads. */
  readonly kinds: readonly ServedKind[]
}

/** One warning for each kind and namespace. Empty when the user may not read all namespaces. */
export async function warnOfUnreadNamespaces(asked: NamespaceQuestion): Promise<Problem[]> {
  const { client, signal } = asked
  const kinds = OWN_KINDS.filter((kind) => asked.kinds.includes(kind))
  const found = (await Promise.all(kinds.map((kind) => warnOfKind(kind, asked)))).flat()
  if (found.length === 0) return []
  // Another installation reports in its namespace, and uses the objects there.
  const states = await listReports<RawObject>({ client, kind: 'ConfigurationState', signal })
  const inUse = new Set(states?.map(({ metadata }) => metadata.namespace))
  return found.filter(({ kind, namespace }) => kind === 'FRRConfiguration' || !inUse.has(namespace))
}

async function warnOfKind(kind: OwnKind, asked: NamespaceQuestion): Promise<Problem[]> {
  const { client, signal } = asked
  const home = homeNamespaceOf(kind, asked)
  const { apiVersion } = RESOURCES[kind]
  const all = (await listReports<RawObject>({ client, kind, signal })) ?? []
  const isOfFrrK8s = kind === 'FRRConfiguration'
  const elsewhere = all
    .map((object) => ({ ...object, apiVersion, kind }))
    .filter(
      (object) => object.metadata.namespace !== home && !(isOfFrrK8s && isWrittenByMetalLB(object)),
    )
  return [...Map.groupBy(elsewhere, ({ metadata }) => metadata.namespace)].map(
    ([namespace, { 0: first, length }]) => {
      const others = length > 1 ? `, like ${length - 1} more in this namespace` : ''
      const remedy = isOfFrrK8s
        ? `If controller and speakers have --frrk8s-namespace=${namespace}, use that flag here, too`
        : 'Create it there'
      const message = `has no effect${others}: Ferrule reads this kind only in ${home}. ${remedy}`
      return { ...problemAt(refOf(first!), '', 'wrong-namespace', message), severity: 'warning' }
    },
  )
}

function isWrittenByMetalLB(raw: RawObject): boolean {
  const parsed = parseStoredObject(raw, '')
  return 'object' in parsed && isOfMetalLB(parsed.object as FrrConfiguration)
}
