// Pure. The standing Services of the drill `layer2` that need an optional field of their pool, and the texts of these pools.
import { NAMES, type NodeName, objectText, SHOP } from '../objects.ts'
import type { RoundService } from './site.ts'

export const POOL_FIELDS = [
  'nodeNetwork',
  'localSharing',
  'acceptExternalIPs',
  'extraClasses',
] as const
export type PoolField = (typeof POOL_FIELDS)[number]

/** Contains every prefix that the provider delegates. The nodes also have a ULA prefix, which never changes. */
export const PROVIDER = '2001:db8::/32'
const OTHER_CLASS = 'example.com/gateway'

/** An address in the provider's prefix with this number. */
export const delegated = (prefix: number, host = ''): string => `2001:db8:${prefix}::${host}`
export const hostOf = (address: string): string => address.split('::')[1]!

export function featurePoolsText(without: readonly PoolField[] = []): string {
  const poolText = (name: string, spec: object) =>
    objectText('IPAddressPool', name, {
      autoAssign: false,
      retainFor: '1h',
      ...spec,
      ...Object.fromEntries(without.map((field) => [field, undefined])),
    })
  const relative = poolText('relative', {
    addresses: ['192.0.2.128/28'],
    nodeNetwork: { hosts: ['::1000-::10ff'], within: [PROVIDER] },
  })
  const fixed = poolText('fixed', {
    addresses: ['192.0.2.144/28', 'fd00:2::200-fd00:2::2ff'],
    localSharing: true,
    acceptExternalIPs: true,
    extraClasses: [OTHER_CLASS],
  })
  return relative + fixed
}

/** No address is the first of its range, so a Service that is allocated again gets another one. */
export function featureServices(prefix: number): RoundService[] {
  const [first, second, third] = NAMES
  const relative = (at: number) => [`192.0.2.13${at}`, delegated(prefix, `100${at}`)]
  const fixed = (at: number) => [`192.0.2.15${at}`, `fd00:2::20${at}`]
  const sharer = (at: number, policy: RoundService['policy'], pod: NodeName): RoundService => ({
    name: `sharer-${at}`,
    addresses: fixed(3),
    policy,
    pod,
    port: 80 + at,
    // The oldest one keeps the address without the field.
    ...(at > 1 && { needs: 'localSharing' }),
  })
  const cluster = { policy: 'Cluster', pod: first } as const
  return [
    {
      name: 'host-part',
      addresses: relative(1),
      needs: 'nodeNetwork',
      policy: 'Local',
      pod: third,
    },
    { name: 'any-host', addresses: relative(2), needs: 'nodeNetwork', ...cluster },
    { name: 'external', addresses: fixed(1), needs: 'acceptExternalIPs', ...cluster },
    { name: 'other-class', addresses: fixed(2), needs: 'extraClasses', ...cluster },
    sharer(1, 'Local', first),
    sharer(2, 'Local', second),
    sharer(3, 'Local', second),
    sharer(4, 'Cluster', third),
  ]
}

export const isSharer = ({ port }: RoundService): boolean => port !== undefined

export function featureServiceText(service: RoundService): string {
  const { name, addresses, policy, needs, port = 80 } = service
  const [four = '', six = ''] = addresses
  const annotations: Record<string, string> = {}
  if (needs === 'nodeNetwork')
    annotations['metallb.io/loadBalancerIPs'] = `${four},::${hostOf(six)}`
  if (isSharer(service)) {
    annotations['metallb.io/loadBalancerIPs'] = addresses.join()
    annotations['metallb.io/allow-shared-ip'] = 'drill'
  }
  const object = {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name, namespace: SHOP, annotations },
    spec: {
      type: 'LoadBalancer',
      loadBalancerClass: needs === 'extraClasses' ? OTHER_CLASS : undefined,
      externalIPs: needs === 'acceptExternalIPs' ? addresses : undefined,
      selector: { app: name },
      externalTrafficPolicy: policy,
      ipFamilyPolicy: 'RequireDualStack',
      allocateLoadBalancerNodePorts: false,
      ports: [{ port, protocol: 'TCP' }],
    },
  }
  return `---\n${JSON.stringify(object)}\n`
}
