// Keeps the webhook's certificate valid: a certificate authority and a server certificate in a Secret, and the
// authority's certificate in every object where the API server looks for it. May run at any time, in any
// number of replicas.
import { createPrivateKey, createPublicKey, X509Certificate } from 'node:crypto'
import type { WantedBundle } from './ca-bundle.ts'
import { vouchesFor } from './ca-bundle.ts'
import { type Authority, isOwnAuthority, type KeyType, makeCa, makeServer } from './x509.ts'

/** The data of the Secret, as PEM. A missing key is an empty text. */
export interface CertificateData {
  readonly 'ca.crt': string
  readonly 'ca.key': string
  readonly 'tls.crt': string
  readonly 'tls.key': string
}

export interface StoredCertificate {
  readonly data: CertificateData
  /** A write fails when the Secret has another version by then. Undefined: the Secret must not exist yet. */
  readonly resourceVersion?: string
}

/** The requests to the API server that this file needs. */
export interface CertificateStore {
  /** Undefined when the Secret does not exist. */
  readSecret(): Promise<StoredCertificate | undefined>
  /** False when another writer was first; then nothing has changed. */
  writeSecret(stored: StoredCertificate): Promise<boolean>
  /** Writes the bundle into every webhook and conversion of Ferrule whose bundle is not enough. */
  patchCaBundle(wanted: WantedBundle): Promise<void>
}

/** The certificate of a running server, as PEM. */
export interface ServingCertificate {
  readonly certificate: string
  readonly key: string
  /** The authority that signed it, and the one before. Absent when the authority is not known. */
  readonly caBundle?: string
}

export interface RenewalDue {
  readonly renew: 'nothing' | 'server' | 'both'
  readonly because: string
}

const HOUR_MS = 3_600_000
const DAY_MS = 24 * HOUR_MS
const CA_MS = 3650 * DAY_MS
const SERVER_MS = 365 * DAY_MS
/** A certificate is renewed when it has less time left than this. */
const AHEAD_MS = 90 * DAY_MS
/** Certificates start to be valid this long ago, because the clocks of machines differ. */
const BEHIND_MS = HOUR_MS

/** Which certificates must be renewed, and why. */
export function certificateDue(now: number, data: CertificateData, dnsName: string): RenewalDue {
  const ca = readPair(data['ca.crt'], data['ca.key'])
  if (typeof ca === 'string') return { renew: 'both', because: `the authority ${ca}` }
  if (!ca.ca) return { renew: 'both', because: 'the authority may not sign' }
  const caTime = wrongTime(now, ca)
  if (caTime) return { renew: 'both', because: `the authority ${caTime}` }
  const server = readPair(data['tls.crt'], data['tls.key'])
  const because =
    typeof server === 'string' ? server : (wrongTime(now, server) ?? wrongFor(server, ca, dnsName))
  if (because === undefined) return { renew: 'nothing', because: 'both are good' }
  // Ferrule signs only with an authority that it has made. One of MetalLB must be replaced as well.
  const renew = signerIn(data) ? 'server' : 'both'
  return { renew, because: `the server certificate ${because}` }
}

function readPair(certificate: string, key: string): X509Certificate | string {
  if (certificate === '' || key === '') return 'is missing'
  try {
    const parsed = new X509Certificate(certificate)
    return parsed.checkPrivateKey(createPrivateKey(key)) ? parsed : 'does not belong to its key'
  } catch (error) {
    return `cannot be read: ${(error as Error).message}`
  }
}

function wrongTime(now: number, { validFromDate, validToDate }: X509Certificate) {
  if (validFromDate.getTime() > now) return 'is not valid yet'
  const left = validToDate.getTime() - now
  if (left >= AHEAD_MS) return undefined
  return left < 0 ? 'has expired' : `expires in ${Math.floor(left / DAY_MS)} days`
}

function wrongFor(server: X509Certificate, ca: X509Certificate, dnsName: string) {
  if (!server.checkHost(dnsName, { subject: 'never' })) return `is not for ${dnsName}`
  return server.checkIssued(ca) && server.verify(ca.publicKey)
    ? undefined
    : 'is not signed by the authority'
}

