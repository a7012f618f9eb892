// The access to a server that needs no credentials, such as a fake one.
import type { Access, Credentials } from '../../../src/kube/client/credentials.ts'

export function openAccess(server: string, headers: Record<string, string> = {}): Access {
  const credentials: Credentials = { headers, tls: {} }
  return { server: new URL(server), credentials: async () => credentials, forget: () => {} }
}
