// Runs layer2-node.ts in a network namespace and sends it commands. Also reads what a client on the same LAN
// sees, with arping and from the kernel's neighbor table.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { execa } from 'execa'
import type { TaskOptions } from '../../../bench/layer2-client.ts'
import { address } from '../../../src/net/address.ts'
import type { Netns } from '../../../tools/lab/netns.ts'
import { endProcess } from '../../../tools/lab/process.ts'
import type { Announced, Command, NodeOptions, State } from './layer2-node.ts'

const PROGRAM = join(import.meta.dirname, 'layer2-node.ts')
const CLIENT = join(import.meta.dirname, '../../../bench/layer2-client.ts')

export class Responding implements AsyncDisposable {
  readonly #child
  readonly #pending = new Map<number, PromiseWithResolvers<unknown>>()
  readonly #ready = Promise.withResolvers<void>()
  #nextId = 0
  /** Its log, one JSON line per entry. */
  readonly logged: { readonly event?: string; readonly msg: string }[] = []
  /** Its standard error. */
  complaint = ''
  readonly ended: Promise<[code: number | null, signal: NodeJS.Signals | null]>

  constructor(argv: readonly string[]) {
    const [file = '', ...args] = argv
    this.#child = spawn(file, args, { stdio: ['pipe', 'pipe', 'pipe'] })
    this.ended = once(this.#child, 'exit') as typeof this.ended
    createInterface({ input: this.#child.stdout }).on('line', (line) => this.#receive(line))
    this.#child.stderr.on('data', (chunk) => {
      this.complaint += chunk
    })
    // Writing to a process that has ended fails here. Callers learn about the end from `ended`.
    this.#child.stdin.on('error', () => {})
    this.#ready.promise.catch(() => {})
    void this.ended.then(() => {
      const error = new Error(`the responder ended: ${this.complaint}`)
      this.#ready.reject(error)
      for (const { reject } of this.#pending.values()) reject(error)
    })
  }

  get pid(): number {
    return this.#child.pid!
  }

  ready(): Promise<void> {
    return this.#ready.promise
  }

  apply(...addresses: readonly Announced[]): Promise<unknown> {
    return this.#send({ do: 'apply', addresses })
  }

  state(): Promise<State> {
    return this.#send({ do: 'state' }) as Promise<State>
  }

  async linkNamed(name: string) {
    return (await this.state()).links.find((link) => link.name === name)
  }

  /** Resolves when the file exists and the main thread runs again. */
  hang(until: string): Promise<unknown> {
    return this.#send({ do: 'hang', until })
  }

  exclude(...patterns: readonly string[]): Promise<unknown> {
    return this.#send({ do: 'exclude', patterns })
  }

  run(what: Exclude<Command['do'], 'apply' | 'state' | 'hang' | 'exclude'>): Promise<unknown> {
    return this.#send({ do: what })
  }

  /** Sends a command that ends the process before it can answer. */
  runLast(what: Command['do']): void {
    this.#send({ do: what } as Command).catch(() => {})
  }

  signal(signal: NodeJS.Signals): void {
    this.#child.kill(signal)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await endProcess(this.pid)
  }

  #send(command: Command): Promise<unknown> {
    const id = this.#nextId++
    const pending = Promise.withResolvers<unknown>()
    this.#pending.set(id, pending)
    this.#child.stdin.write(`${JSON.stringify({ id, ...command })}\n`)
    return pending.promise
  }

  #receive(line: string): void {
    const message = JSON.parse(line)
    if (message.ready) this.#ready.resolve()
    else if ('msg' in message) this.logged.push(message)
    else if ('error' in message) this.#pending.get(message.id)?.reject(new Error(message.error))
    else this.#pending.get(message.id)?.resolve(message.answer)
  }
}

/** `before` is a command that starts the program, for example as another user or with fewer capabilities. */
export async function startResponding(
  netns: Netns,
  options: NodeOptions = {},
  before: readonly string[] = [],
): Promise<Responding> {
  const argv = [...before, process.execPath, PROGRAM, JSON.stringify(options)]
  const responding = new Responding(netns.command(argv))
  await responding.ready()
  return responding
}

/** Sends one ARP request. Returns the MAC address of the machine that answers, in lower case. */
export async function whoHas(client: Netns, target: string, device = 'eth0') {
  const argv = client.command(['arping', '-f', '-c', '1', '-w', '1', '-I', device, target])
  const [file = '', ...args] = argv
  const { stdout } = await execa(file, args, { reject: false })
  return /\[([0-9A-F:]{17})\]/.exec(stdout)?.[1]?.toLowerCase()
}

/** Sends two ARP requests to all. Returns the MAC addresses of all machines and interfaces that answer. */
export async function everyAnswer(client: Netns, target: string, device = 'eth0') {
  const argv = client.command(['arping', '-b', '-c', '2', '-w', '3', '-I', device, target])
  const [file = '', ...args] = argv
  const { stdout } = await execa(file, args, { reject: false })
  const answers = [...stdout.matchAll(/\[([0-9A-F:]{17})\]/g)].map(([, mac]) => mac!.toLowerCase())
  return [...new Set(answers)]
}

interface Flood extends AsyncDisposable {
  /** The standard error of the program that sends. */
  complaint: string
}

/** Sends ARP requests as fast as they are answered, until the result is disposed of, at most for a minute. */
export async function flood(client: Netns, target: string): Promise<Flood> {
  const targets = [Number(address(target).bits)]
  const options: TaskOptions = {
    task: { kind: 'flood', targets, forMs: 60_000 },
    index: Number(await client.exec(['cat', '/sys/class/net/eth0/ifindex'])),
    mac: await macIn(client, 'eth0'),
  }
  const [file = '', ...args] = client.command([process.execPath, CLIENT, JSON.stringify(options)])
  const child = spawn(file, args, { stdio: ['ignore', 'ignore', 'pipe'] })
  const flooding = { complaint: '', [Symbol.asyncDispose]: () => endProcess(child.pid!) }
  child.stderr.on('data', (chunk) => {
    flooding.complaint += chunk
  })
  return flooding
}

/** Writes a wrong MAC address into the client's neighbor table, so that only an announcement corrects it. */
export async function mislead(client: Netns, target: string, device = 'eth0'): Promise<void> {
  await client.ip(`neigh replace ${target} lladdr 02:00:00:00:00:99 dev ${device} nud stale`)
}

export interface Neighbor {
  readonly lladdr?: string
  readonly state: readonly string[]
}

export async function neighborOf(client: Netns, target: string, device = 'eth0') {
  const text = await client.exec(['ip', '-j', 'neigh', 'show', 'to', target, 'dev', device])
  return (JSON.parse(text || '[]') as Neighbor[])[0]
}

export async function macIn(netns: Netns, device: string): Promise<string> {
  const text = await netns.exec(['ip', '-j', 'link', 'show', 'dev', device])
  const [link] = JSON.parse(text) as { address: string }[]
  assert.ok(link)
  return link.address
}
