// Runs one program of Kubernetes' control plane, such as the scheduler, beside an API server of the tests and as its
// administrator. These programs affect each other only through the API, so they need no other setup.
import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { freePort } from '../../support/harness/free-port.ts'
import { get } from './access.ts'
import type { ApiServer } from './api-server.ts'
import { Daemon } from './daemon.ts'
import { programPath } from './programs.ts'

export interface ControlDaemonOptions {
  readonly name: 'kube-controller-manager' | 'kube-scheduler'
  /** More flags. Paths in them must be absolute, because the program runs in its own directory. */
  readonly flags: readonly string[]
}

/** Resolves when the program reports healthy. Its log is in a folder with its name, in the server's directory. */
export async function startControlDaemon(
  server: ApiServer,
  { name, flags }: ControlDaemonOptions,
): Promise<AsyncDisposable> {
  const program = await programPath(name)
  const dir = join(server.dir, name)
  await mkdir(dir, { recursive: true })
  const access = await server.access()
  const port = await freePort()
  const argv = [program, '--kubeconfig', access.kubeconfig, ...servingFlags(server, port), ...flags]
  const daemon = new Daemon({ name, dir, argv })
  // The program uses the API server's certificate, which is valid only for the server's own host name.
  const login = { ...access, url: `https://${new URL(server.url).hostname}:${port}` }
  await daemon.start(async () => (await get(login, '/healthz')).status === 200)
  return { [Symbol.asyncDispose]: () => daemon.stop('SIGKILL') }
}

/** The program serves its health with the API server's certificate, because the client already trusts that. */
const servingFlags = (server: ApiServer, port: number): string[] => [
  // There is only one instance.
  '--leader-elect=false',
  '--bind-address=127.0.0.1',
  `--secure-port=${port}`,
  `--tls-cert-file=${join(server.dir, 'certificates/apiserver.crt')}`,
  `--tls-private-key-file=${join(server.dir, 'certificates/apiserver.key')}`,
  '--authentication-skip-lookup=true',
]
