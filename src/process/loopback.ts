// Asks a speaker or controller of this machine over loopback, for the commands that look at a node. People run these
// commands when something hangs, so time and size of an answer are limited.
import { request } from 'node:http'

export interface LoopbackRequest {
  readonly port: number
  /** The port to ask when nothing listens on the first. */
  readonly elsePort?: number
  readonly path: string
  readonly bytesMax: number
}

/** The plan of ten thousand Services takes 0.1 s. */
const TIMEOUT_MS = 3_000

/** The port of a speaker that reads a folder. It does not open the health port. */
export const FOLDER_PORT = 9120

export async function askLoopback(asked: LoopbackRequest): Promise<string> {
  const { port, elsePort } = asked
  try {
    return await askOn(port, asked)
  } catch (error) {
    if (!isConnectionRefused(error) || elsePort === undefined) throw error
    return await askOn(elsePort, asked).catch((second: unknown) => {
      // Nothing listens on either port. The user knows the first one.
      throw isConnectionRefused(second) ? error : second
    })
  }
}

const isConnectionRefused = (error: unknown): boolean =>
  ((error as Error).cause as NodeJS.ErrnoException | undefined)?.code === 'ECONNREFUSED'

async function askOn(port: number, { path, bytesMax }: LoopbackRequest): Promise<string> {
  const where = `http://127.0.0.1:${port}${path}`
  const signal = AbortSignal.timeout(TIMEOUT_MS)
  try {
    const { status, text } = await ask(where, bytesMax, signal)
    if (status !== 200) throw new Error(`${status} ${text.slice(0, 200).trim()}`)
    return text
  } catch (cause) {
    const why = signal.aborted ? new Error(`no answer within ${TIMEOUT_MS / 1000} s`) : cause
    throw new Error(where, { cause: why })
  }
}

function ask(where: string, bytesMax: number, signal: AbortSignal) {
  return new Promise<{ status: number; text: string }>((resolve, reject) => {
    const outgoing = request(where, { signal, agent: false }, (response) => {
      const chunks: Buffer[] = []
      let size = 0
      response.on('data', (chunk: Buffer) => {
        size += chunk.length
        if (size > bytesMax) response.destroy(new Error(`an answer of more than ${bytesMax} bytes`))
        chunks.push(chunk)
      })
      response.on('error', reject)
      response.on('end', () => {
        resolve({ status: response.statusCode ?? 0, text: Buffer.concat(chunks).toString() })
      })
    })
    outgoing.on('error', reject)
    outgoing.end()
  })
}
