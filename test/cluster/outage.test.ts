// Drill: kube. The API server fails, restarts, or loses its history while a hundred Services are announced. No route
// may disappear, even if roles restart at that time, and the router must receive every later change.

import assert from 'node:assert/strict'
import { after, before, beforeEach, suite, test } from 'node:test'
import { eventually } from '../support/harness/eventually.ts'
import { assertWithinLimit } from '../support/harness/limit.ts'
import { serviceName } from '../support/objects/many-services.ts'
import type { Component } from '../support/site/component-process.ts'
import { type Cluster, openCluster, skipWithoutCluster } from './support/cluster.ts'
import { NAMES, poolText, webText } from './support/objects.ts'
import { ManyChanges, restoredAfter, whileUnreachable } from './support/outage.ts'
import { unnoticed } from './support/unnoticed.ts'

const ROUTES = 100
const UNREACHABLE = /what was known stays in force/

suite('an outage of the API server', { skip: await skipWithoutCluster() }, () => {
  let cluster: Cluster
  before(async () => {
    cluster = await openCluster()
    const texts = Array.from({ length: ROUTES }, (_, at) => webText(serviceName('web', at), 'n1'))
    await cluster.apply(texts.join(''))
    for (const { hearing } of cluster.nodes) await hearing.counts(ROUTES)
  })
  // A failed test may leave the server stopped, and the next test must not fail because of that.
  beforeEach(() => cluster.server.start())
  after(() => cluster?.[Symbol.asyncDispose]())

  for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
    test(`it restarts after ${signal}, and no route is withdrawn`, async () => {
      await unnoticed(cluster, async () => {
        await cluster.server.stop(signal)
        await cluster.server.start()
      })
    })
  }

  test('it loses its history, the roles list all objects again, and no route is withdrawn', async () => {
    await unnoticed(cluster, () => cluster.server.forget())
  })

  for (const [how, leave] of [
    ['restarts', () => cluster.server.stop('SIGKILL')],
    ['loses its history', () => cluster.server.forget()],
  ] as const) {
    test(`right after it ${how}, a new Service is announced and a deleted one is withdrawn`, async (t) => {
      await cluster.apply(webText('old', 'n1'))
      const old = `${await cluster.addressOf('old')}/32`
      await cluster.announcedBy(old, NAMES)
      await leave()
      await cluster.server.start()
      const started = performance.now()
      // A restarted API server rejects some requests for a moment.
      await eventually(() => cluster.remove('Service', 'old'))
      await eventually(() => cluster.apply(webText('new', 'n2')))
      const fresh = `${await cluster.addressOf('new')}/32`
      await cluster.announcedBy(fresh, NAMES)
      if (fresh !== old) await cluster.announcedBy(old, [])
      const value = performance.now() - started
      // A watch waits up to 30 s before it tries again.
      assertWithinLimit(t, {
        what: `both changes after the server ${how}`,
        value,
        limit: 45_000,
        unit: 'ms',
      })
      await cluster.remove('Service', 'new')
      await cluster.announcedBy(fresh, [])
      for (const { hearing } of cluster.nodes) assert.equal(hearing.table.size, ROUTES)
    })
  }

  test('it is restored from a backup, and the routes follow the restored cluster', async () => {
    await cluster.apply(webText('kept', 'n1'))
    const kept = `${await cluster.addressOf('kept')}/32`
    await cluster.announcedBy(kept, NAMES)
    let lost = ''
    await restoredAfter(cluster.server, async () => {
      // A restarted API server rejects some requests for a moment.
      await eventually(() => cluster.apply(webText('lost', 'n1')))
      lost = `${await cluster.addressOf('lost')}/32`
      await cluster.announcedBy(lost, NAMES)
      await cluster.remove('Service', 'kept')
      await cluster.announcedBy(kept, [])
      // Versions must count further than the API server itself counts at its start.
      const many = Array.from({ length: 100 }, (_, at) =>
        poolText(`later-${at}`, `10.0.${at}.0/24`),
      )
      await cluster.apply(many.join(''))
    })
    await cluster.announcedBy(kept, NAMES)
    await cluster.announcedBy(lost, [])
    await eventually(() => cluster.remove('Service', 'kept'))
    await cluster.announcedBy(kept, [])
  })

  test('250 Services are created and 250 deleted before the roles reach it again', async () => {
    const many = new ManyChanges(cluster, 500)
    await many.prepare()
    await cluster.server.stop('SIGKILL')
    await whileUnreachable(cluster, async () => {
      await cluster.server.start()
      await many.make()
    })
    await many.untilAnnounced()
    await many.check()
    await many.cleanUp()
  })

  test('a speaker that restarts during the outage keeps FRR’s routes', async () => {
    await unnoticed(cluster, async () => {
      await cluster.server.stop('SIGKILL')
      await restartWithout(cluster.node('n1').speaker)
      await cluster.server.start()
    })
  })

  test('a controller that restarts during the outage changes no address', async () => {
    await unnoticed(cluster, async () => {
      await cluster.server.stop('SIGKILL')
      await restartWithout(cluster.controller)
      await cluster.server.start()
    })
  })

  test('when FRR restarts during the outage, the speaker configures all its routes again', async () => {
    const { frr, hearing } = cluster.node('n3')
    await cluster.server.stop('SIGKILL')
    await frr.kill('bgpd', 'SIGKILL')
    await hearing.closed()
    await frr.start('bgpd')
    await hearing.established()
    await hearing.counts(ROUTES)
    await unnoticed(cluster, () => cluster.server.start())
  })

  /** Resolves when the new process has logged that it cannot reach the API server. */
  async function restartWithout(component: Component): Promise<void> {
    await component.kill('SIGKILL')
    const warning = await component.tells(UNREACHABLE)
    await component.start()
    await warning.line()
  }
})
