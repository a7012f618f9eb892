// Lists tables and chains of nftables over netlink (linux/netfilter/nf_tables.h). The program nft would first read all of kube-proxy's
// chains, and may fail on those of a newer version.
import { readDump } from '../l2/kernel/socket.ts'
import { readU32 } from '../l2/wire/bytes.ts'
import { attributesOf, netlinkMessagesIn, textOf } from '../l2/wire/rtnetlink.ts'

export interface NftChain {
  readonly table: string | undefined
  readonly name: string | undefined
  /** It has the type nat, and the hook prerouting. */
  readonly translatesArrivals: boolean
}

const NLMSG_ERROR = 2
const EPERM = 1
/** NFT_MSG_GET… and NFT_MSG_NEW… of NFNL_SUBSYS_NFTABLES. */
const TYPES = {
  tables: { request: 0x0a01, answer: 0x0a00 },
  chains: { request: 0x0a04, answer: 0x0a03 },
} as const
/** NLM_F_REQUEST and NLM_F_DUMP. */
const REQUEST_DUMP = 0x301
/** `struct nlmsghdr` and `struct nfgenmsg`. */
const HEADERS_BYTES = 20
const TABLE = { name: 1, handle: 4 } as const
const CHAIN = { table: 1, name: 3, hook: 4, type: 7 } as const
const HOOK_NUMBER = 1
const PREROUTING = 0

export const readChains = (): Iterable<NftChain> => readObjects('chains').map(decodeChain)

/** Changes when a table with this name is deleted, or loaded again. */
export const readTableHandles = (name: string): string =>
  readObjects('tables')
    .filter((table) => textOf(table.get(TABLE.name)) === name)
    .map((table) => table.get(TABLE.handle)?.join())
    .toArray()
    .join(' ')

/** Reads only as far as the caller asks. A kernel without nftables has none. */
function* readObjects(kind: keyof typeof TYPES): Generator<Map<number, Uint8Array>> {
  const request = Buffer.alloc(HEADERS_BYTES)
  request.writeUInt32LE(HEADERS_BYTES, 0)
  request.writeUInt16LE(TYPES[kind].request, 4)
  request.writeUInt16LE(REQUEST_DUMP, 6)
  for (const datagram of readDump(request, 'netfilter')) {
    for (const message of netlinkMessagesIn(datagram)) {
      const view = new DataView(message.buffer, message.byteOffset, message.length)
      const type = view.getUint16(4, true)
      if (type === TYPES[kind].answer) yield attributesOf(message.subarray(HEADERS_BYTES))
      if (type === NLMSG_ERROR && view.getInt32(16, true) === -EPERM) {
        throw new Error('nftables needs the capability NET_ADMIN, and the speaker lacks it')
      }
    }
  }
}

function decodeChain(attributes: Map<number, Uint8Array>): NftChain {
  const hook = attributesOf(attributes.get(CHAIN.hook) ?? new Uint8Array()).get(HOOK_NUMBER)
  const isNat = textOf(attributes.get(CHAIN.type)) === 'nat'
  return {
    table: textOf(attributes.get(CHAIN.table)),
    name: textOf(attributes.get(CHAIN.name)),
    translatesArrivals: isNat && hook !== undefined && readU32(hook, 0) === PREROUTING,
  }
}
