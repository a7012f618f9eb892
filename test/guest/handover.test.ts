// Drill: kernel. The hand-over names a missing option of the kernel, and then its rules run on this older Linux.
import assert from 'node:assert/strict'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { test } from 'node:test'
import { handoverKernel } from '../../src/handover/kernel.ts'

test('a kernel without dup, like that of Talos, is named', async () => {
  // The guest's writes stay in its memory.
  const path = '/run/modprobe.d/without-dup.conf'
  mkdirSync('/run/modprobe.d', { recursive: true })
  writeFileSync(path, 'install nft_dup_ipv4 /bin/false\ninstall nft_dup_ipv6 /bin/false\n')
  try {
    await assert.rejects(handoverKernel.check(), {
      message: 'the kernel lacks CONFIG_NFT_DUP_IPV4 and CONFIG_NFT_DUP_IPV6',
    })
  } finally {
    rmSync(path)
  }
  await handoverKernel.check()
})

await import('../net/handover-rules.test.ts')
