import assert from 'node:assert/strict'
import test from 'node:test'
import { VtyServer } from '../../test/support/frr/vty-server.ts'
import { temporaryFolder } from '../../test/support/harness/folder.ts'
import { stopClock } from '../../test/support/harness/stopped-clock.ts'
import { LIVEZ_DAEMONS } from '../frr/daemons/daemons.ts'
import { livezRoute } from './livez.ts'

async function open(...daemons: string[]) {
  const folder = temporaryFolder()
  const asked: string[] = []
  const servers = new Map<string, VtyServer>()
  for (const daemon of daemons) {
    const override = (line: string): [string, number] => {
      asked.push(`${daemon}: ${line}`)
      return ['FRRouting 10.3', 0]
    }
    servers.set(daemon, await VtyServer.open(folder.path(`${daemon}.vty`), { override }))
  }
  const route = livezRoute(folder.dir)
  return {
    asked,
    servers,
    route,
    look: async () => await route.answer(new URLSearchParams()),
    [Symbol.asyncDispose]: async () => {
      for (const server of servers.values()) await server[Symbol.asyncDispose]()
      folder[Symbol.dispose]()
    },
  }
}

test('the answer is empty when all required daemons answer, and no other daemon is asked', async () => {
  await using frr = await open(...LIVEZ_DAEMONS, 'ospfd')
  assert.deepEqual(await frr.look(), { text: '' })
  assert.deepEqual(
    frr.asked.toSorted(),
    LIVEZ_DAEMONS.map((daemon) => `${daemon}: show version`),
  )
  assert.equal(frr.route.isOpen, true)
})

test('the answer names the daemons that are missing', async () => {
  await using frr = await open('bgpd', 'watchfrr', 'zebra')
  assert.deepEqual(await frr.look(), { status: 404, text: 'no answer from bfdd, staticd\n' })
})

test('the answer is 500 when no daemon runs', async () => {
  await using frr = await open()
  const { status, text } = await frr.look()
  assert.equal(status, 500)
  assert.match(text, /cannot reach FRR at .*bfdd\.vty \(ENOENT\): the daemon is not running/)
})

test('a daemon that closed its socket counts as missing', async () => {
  await using frr = await open(...LIVEZ_DAEMONS)
  // The socket file stays, as after a crash.
  await frr.servers.get('zebra')![Symbol.asyncDispose]()
  assert.deepEqual(await frr.look(), { status: 404, text: 'no answer from zebra\n' })
})

test('requests that come at once ask each daemon only once', async (t) => {
  stopClock(t)
  await using frr = await open(...LIVEZ_DAEMONS)
  await Promise.all(Array.from({ length: 100 }, () => frr.look()))
  assert.equal(frr.asked.length, LIVEZ_DAEMONS.length)
})
