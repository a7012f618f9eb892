// One API server for all suites of a test file, because a start with the CRDs takes more processor time than most suites.
// The suites are in test/kube/suites. They run one after the other.
import { after, before } from 'node:test'
import { kubeconfigAccess } from '../../../src/kube/client/access.ts'
import { type Client, openClient } from '../../../src/kube/client/client.ts'
import { type TemporaryFolder, temporaryFolder } from '../../support/harness/folder.ts'
import { type ApiServer, type ApiServerOptions, startApiServer } from './api-server.ts'

export interface SharedServer {
  readonly server: ApiServer
  /** The administrator's client. A request takes a few milliseconds, and a start of kubectl a hundred times as long. */
  readonly admin: Client
  /** For the files of the tests. */
  readonly folder: TemporaryFolder
}

/** Call this in a suite. The server runs from the suite's first test to its last, and the result returns it meanwhile. */
export function shareServer(options: Omit<ApiServerOptions, 'dir'> = {}): () => SharedServer {
  const stack = new AsyncDisposableStack()
  let shared: SharedServer
  before(async () => {
    const folder = stack.use(temporaryFolder())
    const server = stack.use(await startApiServer({ dir: folder.path('server'), ...options }))
    const admin = stack.use(openClient(await kubeconfigAccess(server.kubeconfig)))
    shared = { server, admin, folder }
  })
  after(() => stack.disposeAsync())
  return () => shared
}
