// Judges `--answer-ping` by the output of the real ping.
import assert from 'node:assert/strict'
import type { Netns } from '../../../tools/lab/netns.ts'

export const isReply = (line: string): boolean =>
  /^\d+ bytes from \S+ icmp_seq=\d+ ttl=\d+ time=\S+ ms$/.test(line)

/** Each request gets one reply from the address itself, and nothing else: no redirect, no error and no duplicate. */
export async function assertClean(
  from: Netns,
  addresses: readonly string[],
  ...options: string[]
): Promise<void> {
  for (const address of addresses) {
    const output = await from.exec(['ping', '-n', '-c3', '-i0.02', '-W2', ...options, address])
    const lines = output.split('\n\n')[0]!.split('\n').slice(1)
    const replies = lines.filter((line) => isReply(line) && line.includes(` ${address}: `))
    assert.deepEqual([lines.length, replies.length], [3, 3], output)
  }
}
