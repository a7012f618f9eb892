// BFD between a real FRR, configured by BFDProfile and BGPPeer objects, and a router. The hold times are so
// long that only BFD can end a session here. bench/bfd.ts measures how fast that is.

import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { eventually } from '../support/harness/eventually.ts'
import { frrVersions, skipOf } from '../support/site/frr-versions.ts'
import { type BfdSite, openBfdSite } from './support/bfd-site.ts'

/** A session that is down and not passive sends a packet every second (RFC 5880 §6.8.3). */
const QUIET_MS = 3_000

const intervals = (ms: number, multiplier: number): string[] => [
  ...[`transmit-interval ${ms}`, `receive-interval ${ms}`],
  `detect-multiplier ${multiplier}`,
]

for (const version of await frrVersions()) {
  suite(`BFD on ${version.name}`, { skip: skipOf(version), concurrency: true }, () => {
    for (const ms of [300, 50]) {
      test(`${ms} ms × 3: the session ends when the link drops all packets, and comes back`, async () => {
        await using site = await openBfdSite(version)
        const profile = { receiveInterval: ms, transmitInterval: ms, detectMultiplier: 3 }
        await site.apply(profile, intervals(ms, 3))
        await isUp(site)
        await site.cut()
        await isDown(site)
        await site.heal()
        await isUp(site)
      })
    }

    test('echo mode: missing echoes end the session before missing control packets would', async () => {
      await using site = await openBfdSite(version)
      // Without echoes, detection would take 3 s.
      const slow = { receiveInterval: 1000, transmitInterval: 1000 }
      await site.apply({ ...slow, echoMode: true, echoInterval: 100 }, intervals(1000, 3))
      await isUp(site)
      const before = (await site.counters())?.['echo-packet-input'] ?? 0
      await eventually(async () => {
        const now = (await site.counters())?.['echo-packet-input'] ?? 0
        assert.ok(now > before + 5, `${now} echoes received`)
      })
      await site.cut()
      await isDown(site)
      assert.equal((await site.bfd())?.diagnostic, 'echo function failed')
    })

    test('passive mode: the node sends no packet before the router does', async () => {
      await using site = await openBfdSite(version)
      // bgpd registers the session before the profile takes effect. A packet sent in between would make the
      // router start.
      await site.cut()
      await site.apply({ passiveMode: true }, ['passive-mode'])
      await eventually(async () => {
        // The BGP session is not checked: FRR 10 holds it back until BFD is up, FRR 8.4 does not.
        for (const end of [await site.bfd(), await site.routerBfd()]) {
          assert.deepEqual([end?.['passive-mode'], end?.status], [true, 'down'])
        }
      })
      await site.heal()
      let last = { sent: -1, at: 0 }
      await eventually(async () => {
        const sent = (await site.counters())?.['control-packet-output'] ?? 0
        if (sent !== last.sent) last = { sent, at: performance.now() }
        assert.ok(performance.now() - last.at > QUIET_MS, `${sent} packets sent`)
      })
      await site.apply({ passiveMode: true }, ['no passive-mode'])
      await isUp(site)
    })

    test('several hops to BIRD: the session recovers after a cut and after a restart of FRR', async () => {
      await using site = await openBfdSite(version, { multihop: true })
      await site.apply({ receiveInterval: 100, transmitInterval: 100, minimumTtl: 254 })
      await isUp(site)
      const { multihop, 'minimum-ttl': ttl } = (await site.bfd())!
      // FRR accepts the profile's minimum TTL, but for a session that BGP requests it uses BGP's own number
      // of hops. Two machines forward here, and a minimum of 254 would have allowed one.
      assert.deepEqual([multihop, ttl], [true, 1])
      await site.cut()
      await isDown(site)
      await site.heal()
      await isUp(site)
      // FRR 10 stays idle here if its file requests BFD before it configures multihop.
      await site.node.frr.stop()
      await site.node.frr.startAll()
      await isUp(site)
    })
  })
}

async function isUp(site: BfdSite): Promise<void> {
  await eventually(async () => {
    assert.ok(await site.isWatched(), JSON.stringify(await site.bgp()))
    assert.equal((await site.bfd())?.status, 'up')
  })
}

/** Checks that BFD ended the session. The hold timer would report "Hold Timer Expired", after 90 s. */
async function isDown(site: BfdSite): Promise<void> {
  await eventually(async () => {
    const { bgpState, lastNotificationReason, lastResetDueTo = '' } = (await site.bgp()) ?? {}
    assert.notEqual(bgpState, 'Established')
    // FRR 10.7 says "BFD down initiated" in the other field.
    assert.match(lastNotificationReason ?? lastResetDueTo, /BFD down/i)
  })
}
