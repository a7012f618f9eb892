// OpenShift admits a Pod only if a SecurityContextConstraints object allows what the Pod asks for. An OLM bundle cannot
// contain one, so the operator writes it for the speaker. The installer does not: it watches its kinds, and most
// clusters lack this one.
import assert from 'node:assert/strict'
import type { V1DaemonSet } from '@kubernetes/client-node'
import { isStatus } from '../kube/client/api-error.ts'
import { applyObject, deleteObject, type Writing } from '../kube/write/write.ts'
import type { InstalledObject, KubeObject } from './kube-object.ts'
import { FIELD_MANAGER } from './takeover.ts'

const API_VERSION = 'security.openshift.io/v1'
const RESOURCE = { plural: 'securitycontextconstraints' }

/** Allows what the Pods of this DaemonSet ask for, to their account alone. */
export function buildConstraints(speakers: KubeObject): KubeObject {
  const pod = (speakers as V1DaemonSet).spec?.template.spec
  assert(pod, 'a DaemonSet has a Pod template')
  const capabilities = [...(pod.initContainers ?? []), ...pod.containers].flatMap(
    ({ securityContext }) => securityContext?.capabilities?.add ?? [],
  )
  const volumes = (pod.volumes ?? []).flatMap(({ name: _, ...source }) => Object.keys(source))
  return {
    apiVersion: API_VERSION,
    kind: 'SecurityContextConstraints',
    metadata: { name: 'ferrule-speaker' },
    users: [`system:serviceaccount:${speakers.metadata.namespace}:${pod.serviceAccountName}`],
    allowHostNetwork: true,
    // On the node's network, every port of a container is a port of the host.
    allowHostPorts: true,
    allowHostDirVolumePlugin: volumes.includes('hostPath'),
    allowHostIPC: false,
    allowHostPID: false,
    allowPrivilegedContainer: false,
    allowPrivilegeEscalation: false,
    readOnlyRootFilesystem: true,
    allowedCapabilities: [...new Set(capabilities)].sort(),
    volumes: [...new Set(volumes)].sort(),
    seccompProfiles: ['runtime/default'],
    runAsUser: { type: 'RunAsAny' },
    fsGroup: { type: 'RunAsAny' },
    supplementalGroups: { type: 'RunAsAny' },
    seLinuxContext: { type: 'MustRunAs' },
  }
}

/** The permission for this can admit any Pod, but that for the DaemonSet already runs any program on every node. */
export class SpeakerConstraints {
  readonly #writing: Writing
  /** Undefined until the API server has answered. */
  #hasApi: boolean | undefined
  #applied: { readonly object: InstalledObject; readonly occasion: string } | undefined

  constructor(writing: Writing) {
    this.#writing = writing
  }

  /**
   * Constraints count only when Kubernetes creates a Pod, and then the status of the DaemonSet changes. So the operator
   * applies them again with each new status, which restores them without a watch.
   */
  async apply(object: InstalledObject, speakers: InstalledObject | undefined): Promise<void> {
    this.#hasApi ??= await this.#findApi()
    const occasion = JSON.stringify([object, speakers?.status])
    if (!this.#hasApi || occasion === this.#applied?.occasion) return
    try {
      await applyObject(this.#writing, { resource: RESOURCE, object, manager: FIELD_MANAGER })
      this.#applied = { object, occasion }
    } catch (error) {
      throw new Error(`cannot apply ${object.kind} ${object.metadata.name}`, { cause: error })
    }
  }

  async remove(): Promise<void> {
    if (!this.#applied) return
    await deleteObject(this.#writing, { resource: RESOURCE, object: this.#applied.object })
    this.#applied = undefined
  }

  async #findApi(): Promise<boolean> {
    try {
      await this.#writing.client.request({ path: `/apis/${API_VERSION}` })
      return true
    } catch (error) {
      if (isStatus(error, 404)) return false
      throw error
    }
  }
}
