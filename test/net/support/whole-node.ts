// A complete node made of processes: FRR in a namespace, a controller and a speaker that read a folder of
// objects, and a BGP receiver as the neighbor, which records every update with its time.

import assert from 'node:assert/strict'
import { mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { LabFrr } from '../../../tools/lab/frr.ts'
import type { Netns } from '../../../tools/lab/netns.ts'
import { eventually } from '../../support/harness/eventually.ts'
import type { Hearing } from '../../support/lab/hearing.ts'
import {
  advertisementText,
  type Neighbor,
  nodeText,
  peerText,
  poolText,
  serviceName,
  serviceText,
} from '../../support/objects/many-services.ts'
import { Component } from '../../support/site/component-process.ts'
import { type FrrPair, type FrrPairOptions, openFrrPair } from './frr-node.ts'

export const NEIGHBOR: Neighbor = {
  node: 'n1',
  nodeAddress: '192.0.2.11',
  nodeAsn: 64513,
  address: '192.0.2.1',
  asn: 64512,
}
export const COMMUNITY = '64513:100'

export type WholeNodeOptions = Omit<FrrPairOptions, 'neighbor'>

export class WholeNode implements AsyncDisposable {
  readonly netns: Netns
  readonly frr: LabFrr
  readonly hearing: Hearing
  readonly objectsDir: string
  readonly controller: Component
  readonly speaker: Component
  readonly #pair: FrrPair

  /** Starts everything except controller and speaker, so that a test can fill the folder first. */
  static async open(options: WholeNodeOptions): Promise<WholeNode> {
    const pair = await openFrrPair({ ...options, neighbor: NEIGHBOR })
    const objectsDir = join(options.dir, `${options.name}-objects`)
    await mkdir(objectsDir, { recursive: true })
    const node = new WholeNode(pair, objectsDir, join(options.dir, options.name))
    await node.write('network.yaml', poolText() + nodeText(NEIGHBOR))
    await node.write('peer.yaml', peerText(NEIGHBOR))
    await node.write('advertisement.yaml', advertisementText(COMMUNITY))
    return node
  }

  private constructor(pair: FrrPair, objectsDir: string, dir: string) {
    const { frr, hearing, netns } = pair
    this.#pair = pair
    this.netns = netns
    this.frr = frr
    this.hearing = hearing
    this.objectsDir = objectsDir
    const shared = { netns, dir }
    this.controller = new Component({
      ...shared,
      name: 'controller',
      args: ['controller', '--objects', objectsDir, '--port', '0'],
    })
    const paths = ['--frr-run-dir', frr.runDir, '--frr-config-dir', frr.configDir]
    this.speaker = new Component({
      ...shared,
      name: 'speaker',
      args: ['speaker', '--objects', objectsDir, '--node-name', NEIGHBOR.node, ...paths],
    })
  }

  /**
   * Starts controller and speaker, and waits for the session with the neighbor. `entry` is a bundle to run instead of
   * the source.
   */
  async start(entry?: string): Promise<void> {
    await this.controller.start(entry)
    await this.speaker.start(entry)
    await this.hearing.established()
  }

  /** Writes the file atomically, as `kubectl apply` does with an object. */
  async write(file: string, text: string): Promise<void> {
    const draft = join(this.objectsDir, `.${file}`)
    await writeFile(draft, text)
    await rename(draft, join(this.objectsDir, file))
  }

  async remove(file: string): Promise<void> {
    await rm(join(this.objectsDir, file))
  }

  /** Waits for the address that the controller assigned, and reads it from the Service's status. */
  async addressOf(service: string): Promise<string> {
    const path = join(this.objectsDir, '.status/Service/shop', `${service}.yaml`)
    return await eventually(async () => {
      const address = /ip: (\S+)/.exec(await readFile(path, 'utf8'))?.[1]
      assert.ok(address, `${service} has no address yet`)
      return address
    })
  }

  /** The frr.conf that FRR would read at its next start. */
  confText(): Promise<string> {
    return readFile(join(this.frr.configDir, 'frr.conf'), 'utf8')
  }

  async statusFiles(): Promise<string[]> {
    const dir = join(this.objectsDir, '.status')
    const found = await readdir(dir, { recursive: true, withFileTypes: true })
    return found.filter((one) => one.isFile()).map((one) => join(one.parentPath, one.name))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.speaker.end()
    await this.controller.end()
    await this.#pair[Symbol.asyncDispose]()
  }
}

/** Writes one file per Service, which resembles the many small objects of a cluster. */
export async function fillWith(node: WholeNode, prefix: string, count: number): Promise<void> {
  for (let at = 0; at < count; at++) {
    const name = serviceName(prefix, at)
    await node.write(`${name}.yaml`, serviceText(name, NEIGHBOR.node))
  }
}
