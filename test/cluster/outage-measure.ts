// Measures how long the router needs to get the right routes after the roles could not reach the API server for a
// while and many Services changed. Prints a table. It is not a test, but it checks the routes.
//
//   node test/cluster/outage-measure.ts [SECONDS] [CHANGES] [cut|stop]
//
// `cut`: the packets of the roles are lost. `stop`: the API server is killed. It runs again before anything changes,
// but the roles still cannot reach it.
import { setTimeout as delay } from 'node:timers/promises'
import { wallNow } from '../../bench/measure.ts'
import { serviceName } from '../support/objects/many-services.ts'
import { openCluster } from './support/cluster.ts'
import { webText } from './support/objects.ts'
import { ManyChanges, whileUnreachable } from './support/outage.ts'

const [seconds = '300', changes = '500', outage = 'cut'] = process.argv.slice(2)
const UNCHANGED = 100

const say = (line: string) => process.stdout.write(`${line}\n`)

await using cluster = await openCluster()
const texts = Array.from({ length: UNCHANGED }, (_, at) => webText(serviceName('web', at), 'n1'))
await cluster.apply(texts.join(''))
const many = new ManyChanges(cluster, Number(changes))
await many.prepare()
const components = [cluster.controller, ...cluster.nodes.map(({ speaker }) => speaker)]
say(`${UNCHANGED} Services stay; ${changes}are created or deleted; ${seconds} s, ${outage}`)

if (outage === 'stop') await cluster.server.stop('SIGKILL')
const left = wallNow()
const remaining = () => Math.max(0, Number(seconds) * 1000 - (wallNow() - left))
if (outage === 'stop') await delay(remaining())
await whileUnreachable(cluster, async () => {
  await cluster.server.start()
  await many.make()
  await delay(remaining())
})
const back = wallNow()
const found = await many.untilAnnounced()
await many.check()
for (const [at, when] of found.entries()) {
  say(`${cluster.nodes[at]!.name}: all at the router ${((when - back) / 1000).toFixed(2)} s after`)
}
for (const component of components) {
  const lines = (await component.log()).split('\n')
  const messages = lines.filter((line) => /what was known stays in force|answers again/.test(line))
  say(
    `${messages.length} lines about the outage in a log: ${messages.map((line) => JSON.parse(line).msg).join(', ')}`,
  )
}
