// Pure. CA bundles: the certificates with which the API server verifies Ferrule's webhook. Decides whether a
// bundle is enough for a certificate, reads the bundles of the objects that hold them, and patches those.
import { X509Certificate } from 'node:crypto'
import * as z from 'zod'

/** A step of a JSON patch (RFC 6902). */
export interface JsonPatchStep {
  readonly op: 'test' | 'add'
  readonly path: string
  readonly value: unknown
}

const Metadata = z.looseObject({ annotations: z.record(z.string(), z.string()).default({}) })
const Client = z.looseObject({ caBundle: z.string().default('') })
const Configuration = z.looseObject({
  metadata: Metadata.optional(),
  webhooks: z.array(z.looseObject({ name: z.string(), clientConfig: Client })).default([]),
})
const Definition = z.looseObject({
  metadata: Metadata.optional(),
  spec: z.looseObject({
    conversion: z
      .looseObject({ webhook: z.looseObject({ clientConfig: Client.optional() }).optional() })
      .optional(),
  }),
})

export interface KnownBundles {
  /** As PEM; an empty text where the object has none. */
  readonly bundles: readonly string[]
  /** cert-manager writes the bundles of this object. */
  readonly isInjected: boolean
}

export interface WantedBundle {
  readonly bundle: string
  /** Ferrule keeps a bundle that is enough, even if another writer wrote it, so that the two never compete. */
  readonly isEnough: (bundle: string) => boolean
}

/** The bundles in one sort of object. */
export interface CaBundleAccess {
  read(object: unknown): KnownBundles
  patch(object: unknown, wanted: WantedBundle): readonly JsonPatchStep[]
}

/** Of a ValidatingWebhookConfiguration. */
export const configurationBundles: CaBundleAccess = {
  read(object) {
    const { metadata, webhooks } = Configuration.parse(object)
    const bundles = webhooks.map(({ clientConfig }) => decode(clientConfig.caBundle))
    return { bundles, isInjected: isInjected(metadata) }
  },
  patch(object, { bundle, isEnough }) {
    const { bundles, isInjected } = configurationBundles.read(object)
    if (isInjected) return []
    return Configuration.parse(object).webhooks.flatMap(({ name }, index): JsonPatchStep[] => {
      if (isEnough(bundles[index]!)) return []
      const at = `/webhooks/${index}`
      return [
        // Fails the patch when the list has changed since the object was read.
        { op: 'test', path: `${at}/name`, value: name },
        { op: 'add', path: `${at}/clientConfig/caBundle`, value: encode(bundle) },
      ]
    })
  },
}

/** Of a CustomResourceDefinition. Without a conversion webhook it needs no bundle. */
export const definitionBundles: CaBundleAccess = {
  read(object) {
    const { metadata, spec } = Definition.parse(object)
    const client = spec.conversion?.webhook?.clientConfig
    return { bundles: client ? [decode(client.caBundle)] : [], isInjected: isInjected(metadata) }
  },
  patch(object, { bundle, isEnough }) {
    const { bundles, isInjected } = definitionBundles.read(object)
    if (isInjected || bundles.every(isEnough)) return []
    const path = '/spec/conversion/webhook/clientConfig/caBundle'
    return [{ op: 'add', path, value: encode(bundle) }]
  },
}

/** cert-manager would write the bundle of an object with one of these annotations again and again. */
const INJECTED = [
  'cert-manager.io/inject-ca-from',
  'cert-manager.io/inject-ca-from-secret',
  'cert-manager.io/inject-apiserver-ca',
]

const isInjected = (metadata: z.output<typeof Metadata> | undefined): boolean =>
  INJECTED.some((name) => (metadata?.annotations[name] ?? '') !== '')

const decode = (text: string): string => Buffer.from(text, 'base64').toString()
const encode = (text: string): string => Buffer.from(text).toString('base64')

/** Leaves out certificates that cannot be read: no client could rely on them either. */
export function certificatesIn(pem: string): X509Certificate[] {
  const blocks = pem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? []
  return blocks.flatMap((block) => {
    try {
      return [new X509Certificate(block)]
    } catch {
      return []
    }
  })
}

/**
 * Whether a client that trusts the bundle trusts the served certificate. Checks names and signatures, not the
 * time. `served` begins with the server's own certificate; intermediate ones may follow.
 */
export function vouchesFor(bundle: string, served: string): boolean {
  const question = `${bundle}\n${served}`
  const known = verdicts.get(question)
  if (known !== undefined) return known
  if (verdicts.size >= VERDICTS_MAX) verdicts.clear()
  const verdict = findsSigner(bundle, served)
  verdicts.set(question, verdict)
  return verdict
}

/** Each pass asks the same few questions, and verifying a signature takes longer than the rest of a small pass. */
const verdicts = new Map<string, boolean>()
const VERDICTS_MAX = 32

function findsSigner(bundle: string, served: string): boolean {
  const trusted = certificatesIn(bundle)
  const [server, ...between] = certificatesIn(served)
  const left = new Set(between)
  let certificate = server
  while (certificate) {
    const subject = certificate
    if (trusted.some((ca) => ca.raw.equals(subject.raw) || hasSigned(ca, subject))) return true
    // Each certificate is used once. Two that signed each other would otherwise cause an endless loop.
    certificate = [...left].find((next) => hasSigned(next, subject))
    if (certificate) left.delete(certificate)
  }
  return false
}

const hasSigned = (ca: X509Certificate, certificate: X509Certificate): boolean =>
  certificate.checkIssued(ca) && certificate.verify(ca.publicKey)
