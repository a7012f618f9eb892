// A node as version 0.1.0 left it: FRR runs that version's configuration, and the folder contains its objects and
// statuses. Controller and speaker do not run yet.
import { cp, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { FrrVersion } from '../../support/site/frr-versions.ts'
import { NEIGHBOR, openWholeNode, type WholeNode } from './whole-node.ts'

/** Six Services in two route classes. Never regenerate these files, because users have such files too. */
const STORED = join(import.meta.dirname, '../fixtures/stored-by-0.1.0')
const NETWORK_LINES = /^ *network .*\n/gm

export interface OldNode extends AsyncDisposable {
  readonly node: WholeNode
  /**
   * Gives FRR and frr.conf the routes, and waits until the neighbor has them. FRR 10.7 stores the BGP identifier in
   * each route, and this version left the identifier to zebra. If FRR started with the routes, chance would decide
   * whether they have it.
   */
  addRoutes(): Promise<void>
}

/** Resolves when the session is established, so FRR has an identifier. */
export async function openOldNode(version: FrrVersion): Promise<OldNode> {
  await using stack = new AsyncDisposableStack()
  const whole = await readFile(join(STORED, 'frr.conf'), 'utf8')
  const config = whole.replace(NETWORK_LINES, '')
  const node = stack.use(await openWholeNode(version, { config }))
  await cp(join(STORED, 'objects'), node.objectsDir, { recursive: true })
  await node.hearing.established()
  const addRoutes = async (): Promise<void> => {
    const networks = [...whole.matchAll(NETWORK_LINES)].map(([line]) => line.trim())
    const family = [`router bgp ${NEIGHBOR.nodeAsn}`, 'address-family ipv4 unicast']
    await node.frr.vtysh('configure terminal', ...family, ...networks)
    await writeFile(join(node.frr.configDir, 'frr.conf'), whole)
    await node.hearing.counts(networks.length)
  }
  const open = stack.move()
  return { node, addRoutes, [Symbol.asyncDispose]: () => open.disposeAsync() }
}
