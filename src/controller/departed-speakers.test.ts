import assert from 'node:assert/strict'
import { test } from 'node:test'
import { startFakeApiServer } from '../../test/support/api-server/fake-api-server.ts'
import { openAccess } from '../../test/support/api-server/open-access.ts'
import { eventually } from '../../test/support/harness/eventually.ts'
import { openClient } from '../kube/client/client.ts'
import { removeDepartedSpeakers } from './departed-speakers.ts'

const COLLECTION = '/apis/metallb.io/v1beta1/namespaces/ours'
const apiVersion = 'metallb.io/v1beta1'
const SPEAKERS = { apiVersion: 'apps/v1', kind: 'DaemonSet', name: 'speaker', uid: 'u' }

async function start(isLeading = true) {
  const server = await startFakeApiServer()
  const client = openClient(openAccess(server.url))
  const stop = new AbortController()
  const errors: Error[] = []
  let looks = 0
  const live = (node: string) =>
    server.put(`${COLLECTION}/configurationstates`, {
      apiVersion,
      kind: 'ConfigurationState',
      metadata: { name: `speaker-${node}`, labels: { 'metallb.io/node-name': node } },
    })
  const announce = (node: string, owner: object = SPEAKERS) =>
    server.put(`${COLLECTION}/servicebgpstatuses`, {
      apiVersion,
      kind: 'ServiceBGPStatus',
      metadata: {
        name: `bgp-${node}`,
        labels: { 'metallb.io/node': node },
        ownerReferences: [owner],
      },
    })
  const leftMs = () => {
    looks++
    return isLeading ? 10_000 : 0
  }
  const run = () =>
    removeDepartedSpeakers({
      client,
      fence: { leftMs },
      namespace: 'ours',
      signal: stop.signal,
      onError: (error) => errors.push(error),
      everyMs: 1,
    })
  const statuses = () =>
    server.paths().flatMap((path) => /servicebgpstatuses\/bgp-(.*)/.exec(path)?.[1] ?? [])
  let running: Promise<void> | undefined
  return {
    server,
    errors,
    live,
    announce,
    statuses,
    looks: () => looks,
    run: () => {
      running = run()
    },
    [Symbol.asyncDispose]: async () => {
      stop.abort()
      await running
      client[Symbol.dispose]()
      await server[Symbol.asyncDispose]()
    },
  }
}

test('removes the statuses of nodes without a speaker, whether it left before or after the start', async () => {
  await using it = await start()
  for (const node of ['n1', 'n2']) it.live(node)
  for (const node of ['n1', 'n2', 'gone']) it.announce(node)
  it.announce('metallb', { kind: 'Pod' })
  it.run()
  await eventually(() => assert.deepEqual(it.statuses(), ['metallb', 'n1', 'n2']))
  it.server.remove(`${COLLECTION}/configurationstates/speaker-n2`)
  await eventually(() => assert.deepEqual(it.statuses(), ['metallb', 'n1']))
  assert.deepEqual(it.errors, [])
})

test('removes the statuses of a node that came and went between two looks', async () => {
  await using it = await start()
  it.live('n1')
  it.run()
  await eventually(() => assert.ok(it.looks() > 2))
  it.announce('brief')
  await eventually(() => assert.deepEqual(it.statuses(), []))
})

test('a controller that does not lead removes nothing', async () => {
  await using it = await start(false)
  it.announce('gone')
  it.run()
  await eventually(() => assert.ok(it.looks() > 5))
  assert.deepEqual(it.statuses(), ['gone'])
  assert.equal(it.server.asked.length, 0)
})
