// TCP connections that stay open. Shows whether a connection survives when its packets go to another node: the kernel
// there does not know it, and resets it.
//
//   node test/cluster/support/echo.ts serve               answers on port 80 of every address
//   node test/cluster/support/echo.ts talk ADDRESS…       holds one connection to each address, and prints each that breaks
import { connect, createServer } from 'node:net'

const PORT = 80
const TALK_EVERY_MS = 100
const AGAIN_MS = 500

function serve(): void {
  createServer((socket) => {
    socket.on('error', () => socket.destroy())
    socket.pipe(socket)
  }).listen(PORT)
}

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

if (import.meta.main) {
  const [component, ...addresses] = process.argv.slice(2)
  if (component === 'serve') serve()
  else for (const address of addresses) talk(address)
}
