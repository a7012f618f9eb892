// Everything of Ferrule that strangers can reach, in one process: webhook, status pages, gossip and a folder of objects.
// `test/hostile.test.ts` starts it with the flags of the images, and attacks it on loopback.

import { openFolder } from '../../../src/folder/folder.ts'
import { openServer } from '../../../src/http/server.ts'
import type { ObjectChange } from '../../../src/kube/source.ts'
import { openMembers } from '../../../src/membership/members.ts'
import { GOSSIP_PROFILES } from '../../../src/membership/settings.ts'
import { Metrics } from '../../../src/metrics/record.ts'
import { componentRoutes } from '../../../src/process/listening.ts'
import { WorldSnapshot } from '../../../src/process/snapshot.ts'
import { openLog } from '../../../src/program/log.ts'
import { renewCertificates } from '../../../src/webhook/certs.ts'
import { convert } from '../../../src/webhook/convert.ts'
import { reviewWrite } from '../../../src/webhook/review.ts'
import { openWebhook } from '../../../src/webhook/server.ts'

const [dir = '', address = '', port = ''] = process.argv.slice(2)
const namespace = 'metallb-system'
/** Any of these is a failure of the test. */
const onError = (error: unknown) => process.send!({ error: String(error) })

const snapshot = new WorldSnapshot({ namespace, lbClass: '' })
const folder = openFolder({ dir, namespace, onError: () => {}, watch: true })
const look = () => {
  const changes: ObjectChange[] = folder.takeChanges()
  snapshot.update(changes, folder.problems())
  return snapshot.world(Date.now())
}
folder.onChange(look)
await folder.ready

const none = { 'ca.crt': '', 'ca.key': '', 'tls.crt': '', 'tls.key': '' }
const made = renewCertificates(Date.now(), none, 'localhost')
const webhook = await openWebhook(
  {
    host: '127.0.0.1',
    port: 0,
    tls: { minVersion: 'TLSv1.3' },
    certificate: { certificate: made['tls.crt'], key: made['tls.key'] },
  },
  { review: ({ body }) => reviewWrite(body, snapshot.admissionContext()), convert, onError },
)
const routes = componentRoutes({
  metrics: new Metrics({ controller: true, speaker: true }),
  unready: () => undefined,
  plan: () => JSON.stringify([...look().services.keys()]),
})
const status = await openServer({ host: '127.0.0.1', port: 0, routes, onError })
const members = await openMembers({
  name: 'a',
  bindAddress: address,
  port: Number(port),
  secret: new Uint8Array(),
  settings: GOSSIP_PROFILES.LAN,
  log: openLog('none'),
})
process.on('message', () => {
  process.send!({ peakBytes: process.resourceUsage().maxRSS * 1024, members: members.alive().size })
})
process.send!({ webhook: webhook.port, status: status.port })
