// The objects of the tests with several controllers, and the addresses that the controllers have given.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { ROOT } from '../../support/repository/source.ts'
import { APPLY, type ApiServer } from './api-server.ts'
import type { SharedServer } from './shared-server.ts'

/** A stand-by that has just started takes over 15 s after the last renewal of the Lease. */
export const TAKEOVER_MS = 60_000

export const POOL = `
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: { name: pool, namespace: metallb-system }
spec: { addresses: [192.0.2.0/24, 198.51.100.0/22] }
`
export const servicesFrom = (first: number, count: number): string =>
  Array.from({ length: count }, (_, at) => serviceText(`web-${first + at}`)).join('---\n')

const serviceText = (name: string) => `
apiVersion: v1
kind: Service
metadata: { name: ${name}, namespace: default }
spec: { type: LoadBalancer, ports: [{ port: 80 }] }
`

/** Installs the CRDs, the namespace and the objects of the webhook, also over earlier ones. */
export async function installForControllers(server: ApiServer): Promise<void> {
  await server.installCrds()
  const files = ['namespace', 'webhook/certificate', 'webhook/service', 'webhook/validation']
  await server.kubectl(
    ...APPLY,
    '--force-conflicts',
    ...files.flatMap((file) => ['-f', join(ROOT, `manifests/${file}.yaml`)]),
  )
}

interface StoredService {
  readonly metadata: { readonly name: string }
  readonly status: { readonly loadBalancer: { readonly ingress?: readonly { ip: string }[] } }
}

/** Name of the Service → its address, at present. */
export async function addressByService({ admin }: SharedServer): Promise<Map<string, string>> {
  const path = '/api/v1/namespaces/default/services'
  const { items } = await admin.request<{ items: StoredService[] }>({ path })
  return new Map(
    items.flatMap(({ metadata, status }) => {
      const [first] = status.loadBalancer.ingress ?? []
      return first ? [[metadata.name, first.ip] as const] : []
    }),
  )
}

export const addressesIn = async (shared: SharedServer): Promise<string[]> => [
  ...(await addressByService(shared)).values(),
]

/** Checks that Services kept the addresses that they had, and that no two Services have the same one. */
export async function assertKept(
  shared: SharedServer,
  before: ReadonlyMap<string, string>,
): Promise<void> {
  const now = await addressByService(shared)
  for (const [name, address] of before) assert.equal(now.get(name), address, name)
  assert.equal(new Set(now.values()).size, now.size, 'no two Services have the same address')
}
