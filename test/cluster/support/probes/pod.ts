// The programs in a Pod of the drill `probes`. Each port behaves in its own way, and a good answer ends with "served".
//
//   node test/cluster/support/probes/pod.ts NAME
import { createSocket } from 'node:dgram'
import { createServer as createWebServer } from 'node:http'
import { createServer } from 'node:net'
import { POD_PORTS, SERVED } from './ports.ts'

const webServer = (body = SERVED) => createWebServer((_, response) => response.end(body))

webServer().listen(POD_PORTS.web)
webServer().listen(POD_PORTS.localhost, '127.0.0.1')
webServer().listen(POD_PORTS.ipv4Only, '0.0.0.0')
webServer(SERVED.padStart(20_000)).listen(POD_PORTS.largePage)
if (process.argv[2] === 'p1') webServer().listen(POD_PORTS.firstPodOnly)

createServer((socket) => {
  // A client may reset the connection before it has read the greeting.
  socket.on('error', () => socket.destroy())
  socket.resume().end(`220 ${SERVED}`)
}).listen(POD_PORTS.greeting)

const udp = createSocket('udp6')
udp.on('message', (_, { port, address }) => udp.send(SERVED, port, address))
udp.bind(POD_PORTS.udp)
