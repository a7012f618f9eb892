// Pure. Secrets as people keep them in files: in base64, or encrypted, so that only the cluster knows the password.
import type { RawObject } from '../api/kinds.ts'

/** As the API server decodes it: line breaks do not count. */
const BASE64 = /^(?:[\w+/-]{4})*(?:[\w+/-]{2}==|[\w+/-]{3}=)?$/

interface WrittenSecret {
  readonly type?: unknown
  readonly data?: { readonly password?: unknown }
  readonly stringData?: { readonly password?: unknown }
}

/** Leaves out a password that cannot be decoded. Otherwise a part of it could reach the router. */
export function storedSecret(secret: RawObject): StoredObject {
  const { type, data, stringData } = secret as WrittenSecret
  if (type === '') return storedSecret({ ...secret, type: 'Opaque' } as RawObject)
  const { password, ...others } = data ?? {}
  if (
    [password, stringData?.password].some(
      (value) => typeof value === 'string' && value.startsWith('ENC['),
    )
  ) {
    const raw = { ...secret, data: {}, stringData: {}, encryptedBy: 'SOPS' }
    return { raw, remarks: [] }
  }
  if (typeof password !== 'string' || BASE64.test(password.replaceAll(/[\r\n]/g, ''))) {
    return { raw: secret, remarks: [] }
  }
  if (decodesWhole(password)) {
    const remark =
      'data.password: an API server wants base64 with its padding (=) and without blanks'
    return { raw: secret, remarks: [remark] }
  }
  const raw = { ...secret, data: others } as RawObject
  return { raw, remarks: ['data.password: must be base64; write plain text under stringData'] }
}

/** Plain text in the letters of base64 decodes to bytes that are no text, or leaves bits over. */
function decodesWhole(written: string): boolean {
  const again = Buffer.from(Buffer.from(written, 'base64').toString())
  const letters = written.replaceAll(/\s/g, '').replace(/={1,3}$/, '')
  return [again.toString('base64').replaceAll('=', ''), again.toString('base64url')].includes(
    letters,
  )
}

interface SecretSource extends RawObject {
  readonly spec?: {
    readonly template?: SecretTemplate | null
    readonly target?: { readonly name?: string; readonly template?: SecretTemplate | null } | null
  } | null
}
interface SecretTemplate {
  readonly type?: string
}

/** The Secret that another controller makes of this object in Ferrule's namespace. Undefined if it makes none there. */
export function secretFrom(object: RawObject, ourNamespace: string): RawObject | undefined {
  const { kind, metadata, spec } = object as SecretSource
  if (kind !== 'SealedSecret' && kind !== 'ExternalSecret') return undefined
  if (metadata?.namespace !== ourNamespace) return undefined
  const { template = spec?.template, name = metadata.name } = spec?.target ?? {}
  const type = template?.type ?? 'Opaque'
  const secret = { apiVersion: 'v1', kind: 'Secret', type, encryptedBy: `a ${kind}` }
  return { ...secret, metadata: { ...metadata, name } }
}

export interface StoredObject {
  readonly raw: RawObject
  /** Warnings: the API server would reject the object for these mistakes. It counts with the values of `raw`. */
  readonly remarks: readonly string[]
}
