// Reads nftables over netlink (linux/netfilter/nf_tables.h). The program nft would first read all of kube-proxy's
// chains, and may fail on those of a newer version. nft 1.0.6 also reads every element of every set, which takes seconds.
import { readDump } from '../l2/kernel/socket.ts'
import { readU32 } from '../l2/wire/bytes.ts'
import { attributesOf, netlinkMessagesIn, textOf } from '../l2/wire/rtnetlink.ts'
import type { Family } from '../net/address.ts'
import { HANDOVER_TABLE } from './rules/ruleset.ts'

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
  table: { request: 0x0a01, answer: 0x0a00 },
  chain: { request: 0x0a04, answer: 0x0a03 },
  set: { request: 0x0a0a, answer: 0x0a09 },
  counter: { request: 0x0a13, answer: 0x0a12 },
} as const
/** NLM_F_REQUEST and NLM_F_DUMP. */
const REQUEST_DUMP = 0x301
/** `struct nlmsghdr` and `struct nfgenmsg`. */
const HEADERS_BYTES = 20
const TABLE = { name: 1, handle: 4 } as const
const CHAIN = { table: 1, name: 3, hook: 4, type: 7 } as const
const SET = { name: 2, dataType: 6 } as const
const COUNTER = { name: 2, data: 4, packets: 2 } as const
const NFPROTO = { 4: 2, 6: 10 } as const
const HOOK_NUMBER = 1
const PREROUTING = 0

export const readChains = (): Iterable<NftChain> => readObjects('chain').map(decodeChain)

/** Every kind of object has the name of its table in the same attribute. */
const readOwn = (kind: keyof typeof TYPES, family?: Family) =>
  readObjects(kind, family).filter((some) => textOf(some.get(TABLE.name)) === HANDOVER_TABLE)

/** Changes when a table of the hand-over is deleted, or loaded again. */
export const readTableHandles = (): string =>
  [...readOwn('table').map((table) => table.get(TABLE.handle)?.join())].join(' ')

/** Such as `set pools`. The chains come last, because a map may name them. */
export function readDeclarations(family: Family): string[] {
  const sets = readOwn('set', family).map(
    (set) => `${set.has(SET.dataType) ? 'map' : 'set'} ${textOf(set.get(SET.name))}`,
  )
  const chains = readOwn('chain', family).map((chain) => `chain ${textOf(chain.get(CHAIN.name))}`)
  // A set without a name, such as __set0, belongs to its rule. A dump repeats an entry if another table changes meanwhile.
  return [...new Set([...sets, ...chains])].filter((declaration) =>
    /^\w+ [a-z]\w*$/.test(declaration),
  )
}

/** The packets of both IP families, by the name of the counter. */
export function readRuleCounters(): Record<string, number> {
  const counts: Record<string, number> = {}
  for (const counter of readOwn('counter')) {
    const name = textOf(counter.get(COUNTER.name))
    const packets = attributesOf(counter.get(COUNTER.data) ?? new Uint8Array()).get(COUNTER.packets)
    if (!name || packets?.length !== 8) continue
    counts[name] = (counts[name] ?? 0) + Number(Buffer.from(packets).readBigUInt64BE())
  }
  return counts
}

/** Reads only as far as the caller asks. A kernel without nftables has none. */
function* readObjects(
  kind: keyof typeof TYPES,
  family?: Family,
): Generator<Map<number, Uint8Array>> {
  const request = Buffer.alloc(HEADERS_BYTES)
  request.writeUInt32LE(HEADERS_BYTES, 0)
  request.writeUInt16LE(TYPES[kind].request, 4)
  request.writeUInt16LE(REQUEST_DUMP, 6)
  if (family) request[16] = NFPROTO[family]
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
