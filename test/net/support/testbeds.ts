// The networks of one FRR version. Each is built when the first case needs it and kept for the others, so
// that a session stays up as long as its parameters stay the same, as on a real node.
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Net, openNet, uniquePrefix } from '../../../tools/lab/netns.ts'
import type { FrrVersion } from '../../support/site/frr-versions.ts'
import type { NetworkName } from './expectation.ts'
import { buildNetwork, type Network } from './network.ts'
import { Node } from './node.ts'

export interface Testbed {
  readonly network: Network
  readonly node: Node
  /** Directory for the files of the routers. */
  readonly dir: string
}

export class Testbeds implements AsyncDisposable {
  readonly #version: FrrVersion
  readonly #net: Net
  readonly #dir: string
  readonly #testbeds = new Map<NetworkName, Promise<Testbed>>()

  static async open(version: FrrVersion): Promise<Testbeds> {
    const dir = await mkdtemp(join(tmpdir(), 'ferrule-net-'))
    return new Testbeds(version, await openNet(uniquePrefix('net')), dir)
  }

  private constructor(version: FrrVersion, net: Net, dir: string) {
    this.#version = version
    this.#net = net
    this.#dir = dir
  }

  /** A network that could not be built is not tried again: the next case fails for the same reason. */
  on(name: NetworkName): Promise<Testbed> {
    const testbed = this.#testbeds.get(name) ?? this.#build(name)
    this.#testbeds.set(name, testbed)
    return testbed
  }

  async #build(name: NetworkName): Promise<Testbed> {
    const network = await buildNetwork(this.#net, name)
    const dir = join(this.#dir, name)
    const { root } = this.#version
    const node = await Node.open({ netns: network.node, dir: join(dir, 'node'), root })
    return { network, node, dir }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const testbed of await Promise.allSettled(this.#testbeds.values())) {
      if (testbed.status === 'fulfilled') await testbed.value.node[Symbol.asyncDispose]()
    }
    await this.#net.remove()
    await rm(this.#dir, { recursive: true, force: true })
  }
}
