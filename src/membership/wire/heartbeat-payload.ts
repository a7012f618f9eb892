// Pure. The bytes of a heartbeat, which travels in one of memberlist's messages for applications.

export interface Heartbeat {
  /** Counts up. A gap shows how many heartbeats the network lost. */
  readonly number: number
  /** Milliseconds of the sender's clock. They tell a slow network from a sender that was busy. */
  readonly sentAt: number
  /** 0: this is the last one, because the sender answers for no address any more. */
  readonly intervalMs: number
}

/** The first byte says what kind of Ferrule's own messages it is. */
export const HEARTBEAT_TYPE = 1

export const HEARTBEAT_BYTES = 11

export function encodeHeartbeat({ number, sentAt, intervalMs }: Heartbeat): Uint8Array {
  const bytes = new Uint8Array(HEARTBEAT_BYTES)
  const view = new DataView(bytes.buffer)
  view.setUint8(0, HEARTBEAT_TYPE)
  view.setUint32(1, number)
  view.setUint32(5, sentAt)
  view.setUint16(9, intervalMs)
  return bytes
}

/** Undefined for other content. */
export function decodeHeartbeat(payload: Uint8Array): Heartbeat | undefined {
  if (payload.length !== HEARTBEAT_BYTES || payload[0] !== HEARTBEAT_TYPE) return undefined
  const view = new DataView(payload.buffer, payload.byteOffset)
  return { number: view.getUint32(1), sentAt: view.getUint32(5), intervalMs: view.getUint16(9) }
}
