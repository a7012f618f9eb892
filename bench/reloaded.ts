// A second FRR with the same configuration, which gets every change by frr-reload.py. MetalLB configures FRR in
// this way, but first waits three seconds, which this file leaves out.

import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { execa } from 'execa'
import { addFrrPair, type FrrPair } from '../test/net/support/frr-node.ts'
import { NEIGHBOR } from '../test/net/support/whole-node.ts'
import type { Site } from '../test/support/site/site.ts'
import { wallNow } from './measure.ts'

export const FRR_RELOAD = '/usr/lib/frr/frr-reload.py'

export class Reloaded {
  readonly hearing: FrrPair['hearing']
  readonly #pair: FrrPair
  #text = ''

  static async open(site: Site): Promise<Reloaded> {
    return new Reloaded(await addFrrPair(site, { neighbor: NEIGHBOR }))
  }

  private constructor(pair: FrrPair) {
    this.#pair = pair
    this.hearing = pair.hearing
  }

  /** Makes FRR run this text. Returns the time at which frr-reload.py started. */
  async reload(text: string): Promise<number> {
    const { frr } = this.#pair
    // MetalLB leaves FRR's default of five seconds. Without a delay no edit of a policy reaches a neighbor.
    this.#text = text.replace('bgp route-map delay-timer 0\n', '')
    await writeFile(join(frr.configDir, 'new.conf'), this.#text)
    const at = wallNow()
    const [file = '', ...args] = frr.command([
      ...['python3', FRR_RELOAD, '--reload', '/etc/frr/new.conf'],
      ...['--bindir', '/usr/bin', '--confdir', '/etc/frr'],
      ...['--rundir', '/var/run/frr', '--vty_socket', '/var/run/frr'],
      ...['--log-level', 'warning'],
    ])
    await execa(file, args)
    return at
  }

  /** Edits the policy in place. To replace it as Ferrule does takes frr-reload.py 35 s for 1,000 Services. */
  async replaceCommunity(before: string, after: string): Promise<number> {
    return await this.reload(this.#text.replaceAll(before, after))
  }
}
