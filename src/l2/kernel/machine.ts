// Whether layer 2 can work on this machine. Separate from responder.ts, because this check runs before koffi
// is loaded: without a binary for the machine, koffi fails with a message that does not name the reason.
import { readFileSync } from 'node:fs'
import { endianness } from 'node:os'

/** Returns the reason why layer 2 cannot work, or undefined if it can. */
export function whyNoLayer2(): string | undefined {
  if (process.platform !== 'linux') return `layer 2 needs Linux, and this is ${process.platform}`
  // packet-socket.ts lays out the kernel's structures for these machines only.
  if (endianness() !== 'LE' || !/64$/.test(process.arch)) {
    return `layer 2 needs a 64-bit little endian machine, and this is ${process.arch}`
  }
  return hasNetRaw(readFileSync('/proc/self/status', 'utf8')) ? undefined : WITHOUT_NET_RAW
}

export const WITHOUT_NET_RAW =
  'layer 2 needs the capability NET_RAW to open packet sockets: add it to securityContext.capabilities.add of the container'

const CAP_NET_RAW = 13n

/** `status` is the text of /proc/PID/status. */
export function hasNetRaw(status: string): boolean {
  const effective = /^CapEff:\s*([0-9a-f]+)$/m.exec(status)?.[1] ?? '0'
  return (BigInt(`0x${effective}`) & (1n << CAP_NET_RAW)) !== 0n
}
