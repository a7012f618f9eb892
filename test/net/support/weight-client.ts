// A client for a network namespace. Each server first sends its name, and then echoes.
//   node weight-client.ts count ADDRESS N   opens and closes N connections; prints their number for each server
//   node weight-client.ts hold ADDRESS N    opens N connections, and prints a line; when stdin ends, prints how many are broken
import { once } from 'node:events'
import { connect } from 'node:net'
import { text } from 'node:stream/consumers'

const [mode, host = '', total] = process.argv.slice(2)
const counts: Record<string, number> = {}
const held = []
for (let at = 0; at < Number(total); at++) {
  const socket = connect({ host, port: 80 })
  const [name] = await once(socket, 'data')
  counts[name] = (counts[name] ?? 0) + 1
  if (mode === 'hold') held.push(socket)
  else socket.destroy()
}
console.log(JSON.stringify(counts))

if (mode === 'hold') {
  await text(process.stdin)
  const echoes = await Promise.allSettled(
    held.map((socket) => {
      socket.write('.')
      return once(socket, 'data', { signal: AbortSignal.timeout(30_000) })
    }),
  )
  console.log(echoes.filter(({ status }) => status === 'rejected').length)
  for (const socket of held) socket.destroy()
}
