// Stands in for the API server of one node. The named file has its mode: `fails` concerns all requests, the others only /readyz.
import { existsSync, readFileSync } from 'node:fs'
import { createServer } from 'node:https'
import { flushCompileCache } from 'node:module'

// Node stores compiled code only at an orderly exit, and a signal ends this process.
flushCompileCache()

const path = process.argv[2]!
const STATUS_OF_CHECK: Record<string, number> = { unready: 500, denies: 401 }
const tls = { cert: readFileSync('server.crt'), key: readFileSync('server.key') }

createServer(tls, ({ url }, response) => {
  const mode = existsSync(path) ? readFileSync(path, 'utf8') : 'ready'
  if (mode === 'fails') response.writeHead(500).end()
  else if (url !== '/readyz') response.end()
  else if (mode === 'slow') setTimeout(() => response.end(), 2_500)
  else response.writeHead(STATUS_OF_CHECK[mode] ?? 200).end()
}).listen(6443)
