// Builds the production guide's rack: one router with the guide's FRR configuration, one with its BIRD
// configuration, and three nodes whose speakers read the guide's objects from a folder. All processes are
// real, and each end of the LAN can be cut.

import assert from 'node:assert/strict'
import { stringify } from 'yaml'
import type { LabFrr } from '../../../tools/lab/frr.ts'
import type { Lab } from '../../../tools/lab/lab.ts'
import { nodeObjects, type Topology } from '../../../tools/lab/topology.ts'
import { guideBlock } from '../../support/docs/production-guide.ts'
import { MAIN } from '../../support/repository/program.ts'
import type { FrrVersion } from '../../support/site/frr-versions.ts'
import { buildSite } from '../../support/site/site.ts'
import { serviceText } from './production-objects.ts'

export type ProductionSite = Awaited<ReturnType<typeof openProductionSite>>

export interface SiteOptions {
  readonly version: FrrVersion
  /** Configurations to use instead of the guide's. */
  readonly r1?: string
  readonly r2?: string
}

export const openProductionSite = ({ version, ...configs }: SiteOptions) =>
  buildSite(version, async (site) => {
    const topology = rack()
    const lab = await site.addLab(topology)
    const netns = (name: string) => site.net.netns(name)
    const r1 = await site.startRouter(netns('r1'), configs.r1 ?? guideBlock('FRR', 'frr'))
    const r2 = await site.startBird(netns('r2'), configs.r2 ?? guideBlock('BIRD', 'bird'))
    const nodes = new Map<string, LabFrr>()
    for (const { name } of topology.nodes) nodes.set(name, await lab.startNode(name))
    await writeNodes(lab)
    await lab.writeObjects('guide.yaml', guideBlock('Objects', 'yaml'))
    await lab.writeObjects('service.yaml', serviceText('web', ['n1', 'n2', 'n3']))
    const program = [process.execPath, MAIN]
    await lab.startController(program)
    for (const name of nodes.keys()) await lab.startSpeaker(program, name)
    return { lab, r1, r2, nodes, netns }
  })

function rack(): Topology {
  const lan = { name: 'rack', v4: '192.168.1.0/24' }
  const legs = (host: number) => [{ lan: 'rack', ifname: 'eth0', v4: `192.168.1.${host}/24` }]
  const router = { asn: 64512, lan: 'rack' } as const
  return {
    name: 'production',
    lans: [lan],
    peerings: [],
    samples: '',
    prefixMax: 512,
    routers: [
      { ...router, name: 'r1', implementation: 'frr', legs: legs(1) },
      { ...router, name: 'r2', implementation: 'bird', legs: legs(2) },
    ],
    nodes: [10, 11, 12].map((host, at) => ({ name: `n${at + 1}`, asn: 64513, legs: legs(host) })),
  }
}

/**
 * Writes the Node objects: all are in the rack of the two routers. `drained` gets the label that excludes it
 * from load balancers.
 */
export async function writeNodes(lab: Lab, drained = ''): Promise<void> {
  const objects = nodeObjects(lab.topology) as { metadata: { name: string; labels: object } }[]
  const labelled = objects.map((node) => {
    const { metadata } = node
    const labels = { ...metadata.labels, ...ZONE, ...(metadata.name === drained ? EXCLUDED : {}) }
    return stringify({ ...node, metadata: { ...metadata, labels } })
  })
  await lab.writeObjects('0-nodes.yaml', labelled.join('---\n'))
}

const ZONE = { 'topology.kubernetes.io/zone': 'rack-1' }
const EXCLUDED = { 'node.kubernetes.io/exclude-from-external-load-balancers': '' }

/** Writes the guide's objects, with `that` replaced by `by`. */
export async function writeGuide(site: ProductionSite, that = '', by = ''): Promise<void> {
  const text = guideBlock('Objects', 'yaml')
  assert.ok(text.includes(that), `the guide has no ${that}`)
  await site.lab.writeObjects('guide.yaml', text.replace(that, by))
}
