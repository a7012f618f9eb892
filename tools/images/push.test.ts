import assert from 'node:assert/strict'
import dns from 'node:dns/promises'
import test from 'node:test'
import type { Docker } from './docker.ts'
import { pushImages } from './push.ts'

for (const [address, isInsecure] of [
  ['192.0.2.7', true],
  ['198.51.100.7', false],
] as const) {
  test(`the name of a registry counts by its address, as in the engine: ${address}`, async (t) => {
    t.mock.method(dns, 'lookup', async () => [{ address, family: 4 }])
    const run = t.mock.fn(async (_args: readonly string[]) =>
      JSON.stringify({ InsecureRegistryCIDRs: ['192.0.2.0/24'] }),
    )
    const registry = { host: 'registry.example:5000', prefix: 'registry.example:5000' }
    await pushImages({ run } as unknown as Docker, new Map(), { registry, tag: 'v1' }, () => {})
    assert.equal(run.mock.calls.at(-1)?.arguments[0].includes('--insecure'), isInsecure)
  })
}
