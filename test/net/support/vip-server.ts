// Stands in for the API server of one node. It answers with status 500 while the named file exists.
import { existsSync, readFileSync } from 'node:fs'
import { createServer } from 'node:https'

const tls = { cert: readFileSync('server.crt'), key: readFileSync('server.key') }
createServer(tls, (_request, response) => {
  response.writeHead(existsSync(process.argv[2]!) ? 500 : 200).end()
}).listen(6443)
