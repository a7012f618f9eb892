// Admission at a real API server: whether its own schema and rules or Ferrule's webhook reject each mistake, and with
// which message. Also proves that a client of the old version does not damage peers.
import assert from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { parseAllDocuments, stringify } from 'yaml'
import type { RawObject } from '../../../src/api/kinds.ts'
import { parseObject } from '../../../src/config/parse.ts'
import { pathOf } from '../../../src/kube/client/resources.ts'
import { ensureCertificate } from '../../../src/webhook/certs.ts'
import { BY_WEBHOOK, expectedRejecter, MISTAKES, WARNED } from '../../malformed/rejections.ts'
import { eventually } from '../../support/harness/eventually.ts'
import { BROKEN_RULES } from '../../support/objects/broken-rules.ts'
import { configObjects, type Given, NAMESPACE } from '../../support/objects/build.ts'
import type { Access } from '../support/access.ts'
import {
  type Admission,
  CONFIGURATION,
  CONFIGURATION_PATH,
  create,
  DNS_NAME,
  openAdmission,
  type WebhookConfiguration,
  type WriteReply,
  type WrittenObject,
} from '../support/admission.ts'
import type { ApiServer } from '../support/api-server.ts'
import type { SharedServer } from '../support/shared-server.ts'

const TEST = join(import.meta.dirname, '../..')

const documentsIn = (path: string): WrittenObject[] =>
  parseAllDocuments(readFileSync(join(TEST, path), 'utf8')).map((one) => one.toJSON())

const isMetallbKind = ({ apiVersion }: WrittenObject) => apiVersion.startsWith('metallb.io/')

const placed = (object: WrittenObject): WrittenObject => ({
  ...object,
  metadata: { namespace: NAMESPACE, ...object.metadata },
})

function givenOf(object: WrittenObject): Given[] {
  const parsed = parseObject(object as RawObject, NAMESPACE)
  return 'object' in parsed ? [parsed.object] : parsed.problems
}

const objectOf = (kind: string, name: string, spec: object, version = 'v1beta1') => ({
  apiVersion: `metallb.io/${version}`,
  kind,
  metadata: { name, namespace: NAMESPACE },
  spec,
})
const peerOf = (name: string, spec: object) =>
  objectOf('BGPPeer', name, { myASN: 64513, peerASN: 64512, ...spec }, 'v1beta2')

const GOOD = ['network.yaml', 'service.yaml']
  .flatMap((file) => documentsIn(`malformed/good/${file}`))
  .flatMap(givenOf)

/** The first line of an input names the object, the field and the rule. */
const EXPECTED = /^# expect: \S+ \S+ (\w+(?:\.\w+)*)/gm
const INPUT = /^(?!case|peers).*\.yaml$/

const CASES = readdirSync(join(TEST, 'cases')).filter((name) => /^(?:guide|openshift)-/.test(name))

