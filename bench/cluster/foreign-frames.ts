// Asks for addresses that no machine has, 50 times a second, as the other machines of a LAN do. Takes its duration in ms.
import { readFileSync } from 'node:fs'
import { FrameSender } from '../../src/l2/kernel/packet-socket.ts'
import { openRawSocket } from '../../src/l2/kernel/socket.ts'
import { frameWith } from '../../test/sim/layer2/frames.ts'

const index = Number(readFileSync('/sys/class/net/eth0/ifindex', 'utf8'))
const sender = new FrameSender(openRawSocket(), () => {})
let sent = 0
const timer = setInterval(() => {
  const host = 40 + (++sent % 50)
  const address = sent % 2 === 0 ? `192.0.2.${host}` : `2001:db8::${host}`
  const frame = frameWith({ kind: 'question', address, from: 0x0a00_0000_0001 })
  sender.bytes.set(frame, sender.at)
  sender.push(index, frame.length, 0)
  sender.flush()
}, 20)
setTimeout(() => clearInterval(timer), Number(process.argv[2]))
