// Drill: topologies. Weights follow the EndpointSlices of a real API server, of which a speaker ignores most changes.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { story } from '../support/harness/story.ts'
import { openCluster, skipWithoutCluster } from './support/cluster.ts'
import { endpointsText, objectText, serviceText } from './support/objects.ts'
import { settled, unnoticed } from './support/unnoticed.ts'

const podsText = (count: number): string =>
  endpointsText('web', 'n1') +
  Array.from(
    { length: count },
    (_, at) => `  - { addresses: [10.244.2.${at + 1}], nodeName: n2 }\n`,
  ).join('')

test('weights follow the Pods of a cluster', { skip: await skipWithoutCluster() }, async (t) => {
  await using cluster = await openCluster()
  const { speaker, hearing } = cluster.nodes[1]!
  await cluster.apply(serviceText('web', { policy: 'Local' }) + podsText(1))
  const prefix = `${await cluster.addressOf('web')}/32`
  await cluster.announcedBy(prefix, ['n1', 'n2'])
  const advertise = (spec: object) => cluster.apply(objectText('BGPAdvertisement', 'all', spec))
  const { step, runSteps } = story()

  async function sendsOnly(weight: number | undefined, change: () => Promise<unknown>) {
    const mark = hearing.mark()
    await change()
    await hearing.hears(prefix, ({ bandwidthMbit }) => bandwidthMbit === weight)
    assert.deepEqual(hearing.told(mark), [`+${prefix}`])
    await settled(cluster)
  }

  step('the API server rejects the field with aggregation', () =>
    assert.rejects(
      advertise({ weightByEndpoints: true, aggregationLength: 24 }),
      /spec\.weightByEndpoints.*needs aggregationLength 32/,
    ),
  )
  step('without the field, more Pods change nothing', () =>
    unnoticed(cluster, async () => {
      await cluster.apply(podsText(3))
    }),
  )
  step('the first weight includes these Pods', () =>
    sendsOnly(3, () => advertise({ weightByEndpoints: true })),
  )
  step('more Pods give a new weight', () => sendsOnly(5, () => cluster.apply(podsText(5))))
  step('a restart of the speaker sends nothing', () =>
    unnoticed(cluster, async () => {
      await speaker.kill('SIGTERM')
      await speaker.start()
    }),
  )
  step("weights still follow when only the node's file has the field", () =>
    sendsOnly(2, async () => {
      await speaker.kill('SIGTERM')
      await advertise({ serviceSelectors: [{ matchExpressions: [{ key: 'a', operator: 'In' }] }] })
      const started = await speaker.tells(/reload-validate/)
      await speaker.start()
      await started.line()
      await cluster.apply(podsText(2))
    }),
  )
  step('the route stays when the field is removed', () => sendsOnly(undefined, () => advertise({})))

  await runSteps(t)
})
