// A folder reads what a user writes as the API server does. Each object is changed in one place, in the ways of people and
// charts: no value, an empty text, other letters, a number as text. What the API server accepts then means the same in a
// folder. What it rejects may be accepted in a folder, where Ferrule checks only the fields that it reads.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { inspect } from 'node:util'
import type { Service } from '../../../src/api/core.ts'
import { CLUSTER_SCOPED, type RawObject } from '../../../src/api/kinds.ts'
import { parseObject } from '../../../src/config/parse.ts'
import { readYamlFile } from '../../../src/folder/yaml-file.ts'
import { indexPools } from '../../../src/ipam/pool-index.ts'
import { addressRequestOf } from '../../../src/ipam/request.ts'
import { ApiError } from '../../../src/kube/client/api-error.ts'
import { pathOf, RESOURCES, type ServedKind } from '../../../src/kube/client/resources.ts'
import { NAMESPACE } from '../../support/objects/build.ts'
import {
  type Fields,
  type Path,
  placesIn,
  SAMPLE_OBJECTS,
  withValue,
} from '../../support/objects/sample-objects.ts'
import type { SharedServer } from '../support/shared-server.ts'

const MAPS = new Set<unknown>([
  'labels',
  'annotations',
  'selector',
  'matchLabels',
  'data',
  'stringData',
])
/** The type and the name of an object stay. */
const isChanged = ([first, second]: Path): boolean =>
  first !== 'apiVersion' &&
  first !== 'kind' &&
  !(first === 'metadata' && [undefined, 'name', 'namespace'].includes(second as string))

function changesOf(value: unknown): unknown[] {
  if (typeof value === 'string') return [null, '', value.toLowerCase(), value.toUpperCase(), 5]
  if (typeof value === 'number') return [null, 0, String(value)]
  if (typeof value === 'boolean') return [null, !value, String(value)]
  return [null, Array.isArray(value) ? [] : {}, 'text']
}

const REJECTED = 'refused'

/** What Ferrule reads, without what the API server and the kubelet add to every new object. */
function meaningOf(raw: RawObject): string {
  const parsed = parseObject(raw, NAMESPACE)
  if (!('object' in parsed)) return REJECTED
  // Files often leave out the ports of an EndpointSlice, so only an empty list there leads to a warning.
  const {
    metadata,
    spec,
    ports: _ports,
    ...rest
  } = parsed.object as unknown as Record<string, object>
  const { name, namespace, annotations, labels } = metadata as RawObject['metadata'] & {
    annotations?: object
    labels: object
  }
  const { 'kubernetes.io/hostname': _host, ...others } = labels as Record<string, string>
  const {
    clusterIP: _ip,
    clusterIPs: _ips,
    healthCheckNodePort: _port,
    taints: _taints,
    ...fields
  } = (spec ?? {}) as Record<string, unknown>
  const given =
    parsed.object.kind === 'Service' ? { ipFamilyPolicy: 'SingleStack', ...fields } : fields
  for (const port of (fields.ports ?? []) as Fields[]) {
    delete port.nodePort
    port.targetPort ??= undefined
    port.name ||= undefined
  }
  if (parsed.object.kind === 'Node') delete (rest.status as Fields).nodeInfo
  const shown = { ...rest, name, namespace, annotations, labels: others, spec: given }
  return inspect(shown, { depth: 20, sorted: true })
}

function meaningInFolder(object: unknown): string {
  const { entries, problems } = readYamlFile(JSON.stringify(object), NAMESPACE)
  const [entry] = entries.values()
  return problems.length > 0 || !entry ? REJECTED : meaningOf(entry.raw)
}

export function folderObjectsSuite(shared: () => SharedServer): void {
  async function meaningInCluster(object: RawObject): Promise<string> {
    const { kind, metadata } = object
    const namespace = CLUSTER_SCOPED.has(kind) ? undefined : (metadata.namespace ?? 'default')
    const path = pathOf(RESOURCES[kind as ServedKind], { namespace })
    const query = { dryRun: 'All', fieldValidation: 'Strict' }
    try {
      const stored = await shared().admin.request<RawObject>({
        method: 'POST',
        path,
        query,
        body: object,
      })
      return meaningOf(stored)
    } catch (error) {
      if (error instanceof ApiError) return REJECTED
      throw error
    }
  }

  test('the families of a Service that asks for two, and names one', async () => {
    const familiesOf = (raw: RawObject) => {
      const { object } = parseObject(raw, NAMESPACE) as { object: Service }
      const { families, primary, clusterIPs } = addressRequestOf(object, indexPools([]), '')
      return { families, primary, clusterIPs }
    }
    for (const ipFamilyPolicy of ['SingleStack', 'PreferDualStack', 'RequireDualStack']) {
      for (const [family, clusterIP] of [
        ['IPv4', '10.96.0.9'],
        ['IPv6', 'fd00:10:96::9'],
      ]) {
        const ipFamilies = [family]
        const both = { clusterIP, clusterIPs: [clusterIP] }
        for (const named of [{ ipFamilies }, { clusterIP }, { clusterIP, ipFamilies }, both]) {
          const spec = { type: 'LoadBalancer', ports: [{ port: 80 }], ipFamilyPolicy, ...named }
          const body = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'web' }, spec }
          const path = pathOf(RESOURCES.Service, { namespace: 'default' })
          const stored = await shared().admin.request<RawObject>({ method: 'POST', path, body })
          await shared().admin.request({ method: 'DELETE', path: `${path}/web` })
          const [read] = readYamlFile(JSON.stringify(body), NAMESPACE).entries.values()
          assert.deepEqual(familiesOf(read!.raw), familiesOf(stored), JSON.stringify(spec))
        }
      }
    }
  })

  for (const object of SAMPLE_OBJECTS) {
    test(object.kind, async () => {
      const differences: string[] = []
      let accepted = 0
      for (const path of placesIn(object).filter(isChanged)) {
        const written = path.reduce<unknown>((at, step) => (at as Fields)[step], object)
        for (const value of [written, ...changesOf(written)]) {
          // kubectl rejects such a label or annotation before it asks the API server.
          if (value === null && MAPS.has(path.at(-2))) continue
          const changed = withValue(object, path, value) as RawObject
          const stored = await meaningInCluster(changed)
          if (stored === REJECTED) continue
          accepted++
          const read = meaningInFolder(changed)
          const what = `${path.join('.')}: ${JSON.stringify(value)}`
          if (read !== stored) differences.push(`${what}\nfolder: ${read}\ncluster: ${stored}`)
        }
      }
      assert.deepEqual(differences, [])
      assert.ok(accepted > 0)
    })
  }
}
