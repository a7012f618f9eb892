// Runs the commands of an administrator against the speakers of a cluster with the six addresses, and waits for the results.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { execa } from 'execa'
import { eventually } from '../../support/harness/eventually.ts'
import { ROOT } from '../../support/repository/source.ts'
import type { Cluster } from './cluster.ts'
import { NODES, type NodeName } from './network.ts'
import { isOnLan, TARGETS } from './served-cluster.ts'

export const OWN = ['-n', 'metallb-system']
export const ROUTED = TARGETS.filter((target) => !isOnLan(target))
export const LOCAL = ROUTED.filter(({ name }) => name.includes('Local'))
const PATIENCE_MS = 120_000

export const without = (node: NodeName): NodeName[] => NODES.filter((other) => other !== node)

/** Takes a function, because a suite declares its steps before its cluster exists. */
export function speakersOf(cluster: () => Cluster) {
  const kubectl = (...args: string[]) => cluster().server.kubectl(...args)
  return {
    kubectl,
    rolledOut: () => kubectl(...OWN, 'rollout', 'status', 'daemonset/speaker', '--timeout=300s'),
    patch: (...edits: object[]) =>
      kubectl(...OWN, 'patch', 'daemonset/speaker', '--type=json', '-p', JSON.stringify(edits)),

    async routes(nodes: readonly NodeName[], targets = ROUTED): Promise<void> {
      for (const { address } of targets) await cluster().router.routes(address, nodes)
    },

    async ferrule(...args: string[]) {
      const { kubeconfig } = await cluster().server.access()
      const argv = [join(ROOT, 'src/main.ts'), ...args, '--kubeconfig', kubeconfig]
      return await execa(process.execPath, argv, { reject: false, all: true })
    },

    /** Waits until the reason of a node's condition matches the pattern. */
    async reports(type: string, node: NodeName, reason: string): Promise<void> {
      const path = `jsonpath={range .status.conditions[?(@.type=="${type}")]}{.reason}: {.message}{end}`
      await eventually(async () => {
        const found = await kubectl(...OWN, 'get', `configurationstate/speaker-${node}`, '-o', path)
        assert.match(found, new RegExp(`^(${reason})(:|$)`), `${type} of ${node} is "${found}"`)
      }, PATIENCE_MS)
    },
  }
}
