// One etcd for one API server. It listens on a Unix socket in its directory, so it needs no free port, and works
// from every network namespace.
import { cp, rename, rm } from 'node:fs/promises'
import { request } from 'node:http'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import type { Netns } from '../../../tools/lab/netns.ts'
import { Daemon } from './daemon.ts'

// etcd requires `host:port` even for a Unix socket, and uses the pair as a relative path.
const CLIENTS = 'etcd.sock:1'
const MEMBERS = 'member.sock:1'
const DATA = 'etcd'
const BACKUP = 'etcd-backup'
const FORCE = { force: true }

export interface EtcdOptions {
  readonly dir: string
  readonly program: string
  readonly netns?: Netns | undefined
}

export class Etcd {
  readonly #daemon: Daemon
  readonly #dir: string
  readonly #sockets: readonly [string, string]

  constructor({ dir, program, netns }: EtcdOptions) {
    const argv = [program, ...FLAGS]
    this.#daemon = new Daemon({ name: 'etcd', dir, argv, netns })
    this.#dir = dir
    this.#sockets = [join(dir, CLIENTS), join(dir, MEMBERS)]
  }

  /** The URL for a client that runs in the same directory. */
  readonly url = `unix://${CLIENTS}`

  async start(): Promise<void> {
    // A killed etcd leaves its sockets behind, and a new one cannot listen on them.
    if (!this.#daemon.isRunning()) await Promise.all(this.#sockets.map((path) => rm(path, FORCE)))
    await this.#daemon.start(async () => {
      const { leader } = await this.#post('/v3/maintenance/status')
      return leader !== undefined && leader !== '0'
    })
  }

  stop(signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    return this.#daemon.stop(signal)
  }

  /** The version of the running program. */
  async version(): Promise<string> {
    return (await this.#post('/v3/maintenance/status')).version ?? ''
  }

  /** Copies the data while the program stands still. The copy is what a crash would leave. */
  async backUp(): Promise<void> {
    this.#daemon.signal('SIGSTOP')
    await cp(join(this.#dir, DATA), join(this.#dir, BACKUP), { recursive: true })
    this.#daemon.signal('SIGCONT')
  }

  /** The program must not run. */
  async restore(): Promise<void> {
    await rm(join(this.#dir, DATA), { recursive: true })
    await rename(join(this.#dir, BACKUP), join(this.#dir, DATA))
  }

  async put(key: string, text: string): Promise<void> {
    await this.#post('/v3/kv/put', { key: btoa(key), value: Buffer.from(text).toString('base64') })
  }

  /** Removes every revision that a client may know: adds a new one, and compacts all earlier ones. */
  async forget(): Promise<void> {
    const { header } = await this.#post('/v3/kv/put', { key: btoa('forgotten') })
    await this.#post('/v3/kv/compaction', { revision: header.revision, physical: true })
  }

  /** Calls etcd's gRPC API through its JSON gateway. */
  async #post(path: string, body: object = {}): Promise<EtcdReply> {
    const { promise, resolve, reject } = Promise.withResolvers<EtcdReply>()
    const call = request({ socketPath: this.#sockets[0], path, method: 'POST' }, (response) => {
      json(response).then((reply) => {
        if (response.statusCode === 200) resolve(reply as EtcdReply)
        else reject(new Error(`etcd ${path}: ${JSON.stringify(reply)}`))
      }, reject)
    })
    call.on('error', reject).end(JSON.stringify(body))
    return await promise
  }
}

interface EtcdReply {
  readonly header: { readonly revision: string }
  readonly leader?: string
  readonly version?: string
}

const FLAGS = [
  '--name=test',
  `--data-dir=${DATA}`,
  `--listen-client-urls=unix://${CLIENTS}`,
  `--advertise-client-urls=unix://${CLIENTS}`,
  `--listen-peer-urls=unix://${MEMBERS}`,
  `--initial-advertise-peer-urls=unix://${MEMBERS}`,
  `--initial-cluster=test=unix://${MEMBERS}`,
  // A single member waits this long before it elects itself. Shorter times cost an idle etcd much processor time.
  '--heartbeat-interval=50',
  '--election-timeout=250',
  // Test data need not survive a power failure, and waiting for a busy disk would slow down every write.
  '--unsafe-no-fsync',
]
