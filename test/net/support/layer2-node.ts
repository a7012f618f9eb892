// Runs only layer 2, as a process in a node's network namespace. responding.ts starts it with options in the
// first argument, and a test sends it commands as JSON lines.
import { existsSync } from 'node:fs'
import { flushCompileCache } from 'node:module'
import { createInterface } from 'node:readline'
import { type LastOwner, RANK_BYTES } from '../../../src/l2/layer2.ts'
import { type L2Options, openL2 } from '../../../src/l2/responder.ts'
import { address } from '../../../src/net/address.ts'
import { openLog } from '../../../src/program/log.ts'

// Node stores compiled code only at an orderly exit, and a signal ends this process.
flushCompileCache()

/** An address and its interfaces. Without interfaces, the address is announced on all of them. */
export type Announced = readonly [address: string, ...interfaces: string[]]

export type Command =
  | { readonly do: 'apply'; readonly addresses: readonly Announced[] }
  | { readonly do: 'exclude'; readonly patterns: readonly string[] }
  /** Blocks the main thread until the file exists. */
  | { readonly do: 'hang'; readonly until: string }
  | {
      readonly do:
        | 'start'
        | 'state'
        | 'announce-again'
        | 'close'
        | 'exit'
        | 'throw'
        | 'crash-worker'
        | 'toil'
    }

export interface NodeOptions extends Omit<L2Options, 'log' | 'entry'> {
  /** URL of a worker to run instead of the usual one. */
  readonly entry?: string
  readonly addresses?: readonly Announced[]
  readonly allNodesAlive?: boolean
  readonly hasOtherCandidates?: boolean
  /** The rank for all addresses, the lower the better. */
  readonly rank?: number
  readonly lastOwner?: LastOwner
  readonly nodeAddresses?: readonly string[]
}

const {
  entry,
  addresses = [],
  allNodesAlive = false,
  hasOtherCandidates = false,
  rank,
  lastOwner,
  nodeAddresses = [],
  ...options
} = JSON.parse(process.argv[2] ?? '{}') as NodeOptions
const log = openLog('info')
const l2 = await openL2({ ...options, log, ...(entry && { entry: new URL(entry) }) })
if (addresses.length > 0) await apply(addresses)
send({ ready: true })

for await (const line of createInterface({ input: process.stdin })) {
  const { id, ...command } = JSON.parse(line) as Command & { id: number }
  try {
    send({ id, answer: (await run(command)) ?? null })
  } catch (error) {
    send({ id, error: (error as Error).message })
  }
}

async function run(command: Command): Promise<unknown> {
  switch (command.do) {
    case 'apply':
      return await apply(command.addresses)
    case 'start':
      return await l2.start()
    case 'exclude':
      return l2.exclude(command.patterns)
    case 'announce-again':
      return l2.announceAgain()
    case 'close':
      return await l2[Symbol.asyncDispose]()
    case 'exit':
      return process.exit(3)
    case 'throw':
      setImmediate(() => {
        throw new Error('on purpose')
      })
      return undefined
    case 'crash-worker': {
      const channel = new BroadcastChannel('crash')
      channel.postMessage('now')
      channel.close()
      return undefined
    }
    case 'hang':
      while (!existsSync(command.until));
      return undefined
    case 'toil':
      keepBusy()
      return undefined
    case 'state':
      return stateOf()
  }
}

export type State = ReturnType<typeof stateOf>
function stateOf() {
  return {
    links: l2.links(),
    counters: l2.counters(),
    frames: l2.frames(),
    conflicts: l2.conflicts(),
    restarts: l2.restarts(),
  }
}

async function apply(all: readonly Announced[]): Promise<void> {
  await l2.apply(
    all.map(([text, ...interfaces]) => ({
      address: address(text),
      interfaces: interfaces.sort(),
      ...(rank !== undefined && { rank: new Uint8Array(RANK_BYTES).fill(rank) }),
      ...(lastOwner && { lastOwner }),
    })),
    { allNodesAlive, hasOtherCandidates, cluster: { mark: 0, nodeAddresses } },
  )
}

/** Keeps the main thread busy: it is free only between blocks of 50 ms. */
function keepBusy(): void {
  const end = performance.now() + 50
  while (performance.now() < end);
  setImmediate(keepBusy)
}

function send(message: object): void {
  process.stdout.write(`${JSON.stringify(message)}\n`)
}
