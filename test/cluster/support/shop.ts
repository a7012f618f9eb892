// A user's view of Services in namespace `shop`: the output of kubectl, the events, and the nodes that announce a
// Service according to their status objects.
import assert from 'node:assert/strict'
import { until } from '../../../tools/lab/until.ts'
import { eventually } from '../../support/harness/eventually.ts'
import type { ControlPlane } from './control-plane.ts'
import { endpointsText, type NodeName, SHOP } from './objects.ts'

export interface ServiceFields {
  readonly annotations?: Readonly<Record<string, string>>
  readonly labels?: Readonly<Record<string, string>>
  /** Fields besides type and selector. */
  readonly spec?: object
}

/** A Service, by default on port 80, and its endpoint on node n2. */
export function shopText(name: string, { annotations, labels, spec }: ServiceFields = {}): string {
  const object = {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name, namespace: SHOP, annotations, labels },
    spec: {
      type: 'LoadBalancer',
      selector: { app: name },
      ports: [{ port: 80, protocol: 'TCP' }],
      ...spec,
    },
  }
  return `---\n${JSON.stringify(object)}\n${endpointsText(name, 'n2')}`
}

interface ShownEvent {
  readonly type: string
  readonly reason: string
  readonly message: string
  readonly count: number
  readonly source: { readonly component: string; readonly host?: string }
}

export class Shop {
  readonly #cluster: ControlPlane

  constructor(cluster: ControlPlane) {
    this.#cluster = cluster
  }

  /** Runs kubectl with arguments that are separated by blanks. */
  kubectl(words: string): Promise<string> {
    return this.#cluster.server.kubectl(...words.split(' '), '-n', SHOP)
  }

  async apply(name: string, fields?: ServiceFields): Promise<void> {
    await this.#cluster.apply(shopText(name, fields))
  }

  /** The column EXTERNAL-IP of `kubectl get service`. */
  async external(name: string): Promise<string | undefined> {
    const shown = await this.kubectl(`get service ${name} --no-headers`)
    return shown.split(/\s+/)[3]
  }

  /** Waits until the column EXTERNAL-IP has this value. */
  async shows(name: string, external: string): Promise<void> {
    let shown: string | undefined
    const isShown = async () => {
      shown = await this.external(name)
      return shown === external
    }
    await until(`${name} has ${external}`, isShown).catch((cause) => {
      throw new Error(`${name} has ${shown}, not ${external}`, { cause })
    })
  }

  /** The events of a Service, each as `type reason component message`, sorted. */
  async events(name: string): Promise<string[]> {
    const service = await this.#cluster.find('Service', name)
    assert(service, `there is no Service ${name}`)
    const { items } = await this.#cluster.client.request<{ items: ShownEvent[] }>({
      path: `/api/v1/namespaces/${SHOP}/events`,
      query: { fieldSelector: `involvedObject.uid=${service.metadata.uid}` },
    })
    return items.map(printEvent).sort()
  }

  /** Waits until the events of the Service satisfy the check. */
  async untilEvents(name: string, check: (events: readonly string[]) => void): Promise<void> {
    await eventually(async () => check(await this.events(name)))
  }

  /** Node → its peers that have the Service, from all ServiceBGPStatus objects of the Service. */
  async statuses(name: string): Promise<Record<string, string[]>> {
    const all = await this.#cluster.list('ServiceBGPStatus')
    const labelled = all.filter(({ metadata: { labels } }) => {
      return (
        labels?.['metallb.io/service-name'] === name &&
        labels['metallb.io/service-namespace'] === SHOP
      )
    })
    const entries = labelled.map(({ metadata: { labels }, status }) => [
      labels?.['metallb.io/node'],
      status?.serviceName === name ? status.receivedBy : [],
    ])
    return Object.fromEntries(entries.sort())
  }
}

const printEvent = ({ type, reason, message, count, source }: ShownEvent): string =>
  `${type} ${reason} ${source.component} ${message}${count > 1 ? ` (x${count})` : ''}`

export const assigned = (node: NodeName, protocol = 'bgp'): string =>
  `Normal nodeAssigned metallb-speaker announcing from node "${node}" with protocol "${protocol}"`
