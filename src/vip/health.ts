// Asks the API server of this node whether it is ready, and turns the answers into its health.

import http from 'node:http'
import https from 'node:https'
import { checkServerIdentity, createSecureContext, type SecureContext } from 'node:tls'
import { describe } from '../net/describe.ts'
import { readText } from '../program/user-text.ts'
import { API_LEVELS, type ApiLevel } from './election.ts'
import type { VipFlags } from './flags.ts'

export interface ApiCheck {
  readonly result: 'passed' | 'failed' | 'refused'
  readonly level: ApiLevel
  /** Absent after a pass. */
  readonly why?: string
}

export interface ApiHealth {
  readonly level: ApiLevel
  /** The last three, the latest first. */
  readonly checks: readonly [ApiCheck, ...ApiCheck[]]
}

export const UNCHECKED: ApiHealth = {
  level: 'dead',
  checks: [{ result: 'failed', level: 'dead', why: 'not checked yet' }],
}

const TIMEOUT_MS = 2_000
const BODY_MAX = 16_384

/** Two better checks in a row raise the level. Three worse ones lower it, and so does one rejected connection. */
export function stepApiHealth(before: ApiHealth, last: ApiCheck): ApiHealth {
  const checks = [last, ...before.checks.slice(0, 2)] as const
  if (last.level === 'dead') return { level: 'dead', checks }
  const seen = checks.map(({ level }) => API_LEVELS.indexOf(level))
  const raised = Math.min(API_LEVELS.indexOf(before.level), Math.max(...seen.slice(0, 2)))
  return { level: API_LEVELS[Math.max(raised, Math.min(...seen))]!, checks }
}

type HealthFlags = Pick<VipFlags, 'healthUrl' | 'healthCa' | 'healthCert' | 'healthKey'>

/** Keeps its connection, because a handshake would cost more than everything else that the process does. */
export class ApiChecker implements Disposable {
  readonly #flags: HealthFlags
  readonly #protocol: typeof http | typeof https
  readonly #agent: http.Agent
  /** Dropped with a failed connection: kubeadm may write the files later, and renews them. Node keeps connections by context. */
  #context: SecureContext | Error | undefined
  /** Counts the answers and TLS handshakes of all checks. A slow server still has them, and one that hangs does not. */
  #signsOfLife = 0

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
    if (this.#protocol === https) this.#context ??= readContext(this.#flags)
    const [context, signsBefore] = [this.#context, this.#signsOfLife]
    try {
      // Without the files, the check trusts no server, but still finds out whether one is there.
      await this.#ask(context instanceof Error ? createSecureContext({ ca: [] }) : context)
      return { result: 'passed', level: 'ready' }
    } catch (error) {
      const { code = '' } = error as NodeJS.ErrnoException
      if (code !== NOT_READY) this.#context = undefined
      const hint = /CERT|SIGNATURE/.test(code) ? '; is --health-ca the CA of the API server?' : ''
      const why = context instanceof Error ? describe(context) : describe(error) + hint
      if (code === 'ECONNREFUSED') return { result: 'refused', level: 'dead', why }
      const isAlive = this.#signsOfLife > signsBefore || /CERT|SIGNATURE|SSL|EPROTO/.test(code)
      return { result: 'failed', level: isAlive ? 'answering' : 'silent', why }
    }
  }

  [Symbol.dispose](): void {
    this.#agent.destroy()
  }

  async #ask(secureContext: SecureContext | undefined): Promise<void> {
    const options = { agent: this.#agent, secureContext }
    const { promise, resolve, reject } = Promise.withResolvers<void>()
    const request = this.#protocol.get(this.#flags.healthUrl, options, (response) => {
      const { statusCode = 0, socket } = response
      this.#signsOfLife++
      let body = ''
      response.on('data', (chunk: Buffer) => {
        if (body.length < BODY_MAX) body += chunk
      })
      response.on('error', reject).on('end', () => {
        if (statusCode === 200) return resolve()
        // The connection would keep a client certificate that has expired.
        if (isDenied(statusCode)) socket.destroy()
        const code = isDenied(statusCode) ? undefined : NOT_READY
        reject(Object.assign(new Error(printStatus(statusCode, body)), { code }))
      })
    })
    request.on('error', reject).on('socket', (socket) => {
      if (!request.reusedSocket) socket.once('secureConnect', () => this.#signsOfLife++)
    })
    const giveUp = () => request.destroy(new Error(`no answer within ${TIMEOUT_MS / 1000} s`))
    using _timer = setTimeout(giveUp, TIMEOUT_MS)
    await promise
  }
}

/** The code of an answer after which the connection stays open. */
const NOT_READY = 'NOT_READY'

const isDenied = (status: number): boolean => status === 401 || status === 403

function printStatus(status: number, body: string): string {
  if (isDenied(status)) {
    return `status ${status}; name a client certificate that the server accepts in --health-cert and --health-key`
  }
  const failed = [...body.matchAll(/^\[-\]([\w/-]{1,80})/gm)].map(([, name]) => name).slice(0, 4)
  return `status ${status}${failed.length > 0 ? `, because of ${failed.join(', ')}` : ''}`
}

function readContext({ healthCa, healthCert, healthKey }: HealthFlags): SecureContext | Error {
  const [ca, cert, key] = [healthCa, healthCert, healthKey]
  try {
    const read = (path: string): string | undefined => (path ? readText(path) : undefined)
    return createSecureContext({ ca: read(ca), cert: read(cert), key: read(key) })
  } catch (cause) {
    return new Error(`cannot use --health-ca${cert && ', --health-cert or --health-key'}`, {
      cause,
    })
  }
}
