// A node as a release left it: FRR runs that release's configuration, and the folder contains its objects and
// statuses. Controller and speaker do not run yet.
import { cp, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { FrrVersion } from '../../support/site/frr-versions.ts'
import { NEIGHBOR, openWholeNode, type WholeNode } from './whole-node.ts'

const FIXTURES = join(import.meta.dirname, '../../promises/fixtures')
const ROUTER_ID = /^ bgp router-id .*\n/m
const NETWORK_LINES = /^ *network .*\n/gm

export interface OldNodeOptions {
  readonly release: '0.1.0' | '0.5.0'
  /** FRR chooses its BGP identifier, as it always did with 0.1.0. */
  readonly lacksRouterId?: true
}

export interface OldNode extends AsyncDisposable {
  readonly node: WholeNode
  /**
   * Gives FRR and frr.conf the routes, and waits until the neighbor has them. FRR 10.7 stores the BGP identifier in
   * each route. If it started with the routes and without an identifier, chance would decide whether they have one.
   */
  addRoutes(): Promise<void>
}

/** Resolves when the session is established, so FRR has an identifier. */
export async function openOldNode(
  version: FrrVersion,
  { release, lacksRouterId }: OldNodeOptions,
): Promise<OldNode> {
  await using stack = new AsyncDisposableStack()
  const stored = join(FIXTURES, `stored-by-${release}`)
  const written = await readFile(join(stored, 'frr.conf'), 'utf8')
  const whole = lacksRouterId ? written.replace(ROUTER_ID, '') : written
  const config = whole.replace(NETWORK_LINES, '')
  const node = stack.use(await openWholeNode(version, { config }))
  for (const file of ['network', 'peer', 'advertisement']) await node.remove(`${file}.yaml`)
  await cp(join(stored, 'objects'), node.objectsDir, { recursive: true })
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
