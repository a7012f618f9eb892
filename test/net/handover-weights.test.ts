// Drill: handover. A new weight makes a real router move open connections to other nodes. Only the hand-over keeps them.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { createInterface } from 'node:readline'
import { test } from 'node:test'
import { eventually } from '../support/harness/eventually.ts'
import { imageFrr, skipOf } from '../support/site/frr-versions.ts'
import { NODE_ASNS, openWeightSite, WEIGHT_CLIENT, WEIGHTED } from './support/weight-site.ts'

const version = await imageFrr()

for (const hasHandover of [true, false]) {
  const title = `a new weight breaks ${hasHandover ? 'no connection with' : 'connections without'} the hand-over`
  test(title, { skip: skipOf(version) }, async (t) => {
    await using site = await openWeightSite(
      version,
      NODE_ASNS.eBGP,
      hasHandover ? ['--handover=10m'] : [],
    )
    await site.serve([1, 2, 5])
    await site.splits('r1', [1, 2, 5])
    for (const { get } of hasHandover ? site.nodes : []) {
      await eventually(async () => {
        assert.equal(JSON.parse(await get('/status.json')).speaker.passesTo.length, 2)
      })
    }
    const clients = WEIGHTED.map((address) => {
      const [file = '', ...args] = site.client.command([...WEIGHT_CLIENT, 'hold', address, '200'])
      const child = spawn(file, args, { stdio: ['pipe', 'pipe', 'inherit'] })
      t.after(() => child.kill())
      return { address, child, lines: createInterface(child.stdout)[Symbol.asyncIterator]() }
    })
    for (const { lines } of clients) assert.match((await lines.next()).value ?? '', /n3-/)

    await site.serve([5, 2, 5])
    await site.splits('r1', [5, 2, 5])

    for (const { child } of clients) child.stdin.end()
    for (const { address, lines } of clients) {
      const { value: broken = '' } = await lines.next()
      t.diagnostic(`${address}: ${broken} of 200 connections broke`)
      assert.match(broken, hasHandover ? /^0$/ : /^[1-9]/)
    }
  })
}
