// Drill: layer2. This kernel has nftables without the IP families, so the hand-over must name what is missing.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { handoverKernel } from '../../src/handover/kernel.ts'

test('the hand-over names the missing options of the kernel', async () => {
  await assert.rejects(handoverKernel.check(), {
    message: 'the kernel lacks CONFIG_NF_TABLES_IPV4 and CONFIG_NF_TABLES_IPV6',
  })
})
