// A client that connects to addresses again and again, and prints the name of the node that answers as JSON
// lines. It runs as a separate process in the client's network namespace.
//   node test/containerlab/support/tcp-caller.ts 192.0.2.200 2001:db8:2::200
import { connect } from 'node:net'
import { letTimePass } from '../../support/harness/duration.ts'

/** Short enough to measure a failover, and much longer than an answer on a LAN takes. */
const GIVE_UP_MS = 100
const PAUSE_MS = 10

export interface Answer {
  /** Milliseconds since 1970, with fractions. */
  readonly at: number
  readonly address: string
  /** The node that answered. */
  readonly from: string
}

async function callForever(address: string): Promise<never> {
  for (;;) {
    const from = await call(address)
    const at = performance.timeOrigin + performance.now()
    if (from) process.stdout.write(`${JSON.stringify({ at, address, from } satisfies Answer)}\n`)
    await letTimePass('pace', PAUSE_MS)
  }
}

/** Returns the text of the answer, or an empty text when no node answers. */
function call(address: string): Promise<string> {
  return new Promise((resolve) => {
    let text = ''
    const socket = connect(80, address)
    socket.setEncoding('utf8')
    socket.setTimeout(GIVE_UP_MS, () => socket.destroy())
    socket.on('data', (part) => {
      text += part
    })
    // The kind of error does not matter: there was no answer.
    socket.on('error', () => socket.destroy())
    socket.on('close', () => resolve(text))
  })
}

await Promise.all(process.argv.slice(2).map(callForever))
