// Pure. The bytes by which two speakers that want one address find out which of them keeps it. The lower bytes win.
//
//   0 to 11    the rank of the election (`L2Address`), which decides within a cluster
//   12         flags: the speaker came later than another machine or cluster; it does not answer
//   13 to 16   since when the speaker wants the address, in seconds since 1970
//   17 to 19   the cluster
//
// The bytes from 12 on are the tenure, which decides between clusters. Only probes and their answers have one, so an
// announcement stays a frame of the usual length.
import { RANK_BYTES, TENURE_BYTES } from '../layer2.ts'

const HAS_TENURE = 0x80
const CAME_LATER = 0x02
const IS_SILENT = 0x01
const CLUSTER_AT = RANK_BYTES + 5

export const WORST_RANK: Uint8Array = new Uint8Array(RANK_BYTES).fill(0xff)

export interface Tenure {
  readonly cameLater: boolean
  readonly isSilent: boolean
  readonly sinceSeconds: number
  /** The mark of `L2Cluster`. */
  readonly cluster: number
}

export function withTenure(rank: Uint8Array, tenure: Tenure): Uint8Array {
  const { cameLater, isSilent, sinceSeconds, cluster } = tenure
  const bytes = Buffer.alloc(RANK_BYTES + TENURE_BYTES)
  bytes.set(rank)
  bytes[RANK_BYTES] = HAS_TENURE | (cameLater ? CAME_LATER : 0) | (isSilent ? IS_SILENT : 0)
  bytes.writeUInt32BE(sinceSeconds >>> 0, RANK_BYTES + 1)
  bytes.writeUIntBE(cluster, CLUSTER_AT, 3)
  return bytes
}

export const hasTenure = (rank: Uint8Array): boolean => (rank[RANK_BYTES]! & HAS_TENURE) !== 0

export const saysSilent = (rank: Uint8Array): boolean =>
  hasTenure(rank) && (rank[RANK_BYTES]! & IS_SILENT) !== 0

const clusterOf = (rank: Uint8Array | undefined): number =>
  rank && hasTenure(rank) ? rank.subarray(CLUSTER_AT).reduce((sum, byte) => sum * 256 + byte) : 0

/** A speaker that names no cluster counts as a member of every one. */
export function areOfTwoClusters(a: Uint8Array | undefined, b: Uint8Array | undefined): boolean {
  return clusterOf(a) !== 0 && clusterOf(b) !== 0 && clusterOf(a) !== clusterOf(b)
}

/** Negative if `a` keeps the address. */
export function compareRanks(a: Uint8Array, b: Uint8Array): number {
  const part = areOfTwoClusters(a, b) ? [RANK_BYTES] : [0, RANK_BYTES]
  return Buffer.compare(a.subarray(...part), b.subarray(...part))
}
