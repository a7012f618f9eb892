// Writes the authority of the webhook's certificate into every object that makes the API server call the webhook (its
// `caBundle`). Watches these objects, so that a caBundle that somebody empties is restored at once.

import { hasWritten } from '../api/field-managers.ts'
import { parseApiVersion } from '../api/kind-descriptor.ts'
import { CUSTOM_KINDS } from '../api/kinds.ts'
import type { Client } from '../kube/client/client.ts'
import { pathOf, type VersionedObject } from '../kube/client/resources.ts'
import { type OneObject, watchOne } from '../kube/watch/collection.ts'
import { Corrections } from '../kube/write/corrections.ts'
import { forEachAtOnce } from '../tasks/at-once.ts'
import {
  type CaBundleAccess,
  configurationBundles,
  definitionBundles,
  vouchesFor,
  type WantedBundle,
} from '../webhook/ca-bundle.ts'
import { patchWhereNeeded } from './certificate-store.ts'

const DEFINITIONS = {
  apiVersion: 'apiextensions.k8s.io/v1',
  plural: 'customresourcedefinitions',
}
const CONFIGURATIONS = {
  apiVersion: 'admissionregistration.k8s.io/v1',
  plural: 'validatingwebhookconfigurations',
}

/** The permissions in manifests/controller/cluster-role.yaml name the same objects. */
const CALLING_OBJECTS: readonly (readonly [OneObject, CaBundleAccess])[] = [
  [{ resource: CONFIGURATIONS, name: 'metallb-webhook-configuration' }, configurationBundles],
  ...CUSTOM_KINDS.filter((kind) => 'olderVersions' in kind).map(
    ({ plural, apiVersion }) =>
      [
        { resource: DEFINITIONS, name: `${plural}.${parseApiVersion(apiVersion).group}` },
        definitionBundles,
      ] as const,
  ),
]

export interface WebhookTrustOptions {
  readonly client: Client
  /** One of the objects changed. */
  readonly onChange: () => void
  /** Another program keeps writing the same field, and the controller waits before it writes again. */
  readonly onContention: (sentence: string) => void
  readonly onRejected: (error: Error) => void
}

export class WebhookTrust implements AsyncDisposable {
  readonly #options: WebhookTrustOptions
  readonly #stop = new AbortController()
  readonly #watching: Promise<unknown>
  /** The caBundles of each object, by name. Missing until the object was read. */
  readonly #bundles = new Map<string, readonly string[]>()
  /** In a CRD, the field is `spec.conversion.webhook.clientConfig.caBundle`. */
  readonly #corrections = new Corrections(hasWritten('f:caBundle', 5))

  constructor(options: WebhookTrustOptions) {
    this.#options = options
    const { client, onChange, onRejected } = options
    const { signal } = this.#stop
    const watches = CALLING_OBJECTS.map(([callingObject, access]) => {
      const see = (object: VersionedObject | undefined) => {
        this.#bundles.set(
          callingObject.name,
          object === undefined ? [] : access.read(object).bundles,
        )
        if (object) this.#corrections.see(callingObject.name, object.metadata)
        // Also without a visible change, because the controller's own write may have been reverted in between.
        onChange()
      }
      return watchOne({ client, one: callingObject, signal, onChange: see, onRejected })
    })
    this.#watching = Promise.all(watches)
  }

  /**
   * The reason why the API server would not trust this certificate. Without a caBundle the API server uses the
   * authorities of its machine. They surely do not know a certificate that Ferrule signed (`isOurs`).
   */
  whyNotTrusted(served: string, isOurs: boolean): string | undefined {
    for (const [name, bundles] of this.#bundles) {
      const isDistrusted = [...new Set(bundles)].some(
        (bundle) => (bundle !== '' || isOurs) && !vouchesFor(bundle, served),
      )
      if (isDistrusted)
        return `${name} has a caBundle that does not match the webhook's certificate`
    }
    return undefined
  }

  /** Writes only where needed, and every object even when another one is rejected. Returns the time to wait when another program keeps writing the same field. */
  async writeBundles(wanted: WantedBundle): Promise<number | undefined> {
    const waits: number[] = []
    await forEachAtOnce(CALLING_OBJECTS, 1, async ([object, access]) => {
      const leftMs = await this.#write(object, access, wanted)
      if (leftMs !== undefined) waits.push(leftMs)
    })
    return waits.length > 0 ? Math.min(...waits) : undefined
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort()
    await this.#watching
  }

  async #write({ resource, name }: OneObject, access: CaBundleAccess, wanted: WantedBundle) {
    const { client, onContention } = this.#options
    const now = performance.now()
    const leftMs = this.#corrections.waitMs(name, wanted.bundle, now)
    const isWritten = await patchWhereNeeded(client, pathOf(resource, { name }), (object) => {
      const steps = access.patch(object, wanted)
      if (leftMs === 0 || steps.length === 0) return steps
      const rival = this.#corrections.newRival(name, now)
      const remedy = 'tell it to ignore this field, which Ferrule writes'
      if (rival) onContention(`${rival} keeps changing the caBundle of ${name}; ${remedy}`)
      return []
    })
    if (isWritten) this.#corrections.wrote(name, wanted.bundle, now)
    return leftMs > 0 ? leftMs : undefined
  }
}
