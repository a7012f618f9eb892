// Asks the API server of this node whether it is ready, and turns the answers into its health.
import { readFileSync } from 'node:fs'
import http from 'node:http'
import https from 'node:https'
import { checkServerIdentity, createSecureContext, type SecureContext } from 'node:tls'
import { describe } from '../net/describe.ts'
import type { VipFlags } from './flags.ts'

export interface ApiCheck {
  readonly result: 'passed' | 'failed' | 'refused'
  /** Absent after a pass. */
  readonly why?: string
}

export interface ApiHealth {
  readonly isHealthy: boolean
  readonly last: ApiCheck
  /** The number of checks in a row with the result of the last one. */
  readonly streak: number
}

export const UNCHECKED: ApiHealth = {
  isHealthy: false,
  last: { result: 'failed', why: 'not checked yet' },
  streak: 0,
}

/** So many equal results in a row decide. */
const STREAKS = { passed: 2, failed: 3, refused: 1 }
const TIMEOUT_MS = 2_000
const BODY_MAX = 16_384

export function stepApiHealth(before: ApiHealth, last: ApiCheck): ApiHealth {
  const streak = last.result === before.last.result ? before.streak + 1 : 1
  const isHealthy = streak >= STREAKS[last.result] ? last.result === 'passed' : before.isHealthy
  return { isHealthy, last, streak }
}

type HealthFlags = Pick<VipFlags, 'healthUrl' | 'healthCa' | 'healthCert' | 'healthKey'>

/** Keeps its connection, because a handshake would cost more than everything else that the process does. */
export class ApiChecker implements Disposable {
  readonly #flags: HealthFlags
  readonly #protocol: typeof http | typeof https
  readonly #agent: http.Agent
  /** Dropped after each failure: kubeadm may write the files later, and renews them. */
  #context: SecureContext | undefined

  constructor(flags: HealthFlags) {
    this.#flags = flags
    this.#protocol = flags.healthUrl.protocol === 'https:' ? https : http
    this.#agent = new this.#protocol.Agent({
      keepAlive: true,
      maxFreeSockets: 1,
      maxCachedSessions: 0,
      // kubeadm's certificate lacks 127.0.0.1, but that of every API server has the name `kubernetes`.
      checkServerIdentity: (host, peer) =>
        checkServerIdentity('kubernetes', peer) && checkServerIdentity(host, peer),
    })
  }

  async check(): Promise<ApiCheck> {
    try {
      await this.#ask()
      return { result: 'passed' }
    } catch (error) {
      this.#context = undefined
      const { code = '' } = error as NodeJS.ErrnoException
      const hint = /CERT|SIGNATURE/.test(code) ? '; is --health-ca the CA of the API server?' : ''
      return { result: code === 'ECONNREFUSED' ? 'refused' : 'failed', why: describe(error) + hint }
    }
  }

  [Symbol.dispose](): void {
    this.#agent.destroy()
  }

  async #ask(): Promise<void> {
    if (this.#protocol === https) this.#context ??= readContext(this.#flags)
    const options = { agent: this.#agent, secureContext: this.#context }
    const { promise, resolve, reject } = Promise.withResolvers<void>()
    const request = this.#protocol.get(this.#flags.healthUrl, options, (response) => {
      const { statusCode = 0, socket } = response
      let body = ''
      response.on('data', (chunk: Buffer) => {
        if (body.length < BODY_MAX) body += chunk
      })
      response.on('error', reject).on('end', () => {
        if (statusCode === 200) return resolve()
        // The connection would keep a client certificate that has expired.
        if (isDenied(statusCode)) socket.destroy()
        reject(new Error(printStatus(statusCode, body)))
      })
    })
    request.on('error', reject)
    const giveUp = () => request.destroy(new Error(`no answer within ${TIMEOUT_MS / 1000} s`))
    using _timer = setTimeout(giveUp, TIMEOUT_MS)
    await promise
  }
}

const isDenied = (status: number): boolean => status === 401 || status === 403

function printStatus(status: number, body: string): string {
  if (isDenied(status)) {
    return `status ${status}; name a client certificate that the server accepts in --health-cert and --health-key`
  }
  const failed = [...body.matchAll(/^\[-\]([\w/-]{1,80})/gm)].map(([, name]) => name).slice(0, 4)
  return `status ${status}${failed.length > 0 ? `, because of ${failed.join(', ')}` : ''}`
}

function readContext({ healthCa, healthCert, healthKey }: HealthFlags): SecureContext {
  const [ca, cert, key] = [healthCa, healthCert, healthKey]
  try {
    const read = (path: string): Buffer | undefined => (path ? readFileSync(path) : undefined)
    return createSecureContext({ ca: read(ca), cert: read(cert), key: read(key) })
  } catch (cause) {
    throw new Error(`cannot use --health-ca${cert && ', --health-cert or --health-key'}`, { cause })
  }
}
