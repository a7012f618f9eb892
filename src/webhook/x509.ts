// Makes X.509 certificates (RFC 5280), because Node can only read them: one certificate authority, and server
// certificates that it signs. Keys are ECDSA with P-256, but an authority may have RSA. Signatures use SHA-256.
// The package `@peculiar/x509` on top of these two would take three times the memory, and every speaker needs a certificate.
import {
  createHash,
  generateKeyPairSync,
  type KeyObject,
  randomBytes,
  sign,
  X509Certificate,
} from 'node:crypto'
import { AsnConvert, OctetString } from '@peculiar/asn1-schema'
import * as pkix from '@peculiar/asn1-x509'

/** Both as PEM. */
export interface CertificatePair {
  readonly certificate: string
  readonly key: string
}

export interface CertificateValidity {
  readonly notBefore: number
  readonly notAfter: number
}

export interface Authority {
  readonly name: SubjectName
  readonly key: KeyObject
  readonly publicKey: KeyObject
}

export interface SubjectName {
  readonly commonName: string
  readonly organization?: string
}

export interface MadeAuthority extends CertificatePair {
  readonly authority: Authority
}

export type KeyType = 'ec' | 'rsa'

/** A new key, and a certificate for it signed by `issuer`, or else by itself. */
export function makeCa(
  name: SubjectName,
  dnsName: string,
  validity: CertificateValidity,
  { issuer, keyType = 'ec' }: { readonly issuer?: Authority; readonly keyType?: KeyType } = {},
): MadeAuthority {
  const { privateKey, publicKey } = newKeys(keyType)
  const authority = { name, key: privateKey, publicKey }
  const usage = pkix.KeyUsageFlags.digitalSignature | pkix.KeyUsageFlags.keyCertSign
  const extensions = [
    extension(pkix.id_ce_basicConstraints, new pkix.BasicConstraints({ cA: true }), 'critical'),
    extension(pkix.id_ce_keyUsage, new pkix.KeyUsage(usage), 'critical'),
    alternativeNames(dnsName),
  ]
  const certificate = makeCertificate(
    { name, publicKey, validity, extensions },
    issuer ?? authority,
  )
  return { certificate, key: printKey(privateKey), authority }
}

/** A new key for a server with this DNS name, and a certificate signed by the authority. */
export function makeServer(
  dnsName: string,
  validity: CertificateValidity,
  authority: Authority,
): CertificatePair {
  const { privateKey, publicKey } = newKeys('ec')
  const extensions = [
    extension(pkix.id_ce_basicConstraints, new pkix.BasicConstraints(), 'critical'),
    extension(
      pkix.id_ce_keyUsage,
      new pkix.KeyUsage(pkix.KeyUsageFlags.digitalSignature),
      'critical',
    ),
    extension(pkix.id_ce_extKeyUsage, new pkix.ExtendedKeyUsage([pkix.id_kp_serverAuth])),
    alternativeNames(dnsName),
  ]
  // Clients check the alternative name. A common name may have at most 64 characters.
  const name = { commonName: dnsName.slice(0, 64) }
  const certificate = makeCertificate({ name, publicKey, validity, extensions }, authority)
  return { certificate, key: printKey(privateKey) }
}

const newKeys = (type: KeyType) =>
  type === 'rsa'
    ? generateKeyPairSync('rsa', { modulusLength: 2048 })
    : generateKeyPairSync('ec', { namedCurve: 'P-256' })
const isRsa = (key: KeyObject) => key.asymmetricKeyType === 'rsa'
const printKey = (key: KeyObject) =>
  String(key.export({ type: isRsa(key) ? 'pkcs1' : 'pkcs8', format: 'pem' }))

interface Subject {
  readonly name: SubjectName
  readonly publicKey: KeyObject
  readonly validity: CertificateValidity
  readonly extensions: readonly pkix.Extension[]
}

const SHA256_WITH_RSA = '1.2.840.113549.1.1.11'
const SHA256_WITH_ECDSA = '1.2.840.10045.4.3.2'

