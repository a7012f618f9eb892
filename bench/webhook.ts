// Measures how long a write takes whose warning concerns every Service of a large cluster, at a real API server with the
// controller's webhook. Nodes and endpoints exist as objects, and no speaker runs.

import assert from 'node:assert/strict'
import { join } from 'node:path'
import { execa } from 'execa'
import { parse } from 'yaml'
import { pathOf, RESOURCES, type ServedKind } from '../src/kube/client/resources.ts'
import {
  addControlPlane,
  ControlPlane,
  skipWithoutCluster,
} from '../test/cluster/support/control-plane.ts'
import {
  advertisementText,
  endpointsText,
  NAMESPACE,
  peerText,
  poolText,
  SHOP,
  serviceText,
} from '../test/cluster/support/objects.ts'
import { connectWebhook } from '../test/cluster/support/webhook.ts'
import { programPath } from '../test/kube/support/programs.ts'
import { openSite } from '../test/support/site/site.ts'
import { until } from '../tools/lab/until.ts'
import type { Bench } from './measure.ts'

const SERVICES = 5_000
const NODES = 100
/** The webhook lists the EndpointSlices for Services with the policy Local. */
const LOCAL_EVERY = 5
const AT_ONCE = 20
const WARNING = /5,000 Services would lose the last BGP route/

export const bench: Bench = {
  about: 'a write whose warning names 5,000 Services',
  whyNot: async () => (await skipWithoutCluster()) || undefined,
  async run({ quick }) {
    await using stack = new AsyncDisposableStack()
    const site = stack.use(await openSite())
    const parts = await addControlPlane(site)
    const plane = new ControlPlane(parts)
    await fill(plane)
    await connectWebhook(plane, join(site.dir, 'certificate'))
    const kubectl = await programPath('kubectl')
    const env = { KUBECONFIG: plane.server.kubeconfig, KUBECACHEDIR: join(site.dir, 'cache') }
    async function timeOf(patch: object, warning: RegExp): Promise<number> {
      const args = [
        'patch',
        'bgpadvertisement/all',
        '-n',
        NAMESPACE,
        '--type=merge',
        '--dry-run=server',
      ]
      const { stderr, durationMs } = await execa(kubectl, [...args, '-p', JSON.stringify(patch)], {
        env,
      })
      assert.match(stderr, warning)
      return durationMs
    }
    const mistake = { spec: { peers: ['ruoter'] } }
    const [alone, plain]: [number[], number[]] = [[], []]
    for (let round = 0; round < (quick ? 10 : 30); round++) {
      plain.push(await timeOf({ metadata: { annotations: { note: 'x' } } }, /^$/))
      alone.push(await timeOf(mistake, WARNING))
    }
    const burst = await Promise.all(
      Array.from({ length: 10 }, () => timeOf(mistake, /would lose|is busy/)),
    )
    const baseline = { what: 'a new annotation', samples: plain }
    return [
      { what: 'an edit that takes every route', unit: 'ms', samples: alone, baseline },
      { what: 'ten such edits at once', unit: 'ms', samples: burst },
    ]
  },
}

async function fill(plane: ControlPlane): Promise<void> {
  await plane.install()
  await plane.apply(poolText('all', '198.18.0.0/16') + advertisementText() + peerText())
  const create = (kind: ServedKind, body: object, namespace?: string) =>
    plane.client.request({ method: 'POST', path: pathOf(RESOURCES[kind], { namespace }), body })
  for (let at = 1; at <= NODES; at++) await create('Node', { metadata: { name: `n${at}` } })
  const lanes = Array.from({ length: AT_ONCE }, async (_, first) => {
    for (let at = first; at < SERVICES; at += AT_ONCE) {
      const policy = at % LOCAL_EVERY === 0 ? 'Local' : 'Cluster'
      await create('Service', parse(serviceText(`s${at}`, { policy })), SHOP)
      await create('EndpointSlice', parse(endpointsText(`s${at}`, 'n1')), SHOP)
    }
  })
  await Promise.all(lanes)
  await plane.server.kubectl('apply', '-k', join(import.meta.dirname, '../manifests/webhook'))
  await plane.controller.start()
  const haveAddresses = async () =>
    (await plane.list('Service', SHOP)).every(({ status }) => status.loadBalancer.ingress)
  await until('all Services have an address', haveAddresses, { timeoutMs: 600_000, everyMs: 5_000 })
}
