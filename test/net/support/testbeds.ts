// The networks of one FRR version. Each is built when the first case needs it and kept for the others, so
// that a session stays up as long as its parameters stay the same, as on a real node.

import type { FrrVersion } from '../../support/site/frr-versions.ts'
import { openSite, type Site } from '../../support/site/site.ts'
import type { NetworkName } from './expectation.ts'
import { buildNetwork, type Network } from './network.ts'
import { addPlannedNode, type Node } from './node.ts'

export interface Testbed {
  readonly network: Network
  readonly node: Node
  /** Directory for the files of the routers. */
  readonly dir: string
}

export class Testbeds implements AsyncDisposable {
  readonly #site: Site
  readonly #testbeds = new Map<NetworkName, Promise<Testbed>>()

  static async open(version: FrrVersion): Promise<Testbeds> {
    return new Testbeds(await openSite(version))
  }

  private constructor(site: Site) {
    this.#site = site
  }

  /** A network that could not be built is not tried again: the next case fails for the same reason. */
  on(name: NetworkName): Promise<Testbed> {
    const testbed = this.#testbeds.get(name) ?? this.#build(name)
    this.#testbeds.set(name, testbed)
    return testbed
  }

  async #build(name: NetworkName): Promise<Testbed> {
    const network = await buildNetwork(this.#site.net, name)
    const node = await addPlannedNode(this.#site, network.node)
    return { network, node, dir: this.#site.makeDir(name) }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.allSettled(this.#testbeds.values())
    await this.#site.disposeAsync()
  }
}
