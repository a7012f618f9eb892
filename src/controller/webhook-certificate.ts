// Provides the webhook's certificate: from a Secret that the controller keeps valid, or from files that another program
// writes (`--disable-cert-rotation`).

import type { Client } from '../kube/client/client.ts'
import { RESOURCES, type VersionedObject } from '../kube/client/resources.ts'
import { watchOne } from '../kube/watch/collection.ts'
import { Corrections } from '../kube/write/corrections.ts'
import { readCertificateFiles, watchCertificateFiles } from '../webhook/certificate-files.ts'
import {
  type CertificateData,
  type CertificateStore,
  ensureCertificate,
  type ServingCertificate,
} from '../webhook/certs.ts'
import { getSecret, saveSecret } from './certificate-store.ts'
import type { WebhookTrust } from './webhook-trust.ts'

/** How often to check a certificate although nothing changes. */
const CHECK_MS = 12 * 3_600_000

export interface KeptCertificate {
  readonly certificate: ServingCertificate
  /** How long a webhook that runs should keep its old certificate. */
  readonly takeAfterMs: number
  /** The time until the next check. */
  readonly againMs: number
}

export interface CertificateKeeper {
  /** True for a certificate that Ferrule signed. Clients trust it only when they get its authority. */
  readonly isOurs: boolean
  /** Returns a valid certificate, or throws the reason why there is none. */
  keep(served: ServingCertificate | undefined): Promise<KeptCertificate>
  /** Calls back when `keep` would return another certificate. Resolves after the signal. */
  watch(onChange: () => void, signal: AbortSignal): Promise<void>
}

export interface SecretKeeperOptions {
  readonly client: Client
  readonly place: { readonly namespace: string; readonly name: string }
  readonly dnsName: string
  readonly trust: WebhookTrust
  /** The time until every API server knows a new authority. */
  readonly heardMs: number
  readonly onRejected: (error: Error) => void
}

const EMPTY: CertificateData = { 'ca.crt': '', 'ca.key': '', 'tls.crt': '', 'tls.key': '' }

export function secretKeeper(options: SecretKeeperOptions): CertificateKeeper {
  const { client, place, dnsName, trust, heardMs, onRejected } = options
  const { name } = place
  const corrections = new Corrections()
  return {
    isOurs: true,
    async keep(served) {
      let againMs = CHECK_MS
      const store: CertificateStore = {
        readSecret: async () => {
          const secret = await getSecret(client, place)
          return secret && { ...secret, data: { ...EMPTY, ...secret.data } }
        },
        writeSecret: async ({ data, ...stored }) => {
          const now = performance.now()
          if (corrections.waitMs(name, '', now) > 0) {
            const rival = corrections.rivals(now).get(name)
            throw new Error(
              `${rival} keeps changing Secret ${name}; tell it to ignore the data, which Ferrule writes`,
            )
          }
          const isWritten = await saveSecret(client, place, { ...stored, data: { ...data } })
          if (isWritten) corrections.wrote(name, '', now)
          return isWritten
        },
        patchCaBundle: async (wanted) => {
          againMs = (await trust.writeBundles(wanted)) ?? CHECK_MS
        },
      }
      const certificate = await ensureCertificate(store, { now: Date.now(), dnsName, served })
      return { certificate, takeAfterMs: heardMs, againMs }
    },
    watch: async (onChange, signal) => {
      const item = { resource: RESOURCES.Secret, ...place }
      const see = (secret: VersionedObject | undefined) => {
        if (secret) corrections.see(name, secret.metadata)
        onChange()
      }
      await watchOne({ client, one: item, signal, onChange: see, onRejected })
    },
  }
}

/** The program that writes the files also has to write their authority into the caBundles. */
export function fileKeeper(dir: string): CertificateKeeper {
  return {
    isOurs: false,
    keep: async () => ({
      certificate: await readCertificateFiles(dir),
      takeAfterMs: 0,
      againMs: CHECK_MS,
    }),
    watch: (onChange, signal) => watchCertificateFiles(dir, onChange, signal),
  }
}
