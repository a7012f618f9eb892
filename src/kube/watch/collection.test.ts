import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { reject } from '../../../test/support/api-server/fake-api-server.ts'
import { startWatching } from '../../../test/support/api-server/watching.ts'
import { eventually } from '../../../test/support/harness/eventually.ts'
import { RESOURCES } from '../client/resources.ts'
import { watchOne, watchPods } from './collection.ts'

type Prepare = Parameters<typeof startWatching>[1]

const SECRETS = '/api/v1/namespaces/ours/secrets'
const secret = (name: string, text: string) => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name, namespace: 'ours' },
  data: { text },
})

suite('watching one object', () => {
  const start = (prepare: Prepare) =>
    startWatching<unknown>(
      ({ onChange, ...options }) =>
        watchOne({
          ...options,
          one: { resource: RESOURCES.Secret, namespace: 'ours', name: 'a' },
          onChange: (object) => onChange((object as { data?: unknown } | undefined)?.data),
        }),
      prepare,
    )

  test('reports when it is missing, created, changed and deleted, and ignores other objects', async () => {
    await using one = await start((server) => server.put(SECRETS, secret('b', 'other')))
    await one.saw(undefined)
    one.server.put(SECRETS, secret('b', 'changed'))
    one.server.put(SECRETS, secret('a', 'made'))
    await one.saw(undefined, { text: 'made' })
    one.server.put(SECRETS, secret('a', 'changed'))
    await one.saw(undefined, { text: 'made' }, { text: 'changed' })
    one.server.remove(`${SECRETS}/a`)
    await one.saw(undefined, { text: 'made' }, { text: 'changed' }, undefined)
    const watched = one.server.asked.find(({ query }) => query.has('watch'))
    assert.equal(watched?.query.get('fieldSelector'), 'metadata.name=a')
  })

  test('finds out by the next list that it was deleted during an outage', async () => {
    await using one = await start((server) => server.put(SECRETS, secret('a', 'here')))
    await one.saw({ text: 'here' })
    await one.server.stop()
    one.server.remove(`${SECRETS}/a`)
    one.server.forget()
    await one.server.start()
    await one.saw({ text: 'here' }, undefined)
  })

  test('reports a missing permission once, and works when it is granted', async () => {
    let isRejecting = true
    await using one = await start((server) => {
      server.put(SECRETS, secret('a', 'here'))
      server.intercept = (_asked, response) => {
        if (isRejecting) reject(response, 403, 'Forbidden', 'secrets are forbidden')
        return isRejecting
      }
    })
    await eventually(() => assert.ok(one.server.asked.length >= 3))
    assert.equal(one.rejected.length, 1)
    assert.match(one.rejected[0]!, /403 Forbidden: secrets are forbidden/)
    isRejecting = false
    await one.saw({ text: 'here' })
  })
})

const PODS = '/api/v1/namespaces/ours/pods'
const LABELS = { app: 'metallb', component: 'speaker' }
const pod = (name: string, status: object, labels: object = LABELS) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, namespace: 'ours', labels },
  status,
})
const running = (podIP: string) => ({ phase: 'Running', podIP, hostIP: '10.9.9.9' })

suite('watching the addresses of Pods', () => {
  const start = (prepare: Prepare) =>
    startWatching<string>(
      ({ onChange, ...options }) =>
        watchPods({
          ...options,
          namespace: 'ours',
          labelSelector: 'app=metallb,component=speaker',
          onChange: (addresses) => onChange(addresses.join()),
        }),
      prepare,
    )

  test('returns those of running, selected Pods in order', async () => {
    await using at = await start((server) => {
      server.put(PODS, pod('b', running('10.0.0.2')))
      server.put(PODS, pod('a', running('10.0.0.1')))
      server.put(PODS, pod('starting', { phase: 'Pending', podIP: '10.0.0.3' }))
      server.put(PODS, pod('ended', { phase: 'Succeeded', podIP: '10.0.0.4' }))
      server.put(PODS, pod('another', running('10.0.0.5'), { app: 'metallb' }))
      server.put(PODS, pod('no-address-yet', { phase: 'Running' }))
      server.put(PODS, pod('on-the-host-network', { phase: 'Running', hostIP: '10.0.0.6' }))
    })
    await at.saw('10.0.0.1,10.0.0.2,10.0.0.6')
  })

  test('reports an empty list', async () => {
    await using at = await start(() => {})
    await at.saw('')
  })

  test('reports a Pod that starts, changes its address or is deleted, and nothing else', async () => {
    await using at = await start((server) => server.put(PODS, pod('a', { phase: 'Pending' })))
    await at.saw('')
    at.server.put(PODS, pod('a', running('10.0.0.1')))
    await at.saw('', '10.0.0.1')
    at.server.put(PODS, pod('a', { ...running('10.0.0.1'), qosClass: 'Burstable' }))
    at.server.put(PODS, pod('a', running('10.0.0.2')))
    await at.saw('', '10.0.0.1', '10.0.0.2')
    at.server.remove(`${PODS}/a`)
    await at.saw('', '10.0.0.1', '10.0.0.2', '')
  })

  test('finds out by the next list that one of two Pods was deleted during an outage', async () => {
    await using at = await start((server) => {
      server.put(PODS, pod('a', running('10.0.0.1')))
      server.put(PODS, pod('b', running('10.0.0.2')))
    })
    await at.saw('10.0.0.1,10.0.0.2')
    await at.server.stop()
    at.server.remove(`${PODS}/a`)
    at.server.forget()
    await at.server.start()
    await at.saw('10.0.0.1,10.0.0.2', '10.0.0.2')
  })
})
