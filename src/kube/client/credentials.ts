// The address of the API server and the credentials for it. A Pod's files or a kubeconfig provide them.
import type { Agent } from 'node:https'

export interface Access {
  /** Another object after the address has changed, which `credentials` finds out. */
  readonly server: URL
  /** The context that was selected in the kubeconfig. */
  readonly context?: string
  /** The namespace of that context. */
  readonly namespace?: string | undefined
  credentials(): Promise<Credentials>
  /**
   * Call this when the server rejects the credentials, or cannot be reached: its address or its CA may have changed. Then
   * they are read again.
   */
  forget(why: 'rejected' | 'unreachable'): void
}

export interface Credentials {
  readonly headers: Readonly<Record<string, string | string[]>>
  /** The same object until a certificate changes. The client keeps its connections by it. */
  readonly tls: ClientTls
  /** Present when a proxy is on the way. */
  readonly agent?: Agent | undefined
}

export interface ClientTls {
  readonly ca?: string | Buffer | undefined
  readonly cert?: string | Buffer | undefined
  readonly key?: string | Buffer | undefined
  readonly servername?: string | undefined
  readonly rejectUnauthorized?: boolean | undefined
}
