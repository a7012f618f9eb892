// The direct connection between the leading controller and a stand-by, over HTTP on a port that the leader has open anyway.
// The stand-by proves with a signature that it has received each answer. It asks for a standing connection (leader-line.ts).
// If a proxy rejects that, the leader gets a few questions a second, each with the proof for the answer before.
// `election.ts` decides what follows from it. A Pod that can reach the port can neither forge a proof nor prevent one.
import {
  createHmac,
  createPublicKey,
  generateKeyPairSync,
  type KeyObject,
  randomBytes,
  sign,
  verify,
} from 'node:crypto'
import { Agent, get } from 'node:http'
import type { Duplex } from 'node:stream'
import { text } from 'node:stream/consumers'
import { setTimeout as delay } from 'node:timers/promises'
import { UPGRADE_PROTOCOL } from '../../http/routes.ts'
import { type LeaderHeard, type LeaderSeen, SILENT_MS } from './election.ts'
import { followLeaderLine } from './leader-line.ts'

export const LEADER_PATH = '/leader'
const ASK_MS = 250
/** While the leader has not answered yet: a firewall may be between the controllers. */
const ASK_UNANSWERED_MS = 5_000
const ANSWER_MAX = 200

/** The leader's side. */
export class LeaderAnswers {
  readonly #secret = randomBytes(32)
  #standBy: { readonly key: string; readonly publicKey: KeyObject | undefined } | undefined
  heard: LeaderHeard | undefined

  /** The key of the stand-by in the Lease. Proofs with other keys have no effect. */
  expect(key: string | undefined): void {
    if (this.#standBy?.key === key) return
    this.heard = undefined
    this.#standBy = key === undefined ? undefined : { key, publicKey: publicKeyOf(key) }
  }

  next(): string {
    return this.#signed(performance.now())
  }

  /** The answer contains its time, so that the leader need not remember its answers. */
  #signed(at: number): string {
    return `${at}-${createHmac('sha256', this.#secret).update(`${at}`).digest('hex')}`
  }

  /** True if the proof is good. */
  check(answer: string, proof: string): boolean {
    const at = Number.parseFloat(answer)
    const { key, publicKey } = this.#standBy ?? {}
    if (!key || !publicKey || answer !== this.#signed(at)) return false
    if (!verify(null, Buffer.from(answer), publicKey, Buffer.from(proof, 'base64url'))) return false
    if (!this.heard || this.heard.at < at) this.heard = { key, at }
    return true
  }
}

/** The Lease has the 32 bytes of an Ed25519 key. Undefined for any other text that somebody wrote there. */
function publicKeyOf(x: string): KeyObject | undefined {
  try {
    return createPublicKey({ format: 'jwk', key: { kty: 'OKP', crv: 'Ed25519', x } })
  } catch {
    return undefined
  }
}

export interface LeaderWatchOptions {
  /** `host:port` */
  readonly address: string
  /** The leader does not answer although it did before. Called at each attempt until it is silent. */
  readonly onLost: () => void
}

/** The stand-by's side, until the leader falls silent. */
export class LeaderWatch implements Disposable {
  readonly address: string
  readonly #onLost: () => void
  readonly #keys = generateKeyPairSync('ed25519')
  readonly #key = this.#keys.publicKey.export({ format: 'jwk' }).x!
  readonly #agent = new Agent({ keepAlive: true, maxSockets: 1 })
  readonly #stop = new AbortController()
  #heardAt: number | undefined
  #isSilent = false
  /** False once a proxy between the controllers has rejected an upgrade. */
  #mayUpgrade = true

  constructor({ address, onLost }: LeaderWatchOptions) {
    this.address = address
    this.#onLost = onLost
    void this.#run()
  }

  /** Undefined until the leader has answered. */
  seen(): LeaderSeen | undefined {
    if (this.#heardAt === undefined) return undefined
    // Stays true. A claim of the Lease may be under way, and a proof would let the old leader write again.
    this.#isSilent ||= performance.now() - this.#heardAt >= SILENT_MS
    return { key: this.#key, isSilent: this.#isSilent }
  }

  [Symbol.dispose](): void {
    this.#stop.abort()
    this.#agent.destroy()
  }

  async #run(): Promise<void> {
    const { signal } = this.#stop
    let answer = ''
    while (!signal.aborted && !this.seen()?.isSilent) {
      try {
        const next = await this.#ask(answer)
        if (typeof next !== 'string') await this.#follow(next)
        else if (this.#hear()) answer = next
      } catch {
        if (this.#heardAt !== undefined && !signal.aborted) this.#onLost()
      }
      await delay(this.#pauseMs(), undefined, { signal }).catch(() => {})
    }
    if (!signal.aborted) this.#onLost()
    this.#agent.destroy()
  }

  /** False if the answer comes too late. */
  #hear(): boolean {
    if (this.seen()?.isSilent) return false
    this.#heardAt = performance.now()
    return true
  }

  #sign(answer: string): string {
    const bytes = Buffer.from(answer.slice(0, ANSWER_MAX))
    return sign(null, bytes, this.#keys.privateKey).toString('base64url')
  }

  async #follow(socket: Duplex): Promise<never> {
    await followLeaderLine(socket, {
      prove: (answer) => (this.#hear() ? this.#sign(answer) : undefined),
      leftMs: () => this.#leftMs(),
      signal: this.#stop.signal,
    })
    throw new Error('the connection to the leader has ended')
  }

  #pauseMs(): number {
    return this.#heardAt === undefined ? ASK_UNANSWERED_MS : Math.min(ASK_MS, this.#leftMs())
  }

  /** The time until the leader counts as silent. */
  #leftMs(): number {
    return Math.max(
      1,
      Math.ceil((this.#heardAt ?? performance.now()) + SILENT_MS - performance.now()),
    )
  }

  /** Resolves to the next answer, or to the standing connection. */
  async #ask(answer: string): Promise<string | Duplex> {
    const url = new URL(`http://${this.address}${LEADER_PATH}`)
    url.search = `${new URLSearchParams({ answer, proof: this.#sign(answer) })}`
    const signal = AbortSignal.any([this.#stop.signal, AbortSignal.timeout(this.#leftMs())])
    const headers = this.#mayUpgrade ? { connection: 'Upgrade', upgrade: UPGRADE_PROTOCOL } : {}
    const { promise, resolve, reject } = Promise.withResolvers<string | Duplex>()
    const request = get(url, { agent: this.#agent, headers, signal }, (response) => {
      const { statusCode } = response
      if (statusCode !== 200 && statusCode !== 503) this.#mayUpgrade = false
      if (statusCode === 200)
        text(response).then((all) => resolve(all.slice(0, ANSWER_MAX)), reject)
      else response.resume().once('end', () => reject(new Error(`${statusCode}`)))
    })
    request.once('error', reject).once('upgrade', (_response, socket, head) => {
      socket.unshift(head)
      resolve(socket)
    })
    return await promise
  }
}
