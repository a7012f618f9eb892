// The log: one JSON object per line on stdout. Keys and level names are MetalLB's, because users have queries for
// them. A command opens the log and passes it on.
import pino, { type DestinationStream, type Logger } from 'pino'
import type { LogLevel } from '../api/specs/metallb.ts'
import { describe } from '../net/describe.ts'

export type Log = Pick<Logger, 'debug' | 'info' | 'warn' | 'error'> & { child: Logger['child'] }
/** The word for a process in the lines of the gossip and of layer 2. `ferrule vip` has members. */
export type ProcessRole = 'speaker' | 'member'
/** The log of a process. Its children change their level with it. */
export interface RootLog extends Log {
  setLevel(level: LogLevel): void
}

const PINO = { all: 'trace', debug: 'debug', info: 'info', warn: 'warn', error: 'error' } as const

/** Writes to stdout. Tests pass another destination. */
export function openLog(level: LogLevel, destination?: DestinationStream): RootLog {
  const children: Logger[] = []
  const options = {
    level: pinoLevel(level),
    // pino copies the level into each child. There are few children, and they live as long as the process.
    onChild: (child: Logger) => void children.push(child),
    base: null,
    messageKey: 'msg',
    errorKey: 'error',
    timestamp: () => `,"ts":"${new Date().toISOString().slice(0, 19)}Z"`,
    formatters: { level: (label: string) => ({ level: label }) },
    serializers: { error: describe },
  }
  // Writes without a buffer, because the last line before a crash matters most.
  const root = pino(options, destination ?? pino.destination({ fd: 1, sync: true }))
  const setLevel = (to: LogLevel): void => {
    for (const logger of [root, ...children]) logger.level = pinoLevel(to)
  }
  return Object.assign(root, { setLevel })
}

const pinoLevel = (level: LogLevel): string => (level === 'none' ? 'silent' : PINO[level])

export class FailureLog {
  readonly #log: Log
  #last = ''

  constructor(log: Log) {
    this.#log = log
  }

  /** Does not repeat the same failure at the next attempt. */
  failure({ error, delayMs }: { error: unknown; delayMs: number }): void {
    const text = describe(error)
    if (text === this.#last) return
    this.#last = text
    this.#log.error({ op: 'pass', error, retryMs: delayMs }, 'the pass failed; trying again')
  }

  success(): void {
    if (this.#last !== '') this.#log.info({ op: 'pass' }, 'the pass succeeds again')
    this.#last = ''
  }
}
