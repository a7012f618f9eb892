// Runs members of a gossip ring on loopback, each with its own address. Ferrule's members run in this
// process, those of hashicorp/memberlist as separate programs. Both have the same interface.
import assert from 'node:assert/strict'
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { type Members, openMembers } from '../../../src/membership/members.ts'
import { GOSSIP_PROFILES } from '../../../src/membership/settings.ts'
import { deriveKey, hashKey, type KeyBytes } from '../../../src/membership/wire/seal.ts'
import { address as parsed } from '../../../src/net/address.ts'
import { openLog } from '../../../src/program/log.ts'
import { eventually } from '../../support/harness/eventually.ts'
import { elect } from '../../support/objects/hash-election.ts'

/** Not the default port, which may be in use on this machine. */
export const GOSSIP_PORT = 17_946
const SERVICES = Array.from({ length: 100 }, (_, i) => parsed(`203.0.113.${i}`))

export interface Member extends AsyncDisposable {
  readonly name: string
  /** The names of all members that this one sees alive, sorted. */
  members(): readonly string[]
  /** The metadata that each of them announced, by name. */
  metas(): Readonly<Record<string, string>>
  /** The owner of each of a hundred addresses, elected from `members`. */
  owners(): readonly string[]
  join(addresses: readonly string[]): void
  /** Announces that it leaves, then ends. */
  leave(): Promise<void>
  /** Ends without announcing it. */
  kill(): Promise<void>
}

export interface MemberOptions {
  readonly name: string
  readonly address: string
  readonly secret: string
  /** Needed where two members share an address. */
  readonly port?: number
  readonly keyBytes?: KeyBytes
  readonly fastDetector?: boolean
  /** Only for the Go program: the key as MetalLB makes it since v0.16. */
  readonly isKeyHashed?: boolean
  /** Only for Ferrule's members; the Go program announces no metadata. */
  readonly meta?: string
}

export class FerruleMember implements Member {
  readonly name: string
  readonly running: Members
  #isGone = false

  private constructor(name: string, running: Members) {
    this.name = name
    this.running = running
  }

  static async open(options: MemberOptions): Promise<FerruleMember> {
    const { name, address, secret, port = GOSSIP_PORT, meta = '', ...rest } = options
    const running = await openMembers({
      name,
      bindAddress: address,
      port,
      secret: Buffer.from(secret),
      ...rest,
      meta: Buffer.from(meta),
      settings: GOSSIP_PROFILES.LAN,
      log: openLog('none'),
    })
    return new FerruleMember(name, running)
  }

  members(): readonly string[] {
    return [...this.running.alive()]
  }

  metas(): Readonly<Record<string, string>> {
    const alive = this.running.alive()
    const present = this.running.list().filter(({ name }) => alive.has(name))
    return Object.fromEntries(present.map(({ name, meta }) => [name, meta]))
  }

  owners(): readonly string[] {
    const members = this.members()
    return SERVICES.map((service) => elect(members, service)[0] ?? '')
  }

  join(addresses: readonly string[]): void {
    this.running.join(addresses)
  }

  async leave(): Promise<void> {
    await this.running.leave()
    await this.kill()
  }

  async kill(): Promise<void> {
    this.#isGone = true
    await this.running[Symbol.asyncDispose]()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (!this.#isGone) await this.kill()
  }
}

interface Line {
  readonly event: string
  readonly node?: string
  readonly error?: string
  readonly members: readonly string[]
  readonly metas: Readonly<Record<string, string>>
  readonly owners: readonly string[]
}

export class GoMember implements Member {
  readonly name: string
  readonly lines: Line[] = []
  readonly #child: ChildProcess
  #log = ''

  private constructor(name: string, child: ChildProcess) {
    this.name = name
    this.#child = child
    createInterface({ input: child.stdout! }).on('line', (text) => {
      this.lines.push(JSON.parse(text) as Line)
    })
    child.stderr!.on('data', (chunk) => {
      this.#log += chunk
    })
  }

  static async open(program: string, options: MemberOptions): Promise<GoMember> {
    const { name, address, secret, port = GOSSIP_PORT, keyBytes = 32, isKeyHashed } = options
    const bytes = Buffer.from(secret)
    const derived = isKeyHashed ? hashKey(bytes) : deriveKey(bytes, keyBytes)
    const key = secret === '' ? '' : Buffer.from(derived)
    const flags = ['-name', name, '-bind', address, '-port', String(port)]
    const child = spawn(program, [...flags, '-key', key.toString('hex')])
    const member = new GoMember(name, child)
    await member.#waitFor('ready')
    return member
  }

  members(): readonly string[] {
    return this.lines.at(-1)?.members ?? []
  }

  metas(): Readonly<Record<string, string>> {
    return this.lines.at(-1)?.metas ?? {}
  }

  owners(): readonly string[] {
    return this.lines.at(-1)?.owners ?? []
  }

  /** Its standard error. */
  log(): string {
    return this.#log
  }

  join(addresses: readonly string[]): void {
    this.joinEndpoints(addresses.map((address) => `${address}:${GOSSIP_PORT}`))
  }

  /** Like `join`, with a port for each address. */
  joinEndpoints(targets: readonly string[]): void {
    this.#child.stdin!.write(`join ${targets.join()}\n`)
  }

  async leave(): Promise<void> {
    this.#child.stdin!.write('leave\n')
    assert.equal((await this.#waitFor('leave', (line) => line.node === undefined)).error, undefined)
    await this.kill()
  }

  async kill(): Promise<void> {
    const gone = once(this.#child, 'exit')
    this.#child.kill('SIGKILL')
    await gone
  }

  isRunning(): boolean {
    return this.#child.exitCode === null && this.#child.signalCode === null
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.isRunning()) await this.kill()
  }

  #waitFor(event: string, fits: (line: Line) => boolean = () => true): Promise<Line> {
    return eventually(() => {
      const line = this.lines.find((one) => one.event === event && fits(one))
      assert.ok(line, `${this.name} printed no "${event}"; its log:\n${this.#log}`)
      return line
    })
  }
}

/** Waits until every member sees exactly this ring, then checks that all of them elect the same owners. */
export async function agreed(ring: readonly Member[], withinMs = 30_000): Promise<void> {
  const names = ring.map(({ name }) => name).sort()
  await eventually(() => {
    for (const member of ring) assert.deepEqual(member.members(), names, member.name)
  }, withinMs)
  for (const member of ring) assert.deepEqual(member.owners(), ring[0]!.owners(), member.name)
}
