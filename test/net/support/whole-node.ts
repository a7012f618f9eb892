// A complete node made of processes: FRR in a namespace, a controller and a speaker that read a folder of
// objects, and a BGP receiver as the neighbor, which records every update with its time.

import assert from 'node:assert/strict'
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { eventually } from '../../support/harness/eventually.ts'
import {
  advertisementText,
  type Neighbor,
  nodeText,
  peerText,
  poolText,
  serviceName,
  serviceText,
} from '../../support/objects/many-services.ts'
import type { FrrVersion } from '../../support/site/frr-versions.ts'
import { buildSite } from '../../support/site/site.ts'
import { addFrrPair, type FrrPairOptions } from './frr-node.ts'

export const NEIGHBOR: Neighbor = {
  node: 'n1',
  nodeAddress: '192.0.2.11',
  nodeAsn: 64513,
  address: '192.0.2.1',
  asn: 64512,
}
export const COMMUNITY = '64513:100'

export type WholeNode = Awaited<ReturnType<typeof openWholeNode>>

/** Starts everything except controller and speaker, so that a test can fill the folder first. */
export const openWholeNode = (version?: FrrVersion, options?: Omit<FrrPairOptions, 'neighbor'>) =>
  buildSite(version, async (site) => {
    const pair = await addFrrPair(site, { ...options, neighbor: NEIGHBOR })
    const { objectsDir, write } = site
    const controller = site.addController(pair.netns)
    const speaker = site.addSpeaker(pair.netns)
    await write('network.yaml', poolText() + nodeText(NEIGHBOR))
    await write('peer.yaml', peerText(NEIGHBOR))
    await write('advertisement.yaml', advertisementText(COMMUNITY))
    return {
      ...pair,
      site,
      objectsDir,
      controller,
      speaker,
      write,
      remove: (file: string) => write(file),

      /** Also waits for the session with the neighbor. `entry` is a bundle to run instead of the source. */
      async start(entry?: string): Promise<void> {
        await controller.start(entry)
        await speaker.start(entry)
        await pair.hearing.established()
      },

      /** Waits for the address that the controller assigned, and reads it from the Service's status. */
      addressOf: (service: string): Promise<string> =>
        eventually(async () => {
          const path = join(objectsDir, '.status/Service/shop', `${service}.yaml`)
          const address = /ip: (\S+)/.exec(await readFile(path, 'utf8'))?.[1]
          assert.ok(address, `${service} has no address yet`)
          return address
        }),

      /** The frr.conf that FRR would read at its next start. */
      confText: (): Promise<string> => readFile(join(pair.frr.configDir, 'frr.conf'), 'utf8'),

      async statusFiles(): Promise<string[]> {
        const dir = join(objectsDir, '.status')
        const found = await readdir(dir, { recursive: true, withFileTypes: true })
        return found.filter((one) => one.isFile()).map((one) => join(one.parentPath, one.name))
      },
    }
  })

/** Writes one file per Service, which resembles the many small objects of a cluster. */
export async function fillWith(node: WholeNode, prefix: string, count: number): Promise<void> {
  for (let at = 0; at < count; at++) {
    const name = serviceName(prefix, at)
    await node.write(`${name}.yaml`, serviceText(name, NEIGHBOR.node))
  }
}
