// FRR rejects an edit, and the speaker restarts. The new speaker finds the version that FRR took in the file of accepted objects.
import assert from 'node:assert/strict'
import test from 'node:test'
import { temporaryFolder } from '../../test/support/harness/folder.ts'
import { raw } from '../../test/support/objects/build.ts'
import { serviceText } from '../../test/support/objects/many-services.ts'
import { startSpeaker } from '../../test/support/processes/start-speaker.ts'
import type { RawObject } from '../api/kinds.ts'
import { AcceptedFile } from '../process/accepted-file.ts'
import { openSource } from '../process/object-source.ts'
import { runComponents } from '../process/run.ts'
import { sharedFlags } from '../program/component-flags.ts'
import { onlyFlags } from '../program/flags.ts'
import { openLog } from '../program/log.ts'

/** Runs a new speaker with a new FRR until it has made one pass. Returns the configuration that FRR took. */
async function runSpeaker(dir: string, stateDir: string, rejected: RegExp): Promise<string> {
  const flags = onlyFlags(sharedFlags, ['--objects', dir, '--namespace=m', '--once'], {})
  const log = openLog('none')
  const { signal } = new AbortController()
  const opened = await openSource({ flags, log, component: 'speaker', signal })
  await using source = opened.source
  await using accepted = await AcceptedFile.open({
    stateDir,
    frrConfigDir: '',
    namespace: 'm',
    log,
  })
  const { component, frr, metrics } = startSpeaker(dir)
  frr.rejected = rejected
  await runComponents({ source, flags, log, metrics, components: [component], signal, accepted })
  return frr.texts.at(-1) ?? ''
}

const SERVICE = serviceText('web', 'n1').replace(
  'spec:',
  'status: { loadBalancer: { ingress: [{ ip: 192.0.2.1 }] } }\nspec:',
)
const POOL = raw('IPAddressPool', 'p', { spec: { addresses: ['192.0.2.0/24'] } })
const tor = (fields = {}) =>
  raw('BGPPeer', 'tor', {
    spec: { myASN: 64500, peerASN: 64501, peerAddress: '10.0.0.1', ...fields },
  })
const ad = (...communities: string[]) => raw('BGPAdvertisement', 'a', { spec: { communities } })
const WHOLE = [POOL, tor(), ad()]
const inHome = { namespace: 'm' }

/** The objects with a value in them. FRR takes the value 111, and rejects 666. */
const EDITS: Readonly<Record<string, (value: number) => readonly RawObject[]>> = {
  BGPAdvertisement: (value) => [POOL, tor(), ad(`64500:${value}`)],
  Community: (value) => [
    ...[POOL, tor(), ad('blue')],
    raw('Community', 'c', { spec: { communities: [{ name: 'blue', value: `64500:${value}` }] } }),
  ],
  AddressPool: (localPref) => [
    tor(),
    raw('AddressPool', 'p', {
      spec: { protocol: 'bgp', addresses: ['192.0.2.0/24'], bgpAdvertisements: [{ localPref }] },
    }),
  ],
  BGPPeer: (value) => [POOL, ad(), tor({ holdTime: `${value}s` })],
  Secret: (value) => [
    ...[POOL, ad(), tor({ password: 's' })],
    raw('Secret', 's', { stringData: { password: `hush-${value}` } }, inHome),
  ],
  BFDProfile: (receiveInterval) => [
    ...[POOL, ad(), tor({ bfdProfile: 'fast' })],
    raw('BFDProfile', 'fast', { spec: { receiveInterval } }),
  ],
  ConfigMap: (value) => [
    ...WHOLE,
    raw('ConfigMap', 'bgpextras', { data: { extras: `route-map x permit ${value}` } }, inHome),
  ],
  FRRConfiguration: (value) => [
    ...WHOLE,
    raw('FRRConfiguration', 'f', { spec: { raw: { rawConfig: `route-map x permit ${value}` } } }),
  ],
}

for (const [kind, objectsWith] of Object.entries(EDITS)) {
  test(`FRR rejects an edited ${kind}: every later speaker serves the version before`, async () => {
    using files = temporaryFolder({ 'web.yaml': SERVICE })
    using state = temporaryFolder()
    const run = (value: number) => {
      const documents = objectsWith(value).map((object) => JSON.stringify(object))
      files.write('objects.yaml', documents.join('\n---\n'))
      return runSpeaker(files.dir, state.dir, /\b666\b/)
    }
    const taken = await run(111)
    assert.match(taken, /\b111\b/)
    assert.match(taken, /network 192\.0\.2\.1/)
    const withoutNumbers = (text: string) => text.replaceAll(/(Class|tag|out permit) \d+/g, '')
    for (const start of ['first', 'second']) {
      assert.equal(withoutNumbers(await run(666)), withoutNumbers(taken), `${start} restart`)
    }
  })
}
