// A client of the API server's address. Opens a new connection every 50 ms, and prints the time and the status of each answer.
import { readFileSync } from 'node:fs'
import { get } from 'node:https'
import { createSecureContext } from 'node:tls'

const [url = '', caFile = '', token = ''] = process.argv.slice(2)
const secureContext = createSecureContext({ ca: readFileSync(caFile) })
const options = { agent: false, secureContext, headers: { authorization: `Bearer ${token}` } }
const print = (status = 0) => process.stdout.write(`${Date.now()} ${status}\n`)

setInterval(() => {
  get(url, { ...options, signal: AbortSignal.timeout(900) }, (response) => {
    print(response.statusCode)
    response.destroy()
  }).on('error', () => print())
}, 50)
