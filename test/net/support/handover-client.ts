// Clients for the tests of the hand-over, each a program for a network namespace.
//   node handover-client.ts echo ADDRESS PORT     connects; for each number on stdin sends so many bytes, prints MB/s or the error
//   node handover-client.ts flow ADDRESS PORT     the same with datagrams from this port; prints the answer, or "lost"
//   node handover-client.ts datagrams ADDRESS PORT HEX...
//   node handover-client.ts frames HEX...         sends these frames over eth0
//   node handover-client.ts strays ADDRESS MAC N  sends 10,000 ACKs of unknown connections in each of N seconds, over eth0
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { flushCompileCache } from 'node:module'
import { connect } from 'node:net'
import { createInterface } from 'node:readline'
import { bindSocket, memoryOf, memoryWith, sendBytes } from '../../../src/l2/kernel/libc.ts'
import { openRawSocket } from '../../../src/l2/kernel/socket.ts'
import { letTimePass } from '../../support/harness/duration.ts'
import { frameOf } from './handover-frames.ts'

// Node stores compiled code only at an orderly exit, and a signal ends this process.
flushCompileCache()

const [mode, host = '', mac = '', seconds] = process.argv.slice(2)

async function echo(): Promise<void> {
  const socket = connect({ host, port: 80, localPort: Number(mac) })
  const failed = once(socket, 'error').then(([{ code }]) => code)
  await once(socket, 'data')
  console.log(socket.localPort)
  for await (const line of createInterface(process.stdin)) {
    const [start, wanted] = [performance.now(), socket.bytesRead + Number(line)]
    const back = new Promise((resolve) => {
      const look = () => socket.bytesRead >= wanted && resolve(socket.off('data', look))
      socket.on('data', look)
    })
    socket.write(Buffer.alloc(Number(line)))
    const speed = back.then(() => Number(line) / 1000 / (performance.now() - start))
    console.log(await Promise.race([speed, failed]))
  }
  socket.destroy()
}

async function flow(port: number): Promise<void> {
  const socket = createSocket(host.includes(':') ? 'udp6' : 'udp4').bind(port)
  for await (const line of createInterface(process.stdin)) {
    socket.send(Buffer.alloc(Number(line)), 80, host)
    const signal = AbortSignal.timeout(2_000)
    console.log(
      await once(socket, 'message', { signal }).then(
        ([answer]) => String(answer),
        () => 'lost',
      ),
    )
  }
  socket.close()
}

async function datagrams(port: number): Promise<void> {
  // The rules expect a source port like those of the tunnel.
  const socket = createSocket('udp4').bind(61_000)
  for (const hex of process.argv.slice(5)) {
    await new Promise((resolve) => socket.send(Buffer.from(hex, 'hex'), port, host, resolve))
  }
  socket.close()
}

function openEth0(): number {
  const fd = openRawSocket()
  const name = memoryOf(20)
  name.view.setUint16(0, 17, true)
  name.view.setInt32(4, Number(readFileSync('/sys/class/net/eth0/ifindex', 'utf8')), true)
  bindSocket(fd, name)
  return fd
}

function frames(): void {
  const fd = openEth0()
  for (const hex of process.argv.slice(3)) sendBytes(fd, memoryWith(Buffer.from(hex, 'hex')))
}

async function strays(): Promise<void> {
  const fd = openEth0()
  const macs = { from: '02:00:00:00:00:63', to: mac }
  const start = performance.now()
  for (let sent = 0; sent < Number(seconds) * 10_000; sent++) {
    if (sent > (performance.now() - start) * 10) await letTimePass('pace', 1)
    const from = `203.0.113.${77 + Math.floor(sent / 65_535)}`
    const packet = { from, to: host, port: 1 + (sent % 65_535), kind: 'ack', hopLimit: 64 } as const
    sendBytes(fd, memoryWith(frameOf(macs, packet)))
  }
}

await {
  echo,
  flow: () => flow(Number(mac)),
  datagrams: () => datagrams(Number(mac)),
  frames,
  strays,
}[mode as 'echo']()
