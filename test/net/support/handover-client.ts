// Two clients for the tests of the hand-over, each a program for a network namespace.
//   node handover-client.ts echo ADDRESS          connects; for each number on stdin sends so many bytes, prints MB/s or the error
//   node handover-client.ts strays ADDRESS MAC N  sends 10,000 ACKs of unknown connections in each of N seconds, over eth0
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { connect } from 'node:net'
import { createInterface } from 'node:readline'
import { setTimeout as delay } from 'node:timers/promises'
import { bindSocket, memoryOf, sendBytes } from '../../../src/l2/kernel/libc.ts'
import { openRawSocket } from '../../../src/l2/kernel/socket.ts'

const [mode, host = '', mac = '', seconds] = process.argv.slice(2)

async function echo(): Promise<void> {
  const socket = connect({ host, port: 80 })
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

function checksumOf(bytes: Buffer): number {
  let sum = 0
  for (let at = 0; at < bytes.length; at += 2) sum += bytes.readUInt16BE(at)
  return 0xffff - (((sum - 1) % 0xffff) + 1)
}

async function strays(): Promise<void> {
  const fd = openRawSocket()
  const name = memoryOf(20)
  name.view.setUint16(0, 17, true)
  name.view.setInt32(4, Number(readFileSync('/sys/class/net/eth0/ifindex', 'utf8')), true)
  bindSocket(fd, name)
  const ip = Buffer.from('450000280000000040060000cb00714d00000000', 'hex')
  ip.set(host.split('.').map(Number), 16)
  ip.writeUInt16BE(checksumOf(ip), 10)
  const frame = memoryOf(54)
  frame.bytes.set(Buffer.from(`${mac.replaceAll(':', '')}0200000000630800`, 'hex'))
  frame.bytes.set(ip, 14)
  const start = performance.now()
  for (let sent = 0; sent < Number(seconds) * 10_000; sent++) {
    if (sent > (performance.now() - start) * 10) await delay(1)
    const tcp = Buffer.from('0000005000000001000000015010ffff00000000', 'hex')
    tcp.writeUInt16BE(1 + (sent % 65_535), 0)
    tcp.writeUInt16BE(80 + Math.floor(sent / 65_535), 2)
    const pseudo = Buffer.concat([ip.subarray(12), Buffer.of(0, 6, 0, 20), tcp])
    tcp.writeUInt16BE(checksumOf(pseudo), 16)
    frame.bytes.set(tcp, 34)
    sendBytes(fd, frame)
  }
}

await (mode === 'echo' ? echo() : strays())
