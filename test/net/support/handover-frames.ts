// Pure. Frames with an IPv4 packet to port 80, written without the code under test.
export interface ForgedPacket {
  readonly from: string
  readonly to: string
  /** Of the source. */
  readonly port: number
  readonly kind: 'syn' | 'ack' | 'udp'
  readonly hopLimit: number
  /** Of a segment. */
  readonly sequence?: number
  /** The length of a datagram, and the identification of its packet. */
  readonly signature?: readonly [number, number]
}

function checksumOf(bytes: Buffer): number {
  let sum = 0
  for (let at = 0; at < bytes.length; at += 2) sum += bytes.readUInt16BE(at)
  return 0xffff - (((sum - 1) % 0xffff) + 1)
}

export function frameOf(macs: Record<'from' | 'to', string>, packet: ForgedPacket): Buffer {
  const { from, to, port, kind, hopLimit, sequence = 1, signature = [8, 0] } = packet
  const flags = kind === 'syn' ? '02' : '10'
  const number = sequence.toString(16).padStart(8, '0')
  const body = Buffer.from(
    kind === 'udp' ? '0000005000000000' : `00000050${number}0000000150${flags}ffff00000000`,
    'hex',
  )
  const protocol = kind === 'udp' ? 17 : 6
  const ends = Buffer.from([from, to].flatMap((address) => address.split('.').map(Number)))
  const ip = Buffer.concat([
    Buffer.of(0x45, 0, 0, 20 + body.length, 0, 0, 0, 0, hopLimit, protocol, 0, 0),
    ends,
  ])
  ip.writeUInt16BE(signature[1], 4)
  ip.writeUInt16BE(checksumOf(ip), 10)
  body.writeUInt16BE(port, 0)
  if (kind === 'udp') body.writeUInt16BE(signature[0], 4)
  else
    body.writeUInt16BE(checksumOf(Buffer.concat([ends, Buffer.of(0, protocol, 0, 20), body])), 16)
  return Buffer.concat([
    Buffer.from(`${macs.to}${macs.from}0800`.replaceAll(':', ''), 'hex'),
    ip,
    body,
  ])
}
