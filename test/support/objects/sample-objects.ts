// One object of each kind that users write, and the means to change it in one place at a time.
import { parse } from 'yaml'
import type { RawObject } from '../../../src/api/kinds.ts'
import { EXAMPLES } from '../../../tools/generate/examples.ts'

const CONFIGURATION = (
  [
    'IPAddressPool',
    'BGPPeer',
    'BGPAdvertisement',
    'L2Advertisement',
    'BFDProfile',
    'Community',
  ] as const
).map((kind) => EXAMPLES[kind])

export const SAMPLE_OBJECTS = [
  ...CONFIGURATION,
  `{apiVersion: v1, kind: Service, metadata: {name: web, labels: {a: b}, annotations: {a: b}}, spec: {type: LoadBalancer,
    externalTrafficPolicy: Local, loadBalancerIP: 192.0.2.1, loadBalancerClass: a/b, ipFamilyPolicy: SingleStack,
    ipFamilies: [IPv4], selector: {app: web}, ports: [{name: http, port: 80, protocol: TCP}]}}`,
  `{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, metadata: {name: web-1, labels: {kubernetes.io/service-name: web}},
    addressType: IPv4, endpoints: [{addresses: [10.0.0.1], nodeName: n1, conditions: {ready: true, serving: true,
    terminating: false}}]}`,
  '{apiVersion: v1, kind: Node, metadata: {name: n1, labels: {a: b}}}',
  '{apiVersion: v1, kind: Namespace, metadata: {name: shop, labels: {a: b}}}',
  `{apiVersion: v1, kind: Secret, metadata: {name: s}, type: kubernetes.io/basic-auth, data: {password: YWJj},
    stringData: {username: a}}`,
  '{apiVersion: v1, kind: ConfigMap, metadata: {name: c}, data: {a: b}}',
].map((text) => parse(text) as RawObject)

export type Path = readonly (string | number)[]
export type Fields = Record<string | number, unknown>

/** The path of every value in an object. */
export function placesIn(value: unknown, path: Path = []): Path[] {
  if (typeof value !== 'object' || value === null) return [path]
  const inside = Object.entries(value).flatMap(([key, one]) =>
    placesIn(one, [...path, Array.isArray(value) ? Number(key) : key]),
  )
  return path.length === 0 ? inside : [path, ...inside]
}

export function withValue(object: unknown, [step, ...rest]: Path, value: unknown): unknown {
  if (step === undefined) return value
  const copy = Array.isArray(object) ? [...object] : { ...(object as object) }
  const fields = copy as Fields
  fields[step] = withValue(fields[step], rest, value)
  return copy
}
