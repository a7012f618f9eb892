// Renders the static Pod that runs `ferrule vip` with the given flags.
import { isAbsolute } from 'node:path'
import { stringify } from 'yaml'
import { VIP_LABEL } from '../api/annotations.ts'
import type { Address } from '../net/address.ts'
import { flagName, UsageError } from '../program/flags.ts'
import { VIP_FLAGS, type VipFlags } from './flags.ts'

export function renderVipPod(
  flags: VipFlags & Readonly<Record<'image' | 'namespace', string>>,
): string {
  const { image, namespace, metricsHost, metricsPort } = flags
  if (!/^\w\S*$/.test(image)) throw new UsageError('name the image of Ferrule: --image NAME:TAG')
  if (!/^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/.test(namespace)) {
    throw new UsageError(`--namespace: "${namespace}" is not the name of a namespace`)
  }
  const files = filesOf(flags)
  const host = ['0.0.0.0', '::'].includes(metricsHost) ? '127.0.0.1' : metricsHost
  const httpGet = { host, port: metricsPort, path: '/livez' }
  const container = {
    name: 'vip',
    image,
    // The registry may run in the cluster that waits for this address.
    imagePullPolicy: 'IfNotPresent',
    args: ['vip', ...argumentsOf(flags)],
    ...(metricsPort > 0 && { livenessProbe: { httpGet, timeoutSeconds: 10, failureThreshold: 6 } }),
    resources: { requests: { cpu: '25m', memory: '80Mi' }, limits: { memory: '256Mi' } },
    terminationMessagePolicy: 'FallbackToLogsOnError',
    securityContext: {
      runAsUser: 0,
      allowPrivilegeEscalation: false,
      readOnlyRootFilesystem: true,
      capabilities: { drop: ['ALL'], add: ['NET_ADMIN', 'NET_RAW'] },
      seccompProfile: { type: 'RuntimeDefault' },
    },
    volumeMounts: files.map(([mountPath, name]) => ({ name, mountPath, readOnly: true })),
  }
  const pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'ferrule-vip', namespace, labels: { [VIP_LABEL]: 'true' } },
    spec: {
      hostNetwork: true,
      // No API server resolves the class of a static Pod, and the kubelet orders its shutdown by the number.
      priorityClassName: 'system-node-critical',
      priority: 2_000_001_000,
      containers: [container],
      volumes: files.map(([path, name]) => ({ name, hostPath: { path, type: 'File' } })),
    },
  }
  // The kubelet reads YAML 1.1, in which more words need quotes.
  return stringify(pod, { version: '1.1' })
}

/** Leaves the defaults out. */
function argumentsOf(flags: VipFlags): string[] {
  const print = (value: unknown): string =>
    Array.isArray(value) ? value.map(({ text }: Address) => text).join() : String(value)
  return Object.entries(VIP_FLAGS).flatMap(([name, { fallback }]) => {
    const text = print(flags[name as keyof VipFlags])
    return text === print(fallback) ? [] : `--${flagName(name)}=${text}`
  })
}

/** Single files, because the folder of the CA certificate also has the keys of the cluster. */
function filesOf(flags: VipFlags): [path: string, volume: string][] {
  const ofTls =
    flags.healthUrl.protocol === 'https:' ? (['healthCa', 'healthCert', 'healthKey'] as const) : []
  const names = (['keyFile', ...ofTls] as const).filter((name) => flags[name] !== '')
  const relative = names.find((name) => !isAbsolute(flags[name]) || flags[name].includes('/../'))
  if (relative) {
    throw new UsageError(
      `--${flagName(relative)}: "${flags[relative]}" is not an absolute path on the node`,
    )
  }
  // One file may have both a certificate and its key.
  return [...new Map(names.map((name) => [flags[name], flagName(name)]))]
}
