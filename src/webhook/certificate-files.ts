// Reads the webhook's certificate from files that another program renews (`--disable-cert-rotation`), and
// notices when they change. Compares the files' times twice a second instead of watching them: Kubernetes
// changes a mounted Secret by swapping a link, which not every file watch reports.
import { createPrivateKey, X509Certificate } from 'node:crypto'
import { stat } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { readText } from '../program/user-text.ts'
import type { ServingCertificate } from './certs.ts'

const NAMES = ['tls.crt', 'tls.key', 'ca.crt'] as const
const LOOK_MS = 500

/** Throws when the certificate or its key is missing or wrong. `ca.crt` is optional. */
export async function readCertificateFiles(dir: string): Promise<ServingCertificate> {
  const read = async (name: string) => readText(join(dir, name))
  // One after the other, so that the error always names the same file when several are missing.
  const certificate = await read('tls.crt')
  const key = await read('tls.key')
  const caBundle = await read('ca.crt').catch(unlessMissing)
  // Happens when only one of the files has changed yet; the watch reports the other change as well.
  if (!belongs(certificate, key)) throw new Error(`tls.crt and tls.key of ${dir} are not a pair`)
  return { certificate, key, ...(caBundle ? { caBundle } : {}) }
}

function belongs(certificate: string, key: string): boolean {
  return new X509Certificate(certificate).checkPrivateKey(createPrivateKey(key))
}

/** Calls `onChange` whenever a file has changed, and at the first look: the caller may have read older files. */
export async function watchCertificateFiles(
  dir: string,
  onChange: () => void,
  signal: AbortSignal,
): Promise<void> {
  let seen: string | undefined
  while (!signal.aborted) {
    const stamp = await stampOf(dir)
    if (stamp !== seen) onChange()
    seen = stamp
    await delay(LOOK_MS, undefined, { signal, ref: false }).catch((error: Error) => {
      if (!signal.aborted) throw error
    })
  }
}

async function stampOf(dir: string): Promise<string> {
  const stats = NAMES.map(async (name) => {
    const { ino, mtimeMs, size } = await stat(join(dir, name))
    return `${ino} ${mtimeMs} ${size}`
  })
  return (await Promise.allSettled(stats))
    .map((result) => (result.status === 'fulfilled' ? result.value : 'unreadable'))
    .join()
}

function unlessMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT') throw error
  return undefined
}
