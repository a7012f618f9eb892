// Drill: kube. The leading controller is stopped, or killed while it handles many Services. Every Service keeps its own
// address. controllers.test.ts has the normal change of the leader.
import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { eventually } from '../support/harness/eventually.ts'
import { story } from '../support/harness/story.ts'
import type { ApiServer } from './support/api-server.ts'
import {
  addressByService,
  addressesIn,
  assertKept,
  installForControllers,
  POOL,
  servicesFrom,
  TAKEOVER_MS,
} from './support/controller-cluster.ts'
import { Controllers } from './support/controllers.ts'
import { skipWithoutKube } from './support/programs.ts'
import { shareServer } from './support/shared-server.ts'

const SERVICES = 500

suite('a leader that fails', { skip: await skipWithoutKube() }, () => {
  const shared = shareServer()
  let server: ApiServer
  let controllers: Controllers
  const leader = () => controllers.leader()

  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  before(async () => {
    server = shared().server
    await installForControllers(server)
    await server.apply(`${POOL}---${servicesFrom(0, 2)}`)
    controllers = new Controllers(server)
    await controllers.start('one')
    await eventually(async () => assert.equal((await addressesIn(shared())).length, 2), TAKEOVER_MS)
  })
  after(() => controllers?.[Symbol.asyncDispose]())

  step(
    'a leader that was stopped and continues gives no address that the next leader has given',
    async () => {
      await controllers.start('two')
      const first = await leader()
      controllers.signal(first, 'SIGSTOP')
      await server.apply(servicesFrom(1000, 10))
      await eventually(async () => assert.notEqual(await leader(), first), TAKEOVER_MS)
      const before = await addressByService(shared())
      await server.apply(servicesFrom(1010, 10))
      controllers.signal(first, 'SIGCONT')
      await eventually(
        async () => assert.equal((await addressesIn(shared())).length, 22),
        TAKEOVER_MS,
      )
      await assertKept(shared(), before)
      const names = Array.from({ length: 20 }, (_, at) => `web-${1000 + at}`)
      await server.kubectl('delete', 'service', '-n', 'default', ...names)
      await controllers.end(first, 'SIGTERM')
    },
  )

  step(
    'when the leader is killed while Services are created, each Service gets its own address',
    async () => {
      await controllers.start('three')
      const first = await leader()
      await server.apply(servicesFrom(2, SERVICES / 2))
      const before = await eventually(async () => {
        const some = await addressByService(shared())
        assert.ok(some.size > 2, 'the leader has handled some of the new Services')
        return some
      }, TAKEOVER_MS)
      const killed = controllers.end(first, 'SIGKILL')
      await server.apply(servicesFrom(2 + SERVICES / 2, SERVICES / 2))
      await killed
      await eventually(async () => assert.notEqual(await leader(), first), TAKEOVER_MS)
      await eventually(async () => {
        assert.equal((await addressesIn(shared())).length, SERVICES + 2)
      }, TAKEOVER_MS)
      await assertKept(shared(), before)
    },
  )
})
