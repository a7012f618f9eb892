// Finds the API server and the credentials for it, in the files of a Pod or in a kubeconfig. Every request
// asks for the credentials again, because they change: the kubelet rotates tokens, plugins issue new ones.
import { statSync } from 'node:fs'
import { isIPv6 } from 'node:net'
import { join } from 'node:path'
import { readText } from '../../program/user-text.ts'
import type { Access, ClientTls, Credentials } from './credentials.ts'

const SERVICE_ACCOUNT = '/var/run/secrets/kubernetes.io/serviceaccount'

export interface PodEnvironment {
  readonly host: string
  readonly port: string
  /** The directory of the service account's files. */
  readonly dir?: string
}

/** For a process inside a Pod. */
export function podAccess({ host, port, dir = SERVICE_ACCOUNT }: PodEnvironment): Access {
  const ca = new FileText(join(dir, 'ca.crt'))
  const token = new FileText(join(dir, 'token'))
  let tls: ClientTls = {}
  const credentials = async (): Promise<Credentials> => {
    if (tls.ca !== ca.read()) tls = { ca: ca.read() }
    return { headers: { authorization: `Bearer ${token.read()}` }, tls }
  }
  const forget = () => {
    ca.forget()
    token.forget()
  }
  return {
    server: new URL(`https://${isIPv6(host) ? `[${host}]` : host}:${port}`),
    credentials,
    forget,
  }
}

/** A small file, read again when it has changed. The kubelet replaces a link when it rotates a token. */
class FileText {
  readonly #path: string
  #stamp = ''
  #text = ''

  constructor(path: string) {
    this.#path = path
  }

  read(): string {
    const { ino, mtimeMs, size } = statSync(this.#path)
    const stamp = `${ino} ${mtimeMs} ${size}`
    if (stamp !== this.#stamp) {
      this.#text = readText(this.#path).trim()
      this.#stamp = stamp
    }
    return this.#text
  }

  forget(): void {
    this.#stamp = ''
  }
}

/**
 * For a kubeconfig file, or several in the form of the variable KUBECONFIG, with their plugins, certificates
 * and proxies. Without a context, the file's current one counts.
 */
export async function kubeconfigAccess(file: string, context = ''): Promise<Access> {
  const { KubeconfigAccess } = await import('./kubeconfig.ts')
  return new KubeconfigAccess(file, context)
}
