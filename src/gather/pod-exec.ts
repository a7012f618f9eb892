// Runs a program in a container and returns its output, like `kubectl exec`: over a WebSocket through the
// API server, with limits on time and size.
import { once } from 'node:events'
import { Writable } from 'node:stream'
import type { KubeConfig } from '@kubernetes/client-node'
import { tlsOptionsOf } from '../kube/client/connection.ts'
import type { Access } from '../kube/client/credentials.ts'
import { TimeLimit } from '../tasks/time-limit.ts'

export interface PodProgram {
  readonly namespace: string
  readonly pod: string
  readonly container: string
  readonly argv: readonly string[]
}

export interface ExecLimits {
  readonly timeoutMs: number
  readonly bytesMax: number
}

/** Returns the output. Throws when the program cannot start or ends with a status other than 0. */
export async function execInPod(
  access: Access,
  { namespace, pod, container, argv }: PodProgram,
  { timeoutMs, bytesMax }: ExecLimits,
): Promise<string> {
  // Loaded on demand, because `must-gather --node` runs in the speaker's container and needs no WebSocket.
  const { Exec } = await import('@kubernetes/client-node/dist/exec.js')
  const [stdout, stderr] = [new BoundedOutput(bytesMax), new BoundedOutput(STDERR_MAX)]
  const ended = Promise.withResolvers<ExitStatus>()
  const exec = new Exec(configOf(access, timeoutMs))
  const deadline = performance.now() + timeoutMs
  const socket = await exec
    .exec(namespace, pod, container, [...argv], stdout, stderr, null, false, ended.resolve)
    .catch((cause: unknown) => {
      throw errorOfUpgrade(cause)
    })
  try {
    using limit = new TimeLimit(Math.max(0, deadline - performance.now()))
    socket.onclose = () => ended.reject(new Error('the connection ended before the program did'))
    const status = await Promise.race([
      ended.promise,
      once(limit.signal, 'abort').then(() => {
        throw new Error(`not done within ${timeoutMs / 1000} s`)
      }),
    ])
    if (status.status === 'Success') return stdout.text
    const said = stderr.text.trim() || stdout.text.trim().slice(0, STDERR_MAX)
    throw new Error([status.message, said].filter(Boolean).join(': '))
  } finally {
    socket.terminate()
  }
}

/** The library rejects with an event. Its error names only the HTTP status, so say what a 403 means. */
function errorOfUpgrade(cause: unknown): unknown {
  const error = (cause as { error?: Error }).error ?? cause
  const isForbidden = error instanceof Error && error.message.endsWith(' 403')
  return isForbidden ? new Error('no permission to run programs in Pods (pods/exec): 403') : error
}

const STDERR_MAX = 4096

interface ExitStatus {
  readonly status?: string | undefined
  readonly message?: string | undefined
}

/** The two methods of a KubeConfig that the library calls to open a socket. */
function configOf(access: Access, handshakeTimeout: number): KubeConfig {
  const { server } = access
  const config = {
    getCurrentCluster: () => ({
      name: '',
      server: `${server.origin}${server.pathname.replace(/\/$/, '')}`,
    }),
    applyToHTTPSOptions: async (options: object) => {
      const { headers, tls, agent } = await access.credentials()
      Object.assign(options, tlsOptionsOf(tls), {
        headers,
        handshakeTimeout,
        ...(agent ? { agent } : {}),
      })
    },
  }
  return config as unknown as KubeConfig
}

/** Keeps the first bytes and drops the rest. */
class BoundedOutput extends Writable {
  readonly #chunks: Buffer[] = []
  #left: number

  constructor(bytesMax: number) {
    super()
    this.#left = bytesMax
  }

  get text(): string {
    return Buffer.concat(this.#chunks).toString()
  }

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    const kept = chunk.subarray(0, this.#left)
    this.#left -= kept.length
    if (kept.length > 0) this.#chunks.push(kept)
    done()
  }
}
