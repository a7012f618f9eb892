// A client that sends real requests, each from a new port, and prints how many got a whole answer: all, some or none.
//
//   node test/cluster/support/probes/requests.ts '[{"host":"192.0.2.193","port":80,"protocol":"TCP"}]'
import { createSocket } from 'node:dgram'
import { connect, isIPv6 } from 'node:net'
import { SERVED } from './ports.ts'

export type Answered = 'all' | 'some' | 'none'

export interface RequestTarget {
  readonly host: string
  readonly port: number
  readonly protocol: 'TCP' | 'UDP'
}

/** If one of three paths is broken, so many requests miss it once in 190,000 times. */
const REQUESTS = 30
const PATIENCE_MS = 2_500

function askByTcp({ host, port }: RequestTarget, settle: (isServed: boolean) => void): void {
  let answer = ''
  const socket = connect({ host, port }).setEncoding('utf8')
  socket.write('GET / HTTP/1.0\r\n\r\n')
  socket.on('data', (text) => {
    answer += text
  })
  socket.on('error', () => settle(false))
  socket.on('end', () => settle(answer.endsWith(SERVED)))
}

function askByUdp({ host, port }: RequestTarget, settle: (isServed: boolean) => void): void {
  const socket = createSocket(isIPv6(host) ? 'udp6' : 'udp4')
  socket.on('error', () => settle(false))
  socket.on('message', (answer) => settle(String(answer) === SERVED))
  socket.send('?', port, host)
}

const isServed = (target: RequestTarget) =>
  new Promise<boolean>((settle) => {
    setTimeout(settle, PATIENCE_MS, false)
    if (target.protocol === 'TCP') askByTcp(target, settle)
    else askByUdp(target, settle)
  })

const targets: RequestTarget[] = JSON.parse(process.argv[2]!)
const results = await Promise.all(
  targets.flatMap((target) => Array.from({ length: REQUESTS }, () => isServed(target))),
)
if (results.every(Boolean)) console.log('all')
else console.log(results.some(Boolean) ? 'some' : 'none')
process.exit()
