// Uses a Docker engine until docker.test.ts kills this process.
import { once } from 'node:events'
import { joinEngine } from '../../../tools/images/docker-engine.ts'

await using _ = await joinEngine(process.argv[2]!, () => {})
process.stdout.write('here\n')
// Without this, the process would end by itself.
process.stdin.resume()
const forever = setInterval(() => {}, 60_000)
await once(process, 'SIGTERM')
clearInterval(forever)
