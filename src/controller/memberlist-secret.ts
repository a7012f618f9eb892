// Creates the Secret with the memberlist key where it is missing, as MetalLB's controller does.
// The controller never overwrites an existing key: speakers with different keys do not see each other, and
// then two nodes answer for one address.
import { Secret } from '../api/fields/secret.ts'
import { CANNOT_CREATE } from '../config/concerned.ts'
import { type Problem, problemAt } from '../config/problem.ts'
import { apiErrorIn, isStatus } from '../kube/client/api-error.ts'
import type { ApiRequest } from '../kube/client/client.ts'
import { pathOf, RESOURCES, type VersionedObject } from '../kube/client/resources.ts'
import { newGossipKey } from '../kube/gossip-key.ts'
import { watchOne } from '../kube/watch/collection.ts'
import { Corrections } from '../kube/write/corrections.ts'
import { createSecret } from '../kube/write/new-secret.ts'
import { sendWrite, type Writing } from '../kube/write/write.ts'
import { KEY_FILES } from '../membership/keys.ts'
import { Loop } from '../tasks/loop.ts'

export interface MemberlistSecretOptions extends Writing {
  readonly namespace: string
  /** `--ml-secret-name` */
  readonly name: string
  /** `--deployment`: Kubernetes deletes the Secret with this Deployment. Empty: the Secret stays. */
  readonly deployment: string
  readonly onMade: (how: 'a new key' | 'the key that stood there') => void
  readonly onError: (error: Error) => void
}

const DEPLOYMENTS = { apiVersion: 'apps/v1', plural: 'deployments' }

const forbidden = (detail: string): string =>
  `the controller may not create this Secret, which speakers need for the gossip; name it in resourceNames of the controller's Role, or create it yourself with the key ${KEY_FILES.current}. The API server says: ${detail}`

export function openMemberlistSecret(options: MemberlistSecretOptions): MemberlistSecret {
  return new MemberlistSecret(options)
}

export class MemberlistSecret implements AsyncDisposable {
  readonly #options: MemberlistSecretOptions
  readonly #stop = new AbortController()
  readonly #loop: Loop
  readonly #running: Promise<unknown>
  /** undefined until the watch has answered once. */
  #isThere: boolean | undefined
  /**
   * The last keys in the Secret. Running speakers still use them, so a deleted Secret gets the same keys again. During
   * a change of the key that includes the previous one.
   */
  #known: Secret | undefined
  readonly #corrections = new Corrections()
  /** Why the API server does not let the controller create the missing Secret. */
  #rejection: string | undefined
  #dirty: () => void = () => {}

  constructor(options: MemberlistSecretOptions) {
    const { client, namespace, name, onError } = options
    this.#options = options
    const { signal } = this.#stop
    this.#loop = new Loop({
      signal,
      pass: () => this.#make(),
      onFailure: ({ error, attempt }) => {
        if (attempt === 1) onError(new Error(`cannot make Secret ${name}`, { cause: error }))
      },
    })
    const watching = watchOne({
      client,
      signal,
      one: { resource: RESOURCES.Secret, namespace, name },
      onChange: (secret) => this.#see(secret),
      onRejected: onError,
    })
    this.#running = Promise.all([watching, this.#loop.run()])
  }

  /** Call this when the controller has become the leader, and may write. */
  readonly look = (): void => this.#loop.markDirty()

  problems(): Problem[] {
    const { namespace, name } = this.#options
    const ref = { kind: 'Secret', namespace, name }
    return this.#rejection === undefined
      ? []
      : [problemAt(ref, '', CANNOT_CREATE, forbidden(this.#rejection))]
  }

  /** Calls back when `problems` has changed. */
  onChange(dirty: () => void): void {
    this.#dirty = dirty
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort()
    await this.#running
  }

  #noteRejection(rejection: string | undefined): void {
    if (rejection === this.#rejection) return
    this.#rejection = rejection
    this.#dirty()
  }

  #see(secret: VersionedObject | undefined): void {
    const { name, onError } = this.#options
    const was = this.#isThere
    this.#isThere = secret !== undefined
    if (secret) {
      const { data = {} } = secret as { data?: Record<string, string> }
      // A user, or `ferrule rotate-key`, changes the key by writing it into the Secret. That key then counts.
      if (data[KEY_FILES.current]) this.#known = new Secret(JSON.stringify(keysIn(data)))
      else if (!was)
        onError(new Error(`Secret ${name} has no ${KEY_FILES.current}; Ferrule does not change it`))
    }
    this.#loop.markDirty()
  }

  /**
   * Only the leader creates the Secret. Of two controllers, one may remember the deleted key while the other
   * has just started and would create a new one.
   */
  async #make(): Promise<void> {
    const { client, fence, namespace, name, deployment, onMade } = this.#options
    if (this.#isThere !== false || fence.leftMs() <= 0) return this.#noteRejection(undefined)
    const now = performance.now()
    // The loop tries again. A deleted object does not say who has deleted it.
    if (this.#corrections.waitMs(name, '', now) > 0) {
      throw new Error(`another program keeps deleting it; the API server's audit log names it`)
    }
    const owner = deployment === '' ? undefined : await readDeploymentOwner(this.#options)
    const known = this.#known
    const keys = known ?? new Secret(JSON.stringify({ [KEY_FILES.current]: newGossipKey() }))
    const data = JSON.parse(keys.reveal())
    const owners = owner ? { ownerReferences: [owner] } : {}
    const send = (request: ApiRequest) => sendWrite({ client, fence }, request)
    try {
      await createSecret(send, { namespace, name, data, ...owners })
      this.#known = keys
      this.#corrections.wrote(name, '', now)
      onMade(known ? 'the key that stood there' : 'a new key')
    } catch (error) {
      if (isStatus(error, 403)) this.#noteRejection(apiErrorIn(error)?.detail)
      // The Secret exists by now. The watch will deliver it.
      if (!isStatus(error, 409)) throw error
    }
  }
}

/**
 * Throws when the Deployment is missing: `--deployment` is wrong, or Ferrule is being removed. Nothing
 * would delete an object that is created then.
 */
export async function readDeploymentOwner(
  place: Pick<MemberlistSecretOptions, 'client' | 'namespace' | 'deployment'>,
): Promise<object> {
  const { client, namespace, deployment: name } = place
  const path = pathOf(DEPLOYMENTS, { namespace, name })
  const { metadata } = await client.request<DeploymentObject>({ path })
  if (metadata.deletionTimestamp) throw new Error(`Deployment ${name} is being deleted`)
  return { apiVersion: DEPLOYMENTS.apiVersion, kind: 'Deployment', name, uid: metadata.uid }
}

const keysIn = (data: Readonly<Record<string, string>>): Readonly<Record<string, string>> =>
  Object.fromEntries(
    Object.values(KEY_FILES).flatMap((name) => (data[name] ? [[name, data[name]]] : [])),
  )

interface DeploymentObject {
  readonly metadata: { readonly uid: string; readonly deletionTimestamp?: string }
}