function signerIn(data: CertificateData): Authority | undefined {
  const key = createPrivateKey(data['ca.key'])
  const canSign = key.asymmetricKeyType === 'rsa' || key.asymmetricKeyType === 'ec'
  if (!canSign || !isOwnAuthority(new X509Certificate(data['ca.crt']), AUTHORITY)) return undefined
  return { name: AUTHORITY, key, publicKey: createPublicKey(key) }
}

/** The same name as MetalLB's authority, so that either product accepts certificates of the other. */
const AUTHORITY = { commonName: 'cert', organization: 'metallb' }

/** The Secret's data, with new certificates where they are due. `keyType` is that of a new authority. */
export function renewCertificates(
  now: number,
  data: CertificateData,
  dnsName: string,
  keyType: KeyType = 'ec',
): CertificateData {
  const { renew } = certificateDue(now, data, dnsName)
  if (renew === 'nothing') return data
  const from = now - BEHIND_MS
  const until = (ms: number) => ({ notBefore: from, notAfter: from + ms })
  const signer = renew === 'server' ? signerIn(data) : undefined
  if (signer) return { ...data, ...serverOf(dnsName, until(SERVER_MS), signer) }
  const ca = makeCa(AUTHORITY, AUTHORITY.commonName, until(CA_MS), { keyType })
  return {
    // The previous authority stays trusted, because another replica may still serve a certificate of it.
    'ca.crt': ca.certificate + stillGood(now, data['ca.crt']),
    'ca.key': ca.key,
    ...serverOf(dnsName, until(SERVER_MS), ca.authority),
  }
}

function serverOf(dnsName: string, validity: Parameters<typeof makeServer>[1], by: Authority) {
  const { certificate, key } = makeServer(dnsName, validity, by)
  return { 'tls.crt': certificate, 'tls.key': key }
}

/** The first certificate of a bundle, or nothing if it has expired. */
function stillGood(now: number, bundle: string): string {
  const [first] = bundle.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----\n?/) ?? []
  if (first === undefined) return ''
  try {
    return new X509Certificate(first).validToDate.getTime() > now ? `${first.trim()}\n` : ''
  } catch {
    // No client can rely on a certificate that cannot be read.
    return ''
  }
}

/** How often another writer may be first. More often than this, the cause is not another replica. */
const TRIES = 5

export interface EnsureOptions {
  readonly now: number
  readonly dnsName: string
  /** The certificate that this process serves at the moment. */
  readonly served?: ServingCertificate | undefined
}

const NOTHING: CertificateData = { 'ca.crt': '', 'ca.key': '', 'tls.crt': '', 'tls.key': '' }

/**
 * Renews the Secret where necessary, publishes its authority, and returns the certificate to serve. The
 * published bundle also covers the certificate served until now. API servers learn of a new bundle through a
 * watch, so the caller must wait a few seconds before it serves the new certificate.
 *
 * A Secret that was emptied or deleted gets a new authority, not the remembered one: users delete it when its
 * key has leaked. The bundle names the old authority as long as this process serves a certificate of it.
 * Afterwards the old authority stays in the bundle until a user empties the bundle too.
 */
export async function ensureCertificate(
  store: CertificateStore,
  { now, dnsName, served }: EnsureOptions,
): Promise<ServingCertificate> {
  for (let attempt = 0; attempt < TRIES; attempt++) {
    const stored = (await store.readSecret()) ?? { data: NOTHING }
    // After a rollback, MetalLB's webhook starts only if the authority has an RSA key in PKCS #1.
    const data = renewCertificates(now, stored.data, dnsName, 'rsa')
    const isStored = data === stored.data || (await store.writeSecret({ ...stored, data }))
    if (!isStored) continue
    await store.patchCaBundle(wantedBundle(data, served))
    return { certificate: data['tls.crt'], key: data['tls.key'], caBundle: data['ca.crt'] }
  }
  throw new Error(`another writer changed the webhook's Secret ${TRIES} times in a row`)
}

function wantedBundle(data: CertificateData, served: ServingCertificate | undefined): WantedBundle {
  const certificates = [data['tls.crt'], ...(served ? [served.certificate] : [])]
  const isEnough = (bundle: string) =>
    certificates.every((certificate) => vouchesFor(bundle, certificate))
  const authority = data['ca.crt']
  const bundle = isEnough(authority) ? authority : authority + (served?.caBundle ?? '')
  return { bundle, isEnough }
}