/** RFC 4055 §5 demands a NULL after the identifier of RSA, and RFC 5758 §3.2 forbids it for ECDSA. */
const algorithmOf = ({ key }: Authority): pkix.AlgorithmIdentifier =>
  isRsa(key)
    ? new pkix.AlgorithmIdentifier({ algorithm: SHA256_WITH_RSA, parameters: null })
    : new pkix.AlgorithmIdentifier({ algorithm: SHA256_WITH_ECDSA })

function makeCertificate(subject: Subject, authority: Authority): string {
  const { notBefore, notAfter } = subject.validity
  const ownKey = new pkix.SubjectKeyIdentifier(keyId(subject.publicKey))
  const keyIdentifier = new pkix.KeyIdentifier(keyId(authority.publicKey))
  const signatureAlgorithm = algorithmOf(authority)
  const tbsCertificate = new pkix.TBSCertificate({
    version: pkix.Version.v3,
    // Random, so that no counter has to be stored. The leading 0x01 keeps it positive.
    serialNumber: Uint8Array.of(0x01, ...randomBytes(15)).buffer,
    signature: signatureAlgorithm,
    issuer: nameOf(authority.name),
    validity: new pkix.Validity({
      notBefore: wholeSeconds(notBefore),
      notAfter: wholeSeconds(notAfter),
    }),
    subject: nameOf(subject.name),
    subjectPublicKeyInfo: AsnConvert.parse(spkiOf(subject.publicKey), pkix.SubjectPublicKeyInfo),
    extensions: new pkix.Extensions([
      ...subject.extensions,
      extension(pkix.id_ce_subjectKeyIdentifier, ownKey),
      extension(
        pkix.id_ce_authorityKeyIdentifier,
        new pkix.AuthorityKeyIdentifier({ keyIdentifier }),
      ),
    ]),
  })
  const signatureValue = Uint8Array.from(
    sign('sha256', derOf(tbsCertificate), authority.key),
  ).buffer
  const certificate = new pkix.Certificate({ tbsCertificate, signatureAlgorithm, signatureValue })
  return new X509Certificate(derOf(certificate)).toString()
}

const derOf = (value: object): Buffer => Buffer.from(AsnConvert.serialize(value))
const spkiOf = (key: KeyObject): Buffer => key.export({ type: 'spki', format: 'der' })

/** RFC 5280 §4.1.2.5.2 forbids fractions of a second. */
const wholeSeconds = (ms: number): Date => new Date(Math.floor(ms / 1000) * 1000)

/**
 * RFC 7093 §2: the SHA-256 hash of the public key, cut to 160 bits. Every release computes this from the key of a stored
 * authority, so another formula would break a renewal after an upgrade or a rollback.
 */
const keyId = (key: KeyObject): Buffer =>
  createHash('sha256').update(spkiOf(key)).digest().subarray(0, 20)

/**
 * Whether the certificates of `makeServer` would lead to this authority. Go compares the names of issuer and authority byte
 * by byte, and OpenSSL compares the identifiers of the key. Other programs write both differently.
 */
export const isOwnAuthority = ({ raw, publicKey }: X509Certificate, name: SubjectName): boolean =>
  raw.includes(derOf(nameOf(name))) && raw.includes(keyId(publicKey))

const ORGANIZATION = '2.5.4.10'
const COMMON_NAME = '2.5.4.3'

function nameOf({ organization, commonName }: SubjectName): pkix.Name {
  const part = (type: string, utf8String: string) => {
    const value = new pkix.AttributeValue({ utf8String })
    return new pkix.RelativeDistinguishedName([new pkix.AttributeTypeAndValue({ type, value })])
  }
  const first = organization === undefined ? [] : [part(ORGANIZATION, organization)]
  return new pkix.Name([...first, part(COMMON_NAME, commonName)])
}

function extension(extnID: string, value: object, weight?: 'critical'): pkix.Extension {
  const extnValue = new OctetString(derOf(value))
  return new pkix.Extension({ extnID, extnValue, critical: weight === 'critical' })
}

function alternativeNames(dNSName: string): pkix.Extension {
  const names = new pkix.SubjectAlternativeName([new pkix.GeneralName({ dNSName })])
  return extension(pkix.id_ce_subjectAltName, names)
}
