// Finds FRRConfigurations in namespaces that Ferrule does not read. Watching them would need a permission for every namespace,
// so only commands search for them, with the permissions of their user.
import type { FrrConfiguration, RawObject } from '../api/kinds.ts'
import { isOfMetalLB } from '../config/frr-configurations/resolve.ts'
import { type HomeNamespaces, homeNamespaceOf } from '../config/objects.ts'
import { parseObject, refOf } from '../config/parse.ts'
import { type Problem, problemAt } from '../config/problem.ts'
import type { Client } from '../kube/client/client.ts'
import { RESOURCES } from '../kube/client/resources.ts'
import { listReports } from '../kube/cluster/layer2-holders.ts'

const KIND = 'FRRConfiguration'

/** One warning for each namespace. Empty when the user may not read all namespaces. */
export async function warnOfUnreadNamespaces(
  asked: HomeNamespaces & { readonly client: Client; readonly signal: AbortSignal },
): Promise<Problem[]> {
  const { client, signal } = asked
  const home = homeNamespaceOf(KIND, asked)
  const { apiVersion } = RESOURCES[KIND]
  const all = (await listReports<RawObject>({ client, kind: KIND, signal })) ?? []
  const elsewhere = all
    .map((object) => ({ ...object, apiVersion, kind: KIND }))
    .filter((object) => object.metadata.namespace !== home && !isWrittenByMetalLB(object))
  return [...Map.groupBy(elsewhere, ({ metadata }) => metadata.namespace)].map(
    ([namespace, { 0: first, length }]) => {
      const others = length > 1 ? `, like ${length - 1} more in this namespace` : ''
      const message = `has no effect${others}: Ferrule reads FRRConfigurations in ${home}. If controller and speakers have --frrk8s-namespace=${namespace}, use that flag here, too`
      return { ...problemAt(refOf(first!), '', 'wrong-namespace', message), severity: 'warning' }
    },
  )
}

function isWrittenByMetalLB(raw: RawObject): boolean {
  const parsed = parseObject(raw, '')
  return 'object' in parsed && isOfMetalLB(parsed.object as FrrConfiguration)
}
