// TCP connections that stay open. Shows whether a connection survives when its packets go to another node: the kernel
// there does not know it, and resets it.
//
//   node test/cluster/support/echo.ts ADDRESS…       holds one connection to each address, and prints each that breaks
import { connect } from 'node:net'

const PORT = 80
const TALK_EVERY_MS = 100
const AGAIN_MS = 500

function talk(host: string): void {
  const socket = connect({ host, port: PORT })
  let isOpen = false
  const timer = setInterval(() => socket.write('?'), TALK_EVERY_MS)
  socket.on('connect', () => {
    isOpen = true
    console.log(`open ${host}`)
  })
  socket.on('data', () => {})
  socket.on('error', () => socket.destroy())
  socket.on('close', () => {
    clearInterval(timer)
    if (isOpen) console.log(`broken ${host}`)
    setTimeout(() => talk(host), AGAIN_MS)
  })
}

for (const address of process.argv.slice(2)) talk(address)
