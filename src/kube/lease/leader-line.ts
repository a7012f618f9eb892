// The standing connection between the leader and its stand-by, to which a question of leader-watch.ts upgrades. The leader
// sends an answer twice a second, and the stand-by signs each one at once. So the proofs are as fresh as with four
// questions a second, each of which signs the answer before, and they cost no HTTP request.
import type { Duplex } from 'node:stream'
import { alignedMs } from '../../tasks/repeat.ts'

const ANSWER_EVERY_MS = 500

export interface LeaderSide {
  /** Undefined ends the connection. */
  readonly nextAnswer: () => string | undefined
  readonly onProof: (answer: string, proof: string) => void
}

/** The two sides take turns, so a stranger can have only two signatures a second checked. */
export function serveLeaderLine(socket: Duplex, { nextAnswer, onProof }: LeaderSide): void {
  let unproven: string | undefined
  let timer: NodeJS.Timeout | undefined
  const send = (): void => {
    unproven = nextAnswer()
    if (unproven === undefined) socket.destroy()
    else socket.write(unproven)
  }
  socket.on('data', (proof: Buffer) => {
    if (unproven === undefined) return void socket.destroy()
    onProof(unproven, proof.toString('latin1'))
    unproven = undefined
    timer = setTimeout(send, alignedMs(ANSWER_EVERY_MS))
  })
  socket.on('close', () => clearTimeout(timer))
  send()
}

export interface StandBySide {
  /** Undefined ends the connection. */
  readonly prove: (answer: string) => string | undefined
  /** How long the next answer may take. */
  readonly leftMs: () => number
  readonly signal: AbortSignal
}

/** Resolves when the connection has ended, for whatever reason. */
export async function followLeaderLine(socket: Duplex, side: StandBySide): Promise<void> {
  const { prove, leftMs, signal } = side
  const end = (): void => void socket.destroy()
  let timer = setTimeout(end, signal.aborted ? 0 : leftMs())
  signal.addEventListener('abort', end)
  socket.on('error', end).on('end', end)
  socket.on('data', (answer: Buffer) => {
    const proof = prove(answer.toString('latin1'))
    if (proof === undefined) return end()
    socket.write(proof)
    clearTimeout(timer)
    timer = setTimeout(end, leftMs())
  })
  if (!socket.destroyed) await new Promise((resolve) => socket.on('close', resolve))
  clearTimeout(timer)
  signal.removeEventListener('abort', end)
}
