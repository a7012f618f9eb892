// Marks a new installation, in which the port without a token shows no names. An upgrade must keep them, because alerts and
// dashboards select by them. `kubectl apply` and GitOps tools cannot tell the two apart, so the first controller does.
import { isStatus } from './client/api-error.ts'
import type { Client } from './client/client.ts'
import { pathOf } from './client/resources.ts'
import { pagesOf } from './cluster/layer2-holders.ts'
import { createSecret } from './write/new-secret.ts'

/** Its content does not matter. Every process watches the Secrets of its namespace anyway, and few others may read them. */
export const HIDE_NAMES_SECRET = 'ferrule-hide-names'

interface PodWithPorts {
  readonly metadata: { readonly labels?: Readonly<Record<string, string>> }
  readonly spec?: {
    readonly containers?: readonly {
      readonly args?: readonly string[]
      readonly ports?: readonly { readonly name?: string; readonly containerPort?: number }[]
    }[]
  }
}

/** Call this if no controller of Ferrule has run in the namespace. */
export async function hideNamesOfNewInstallation(client: Client, namespace: string): Promise<void> {
  const path = pathOf({ apiVersion: 'v1', plural: 'pods' }, { namespace })
  for await (const pods of pagesOf(client, path, {})) if (pods.some(isOpenMetalLb)) return
  try {
    const secret = { namespace, name: HIDE_NAMES_SECRET, data: {} }
    await createSecret((request) => client.request(request), secret)
  } catch (error) {
    // The other controller was faster.
    if (!isStatus(error, 409)) throw error
  }
}

/** Up to 0.15, MetalLB serves its metrics without a token, on a port that has the same name as Ferrule's. */
function isOpenMetalLb({ metadata: { labels = {} }, spec }: PodWithPorts): boolean {
  if (labels.app !== 'metallb' && labels['app.kubernetes.io/name'] !== 'metallb') return false
  return (spec?.containers ?? []).some(
    ({ args = [], ports = [] }) =>
      ports.some(({ name, containerPort }) => name === 'monitoring' && containerPort !== 9120) &&
      !args.some((word) => word.includes('-metrics-plain-port')),
  )
}
