// Pure. Names the places in the objects of manifests/ where settings land, and the edits made there. Two
// readers carry out the same edits: `objects.ts` on objects, `chart-template.ts` as a Helm template.

export type Json = string | number | boolean | null | Json[] | { [key: string]: Json }
export type JsonMap = { [key: string]: Json }

/**
 * A key of a map, or items of a list: the item with this `name` (or alert, key, kind, port), a text that
 * begins so, or every item for `*`.
 */
export type PathStep = string | { readonly item: string }

export interface Spot {
  /** `Kind/name`, or `Kind/*` for all objects of the kind. */
  readonly object: string
  readonly path: readonly PathStep[]
}

export type ObjectEdit =
  /** Replaces the value at the spot with the setting, or with what `as` makes of it. */
  | { readonly do: 'set'; readonly at: Spot; readonly as?: (value: string) => Json }
  /** Adds keys to a map. Where a key exists already, `baseWins` says which value stays. */
  | { readonly do: 'merge'; readonly at: Spot; readonly baseWins: boolean }
  /** Adds the items of the setting to the end of a list. */
  | { readonly do: 'append'; readonly at: Spot }
  /** Makes one item of the setting and adds it to the end of a list. Settings that share this edit add the item once. */
  | { readonly do: 'insert'; readonly at: Spot; readonly as: (value: string) => Json }
  /** Removes the value at the spot when the setting is empty, or when it equals `unless`. */
  | { readonly do: 'keep'; readonly at: Spot; readonly unless?: string | true }
  /** Sets image and pull policy of a container, or the image as the value of an environment variable. */
  | { readonly do: 'image'; readonly at: Spot }

export const spot = (object: string, ...path: PathStep[]): Spot => ({ object, path })
export const itemNamed = (name: string): PathStep => ({ item: name })
export const within = ({ object, path }: Spot, ...more: PathStep[]): Spot => ({
  object,
  path: [...path, ...more],
})

export const setAt = (at: Spot, as?: (value: string) => Json): ObjectEdit => ({
  do: 'set',
  at,
  ...(as && { as }),
})
export const mergeAt = (at: Spot, baseWins = false): ObjectEdit => ({ do: 'merge', at, baseWins })
export const appendAt = (at: Spot): ObjectEdit => ({ do: 'append', at })
export const insertAt = (at: Spot, as: (value: string) => Json): ObjectEdit => ({
  do: 'insert',
  at,
  as,
})
export const keepAt = (at: Spot, unless?: string | true): ObjectEdit => ({
  do: 'keep',
  at,
  ...(unless !== undefined && { unless }),
})
/** Removes the value at the spot when the setting is true. */
export const dropAt = (at: Spot): ObjectEdit => keepAt(at, true)
export const imageAt = (at: Spot): ObjectEdit => ({ do: 'image', at })

/** Whether a step to the item `name` of a list means this value. A leading `*` stands for any beginning. */
export function isItemNamed(value: unknown, name: string): boolean {
  if (name === '*') return true
  if (typeof value === 'string') return value.startsWith(name)
  if (typeof value !== 'object' || value === null) return false
  const { name: named, alert, key, kind, port } = value as Record<string, unknown>
  if (name.startsWith('*')) return String(named).endsWith(name.slice(1))
  return [named, alert, key, kind, String(port)].includes(name)
}

/** The values that `if` and `with` of Helm's templates take for false; both readers must agree on them. */
export function isEmptyValue(value: unknown): boolean {
  if (value === undefined || value === null) return true
  if (Array.isArray(value)) return value.length === 0
  if (typeof value === 'object') return Object.keys(value).length === 0
  return value === '' || value === 0 || value === false
}

export const printSpot = ({ object, path }: Spot): string =>
  [object, ...path.map((step) => (typeof step === 'string' ? step : `[${step.item}]`))].join(' ')

export type ComponentName = 'controller' | 'speaker'

export const WORKLOAD: Readonly<Record<ComponentName, Spot>> = {
  controller: spot('Deployment/controller'),
  speaker: spot('DaemonSet/speaker'),
}
export const POD_TEMPLATE: Readonly<Record<ComponentName, Spot>> = {
  controller: within(WORKLOAD.controller, 'spec', 'template'),
  speaker: within(WORKLOAD.speaker, 'spec', 'template'),
}
export const POD_SPEC: Readonly<Record<ComponentName, Spot>> = {
  controller: within(POD_TEMPLATE.controller, 'spec'),
  speaker: within(POD_TEMPLATE.speaker, 'spec'),
}
/** The container that runs Ferrule. */
export const CONTAINER: Readonly<Record<ComponentName, Spot>> = {
  controller: within(POD_SPEC.controller, 'containers', itemNamed('controller')),
  speaker: within(POD_SPEC.speaker, 'containers', itemNamed('speaker')),
}
export const FRR_CONTAINER = within(POD_SPEC.speaker, 'containers', itemNamed('frr'))
export const CP_FRR_FILES = within(POD_SPEC.speaker, 'initContainers', itemNamed('cp-frr-files'))
export const CRDS = spot('CustomResourceDefinition/*')
export const WEBHOOKS = spot('ValidatingWebhookConfiguration/metallb-webhook-configuration')

/** Every object that only the speaker needs, without its permissions. */
export const SPEAKER_OBJECTS: readonly Spot[] = [
  spot('ServiceAccount/speaker'),
  spot('ConfigMap/metallb-excludel2'),
  spot('ConfigMap/frr-startup'),
  WORKLOAD.speaker,
  spot('Service/speaker-monitor-service'),
]

/** In the namespace of FRRConfigurations. */
export const OUTER_PERMISSIONS: Readonly<Record<ComponentName, readonly Spot[]>> = {
  controller: [spot('Role/ferrule-controller'), spot('RoleBinding/ferrule-controller')],
  speaker: [spot('Role/ferrule-speaker'), spot('RoleBinding/ferrule-speaker')],
}

const permissionsOf = (component: ComponentName): readonly Spot[] => [
  spot(`ClusterRole/metallb-system:${component}`),
  spot(`ClusterRoleBinding/metallb-system:${component}`),
  spot(`Role/${component}`),
  spot(`RoleBinding/${component}`),
  ...OUTER_PERMISSIONS[component],
]
export const PERMISSIONS: Readonly<Record<ComponentName, readonly Spot[]>> = {
  controller: permissionsOf('controller'),
  speaker: permissionsOf('speaker'),
}
export const PROMETHEUS_PERMISSIONS: readonly Spot[] = [
  spot('Role/prometheus-k8s'),
  spot('RoleBinding/prometheus-k8s'),
  spot('ClusterRole/metallb-system:metrics-reader'),
  spot('ClusterRoleBinding/metallb-system:metrics-reader'),
]
export const POD_MONITOR_PERMISSIONS: readonly Spot[] = [
  spot('Role/prometheus-k8s-pods'),
  spot('RoleBinding/prometheus-k8s-pods'),
]
