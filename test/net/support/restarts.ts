// Kills bgpd again and again while Services and advertisements change. FRR then loads an old frr.conf at the same time as the
// speaker sends the new configuration. Each time the neighbor must end up with exactly the routes that the objects ask for,
// each with the community of its own advertisement.

import assert from 'node:assert/strict'
import { driftOf } from '../../../src/frr/apply/drift.ts'
import { ownedBy, parseTree } from '../../../src/frr/syntax/tree.ts'
import { eventually } from '../../support/harness/eventually.ts'
import { poolText, serviceName, serviceText } from '../../support/objects/many-services.ts'
import type { FrrVersion } from '../../support/site/frr-versions.ts'
import { NEIGHBOR, openWholeNode, type WholeNode } from './whole-node.ts'

const CLASSES = 4
const SERVICES = 75

/** One pool with its advertisement and Services. The objects of a class share a file. */
interface RouteClass {
  readonly community: string
  /** Last octets of the addresses. */
  readonly services: readonly number[]
}

const addressOf = (at: number, octet: number): string => `198.18.${at}.${octet}`

function objectsOf({ community, services }: RouteClass, at: number): string {
  const advertisement = `---
apiVersion: metallb.io/v1beta1
kind: BGPAdvertisement
metadata:
  name: class-${at}
spec:
  ipAddressPools: [class-${at}]
  communities: ["${community}"]
`
  const each = services.map((octet) =>
    serviceText(serviceName(`class-${at}`, octet), NEIGHBOR.node).replace(
      '  namespace: shop\nspec:',
      `  namespace: shop\n  annotations:\n    metallb.io/loadBalancerIPs: ${addressOf(at, octet)}\nspec:`,
    ),
  )
  return [poolText(`class-${at}`, `198.18.${at}.0/24`), advertisement, ...each].join('')
}

/** Prefix → communities, as the neighbor must hear them. */
const routesOf = (classes: readonly RouteClass[]): string[] =>
  classes
    .flatMap(({ community, services }, at) =>
      services.map((octet) => `${addressOf(at, octet)}/32 ${community}`),
    )
    .sort()

const heardBy = (node: WholeNode): string[] =>
  [...node.hearing.table]
    .map(([prefix, { route }]) => `${prefix} ${route.communities.join(' ')}`)
    .sort()

/** Other Services, and in every second round another community, for one of the classes. */
function changed(classes: readonly RouteClass[], round: number): readonly RouteClass[] {
  const at = round % CLASSES
  return classes.map((one, index) => {
    if (index !== at) return one
    const [first = 0, second = 0, ...rest] = one.services
    const fresh = [(first + 100) % 250, (second + 100) % 250]
    const community = round % 2 === 0 ? `64513:${1000 + round}` : one.community
    return { community, services: [...rest, ...fresh] }
  })
}

/** Returns how long the routes took to be right after each restart, in milliseconds. */
export async function restartUnderChange(version: FrrVersion, restarts: number): Promise<number[]> {
  await using node = await openWholeNode(version)
  let classes: readonly RouteClass[] = Array.from({ length: CLASSES }, (_, at) => ({
    community: `64513:${at + 1}`,
    services: Array.from({ length: SERVICES }, (__, octet) => octet),
  }))
  const write = async (now: readonly RouteClass[]): Promise<void> => {
    for (const [at, one] of now.entries()) {
      if (one !== classes[at]) await node.write(`class-${at}.yaml`, objectsOf(one, at))
    }
    classes = now
  }
  const isRight = async (): Promise<void> => {
    assert.deepEqual(heardBy(node), routesOf(classes))
    const running = ownedBy('bgpd', parseTree(await node.frr.vtysh('show running-config')))
    assert.deepEqual(driftOf(await node.confText(), new Map([['bgpd', running]])), [])
  }
  await node.remove('network.yaml')
  await node.remove('advertisement.yaml')
  const first = classes
  classes = []
  await write(first)
  await node.start()
  await eventually(isRight)

  const times: number[] = []
  for (let round = 0; round < restarts; round++) {
    await node.frr.kill('bgpd', 'SIGKILL')
    await node.hearing.closed()
    await write(changed(classes, round))
    const start = node.frr.start('bgpd')
    await write(changed(classes, round + 1))
    await start
    const loaded = performance.now()
    await eventually(isRight)
    times.push(performance.now() - loaded)
  }
  return times
}