export function admissionSuite(shared: () => SharedServer): void {
  const failures: unknown[] = []
  let server: ApiServer
  let admin: Access
  let admission: Admission
  /** The objects that the webhook believes to be in the cluster. */
  let existing: Given[] = GOOD

  const overlapping = objectOf('IPAddressPool', 'twin', { addresses: ['192.0.2.0/28'] })
  const untilAsked = () =>
    eventually(async () => assert.equal(rejectedBy(await create(admin, overlapping)), 'webhook'))

  before(async () => {
    server = shared().server
    admin = await server.access()
    const readWorld = () => ({ objects: configObjects(existing) })
    admission = await openAdmission(shared(), readWorld, failures)
    // The API server learns about webhooks through a watch, so they do not work at once.
    await untilAsked()
  })
  after(async () => {
    await admission?.[Symbol.asyncDispose]()
    assert.deepEqual(failures, [], 'the webhook had no internal error')
  })

  /** Tries to create the objects in order. Each review sees the objects that were accepted before. */
  async function createAll(objects: readonly WrittenObject[], others: readonly Given[]) {
    const replies: WriteReply[] = []
    existing = [...others, ...objects.filter((one) => !isMetallbKind(one)).flatMap(givenOf)]
    for (const object of objects.filter(isMetallbKind)) {
      const reply = await create(admin, placed(object))
      replies.push(reply)
      if (rejectedBy(reply) === 'nobody') existing = [...existing, ...givenOf(object)]
    }
    existing = GOOD
    return replies
  }

  for (const name of MISTAKES) {
    const expected = expectedRejecter(name)
    test(`${name}: rejected by ${expected}`, async () => {
      const path = `malformed/inputs/${name}.yaml`
      const replies = await createAll(documentsIn(path), GOOD)
      const rejected = replies.filter((reply) => rejectedBy(reply) !== 'nobody')
      if (expected === 'nobody') {
        assert.deepEqual(rejected, [])
        assert.notDeepEqual(
          replies.flatMap(({ warnings }) => warnings),
          [],
        )
        return
      }
      assert.deepEqual(rejected.map(rejectedBy), [expected])
      // The message must name the field that the first line of the input expects.
      const fields = [...readFileSync(join(TEST, path), 'utf8').matchAll(EXPECTED)]
      const named = fields.some(([, field]) => rejected[0]?.message.includes(field!))
      assert.ok(named, rejected[0]?.message)
    })
  }

  test('every input in the tables of refusals.ts exists', () => {
    const unknown = [...BY_WEBHOOK, ...WARNED].filter((name) => !MISTAKES.includes(name))
    assert.deepEqual(unknown, [])
  })

  for (const { kind, version, path, sentence, spec, name = 'broken' } of BROKEN_RULES) {
    test(`the CRD rejects: ${kind} ${version} ${JSON.stringify(spec)}`, async () => {
      const { status, message } = await create(admin, objectOf(kind, name, spec, version))
      assert.equal(status, 422)
      assert.ok(message.includes(`is invalid: spec.${path}: Invalid value`), message)
      assert.ok(message.endsWith(`: ${sentence}`), message)
    })
  }

  test('the CRD accepts the highest local preference', async () => {
    const highest = objectOf('BGPAdvertisement', 'highest', { localPref: 4294967295 })
    assert.deepEqual((await createAll([highest], [])).map(rejectedBy), ['nobody'])
  })

  for (const name of CASES) {
    const isInvalid = name.startsWith('openshift-refused-')
    test(`${isInvalid ? 'rejects' : 'accepts'} the YAML of the guides: ${name}`, async () => {
      const files = readdirSync(join(TEST, 'cases', name)).filter((file) => INPUT.test(file))
      const objects = files.flatMap((file) => documentsIn(`cases/${name}/${file}`))
      const known = objects.filter((one) => !isMetallbKind(one) || one.kind !== 'MetalLB')
      const replies = await createAll(known, [])
      const rejected = replies.filter((reply) => rejectedBy(reply) !== 'nobody')
      if (isInvalid) assert.equal(rejected.length, 1)
      else assert.deepEqual(rejected, [])
    })
  }

  test('a deprecated field causes a warning, and the rules still apply', async () => {
    const [accepted, rejected] = await createAll(
      [
        peerOf('new', { peerAddress: '192.168.1.9', disableMP: true }),
        peerOf('twin', { peerAddress: '192.168.1.1', disableMP: true }),
      ],
      GOOD,
    )
    assert.deepEqual(accepted?.warnings, [
      'spec.disableMP is deprecated and has no effect; leave it out',
    ])
    assert.match(rejected?.message ?? '', /denied the request: .* already exists/)
  })

  test('a deprecated kind causes exactly one warning', async () => {
    const pool = objectOf('AddressPool', 'old', { protocol: 'bgp', addresses: ['203.0.113.0/24'] })
    assert.deepEqual((await create(admin, pool)).warnings, [
      'metallb.io v1beta1 AddressPool is deprecated, consider using IPAddressPool',
    ])
  })

  test('a BFD profile that a peer uses cannot be deleted', async () => {
    await server.apply(stringify(objectOf('BFDProfile', 'good', { echoMode: true })))
    const remove = () => server.kubectl('delete', 'bfdprofile', 'good', '-n', NAMESPACE)
    await assert.rejects(remove(), /failed to delete BFDProfile "good": .*BGPPeer "good"/)
    existing = []
    await remove()
    existing = GOOD
  })

  const read = (version: string, name: string): Promise<StoredPeer> => {
    const peers = { apiVersion: `metallb.io/${version}`, plural: 'bgppeers' }
    return shared().admin.request({ path: pathOf(peers, { namespace: NAMESPACE, name }) })
  }

  test('a client of the old version changes a peer without losing fields of the new version', async () => {
    const fields = { peerAddress: '192.168.1.7', vrf: 'red', holdTime: '0s', keepaliveTime: '0s' }
    await server.apply(stringify(peerOf('both', fields)))
    const written = await read('v1beta2', 'both')
    const old = await read('v1beta1', 'both')
    assert.equal(old.apiVersion, 'metallb.io/v1beta1')
    assert.equal(old.spec.vrf, undefined)
    assert.equal(old.spec.peerPort, 179)

    old.spec.routerID = '10.0.0.1'
    const { folder } = shared()
    const path = folder.path('old.json')
    folder.write('old.json', JSON.stringify(old))
    await server.kubectl('replace', '-f', path)
    const again = await read('v1beta2', 'both')
    assert.deepEqual(again.spec, { ...written.spec, routerID: '10.0.0.1' })
    assert.deepEqual(again.metadata.annotations, written.metadata.annotations)
  })

  test('a peer that is written without timers is stored without timers, also from the old version', async () => {
    const spec = { myASN: 64513, peerASN: 64512, peerAddress: '192.168.1.8' }
    await server.apply(stringify(objectOf('BGPPeer', 'plain', spec, 'v1beta1')))
    const stored = (await read('v1beta2', 'plain')).spec
    assert.equal(stored.peerAddress, '192.168.1.8')
    assert.deepEqual(
      Object.keys(stored).filter((field) => field.endsWith('Time')),
      [],
    )
  })

  test('an AddressPool keeps its fields in version v1alpha1', async () => {
    const spec = { protocol: 'layer2', addresses: ['203.0.113.0/24'] }
    await server.apply(stringify(objectOf('AddressPool', 'older', spec, 'v1alpha1')))
    const what = ['addresspools.v1alpha1.metallb.io', 'older', '-n', NAMESPACE, '-o', 'json']
    const { apiVersion, spec: stored } = JSON.parse(await server.kubectl('get', ...what))
    assert.equal(apiVersion, 'metallb.io/v1alpha1')
    assert.deepEqual(stored, { ...spec, autoAssign: true })
  })

  const configuration = (): Promise<WebhookConfiguration> =>
    shared().admin.request({ path: CONFIGURATION_PATH })
  const ensure = async () =>
    admission.webhook.use(
      await ensureCertificate(admission.store, { now: Date.now(), dnsName: DNS_NAME }),
    )

  test('checking a valid certificate again writes nothing', async () => {
    const before = await configuration()
    await ensure()
    assert.equal((await configuration()).metadata.resourceVersion, before.metadata.resourceVersion)
    assert.equal(admission.webhook.unready(Date.now(), DNS_NAME), undefined)
  })

  test('a CA bundle that a user removed is restored', async () => {
    const blank = JSON.stringify([{ op: 'remove', path: '/webhooks/0/clientConfig/caBundle' }])
    const what = ['validatingwebhookconfiguration', CONFIGURATION]
    await server.kubectl('patch', ...what, '--type=json', '-p', blank)
    await ensure()
    const { webhooks } = await configuration()
    assert.equal(new Set(webhooks.map(({ clientConfig }) => clientConfig.caBundle)).size, 1)
    await untilAsked()
  })

  test('the webhook changes to a new CA while the API server runs', async () => {
    await server.apply(stringify(peerOf('converted', { peerAddress: '192.168.1.6' })))
    const secret = ['secret', 'metallb-webhook-cert', '-n', NAMESPACE]
    await server.kubectl('patch', ...secret, '--type=merge', '-p', '{"data":{"ca.key":""}}')
    await ensure()
    await untilAsked()
    await eventually(async () => assert.ok(await read('v1beta1', 'converted')))
  })
}

interface StoredPeer {
  readonly apiVersion: string
  readonly metadata: { readonly annotations?: object }
  readonly spec: Record<string, unknown>
}

/** The part of the cluster that rejected the object. */
function rejectedBy({ status, message }: WriteReply): 'nobody' | 'webhook' | 'definition' {
  if (status < 300) return 'nobody'
  return message.includes('denied the request') ? 'webhook' : 'definition'
}
