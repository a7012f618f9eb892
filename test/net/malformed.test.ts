// Drill: frr. Puts every malformed input into the folder of a running node. The node reports which object is wrong
// and why, the neighbor receives no update, and the status is valid again when the file is removed.

import assert from 'node:assert/strict'
import {
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { until } from '../../tools/lab/until.ts'
import type { Hearing } from '../support/lab/hearing.ts'
import { assertThere, installedFrr, skipOf } from '../support/site/frr-versions.ts'
import { openSite } from '../support/site/site.ts'
import { addFrrPair } from './support/frr-node.ts'

const MALFORMED = join(import.meta.dirname, '../malformed')
const STATE = '.status/ConfigurationState/metallb-system/speaker-n1.yaml'
const FILE = 'wrong.yaml'

// The reaction to a malformed object does not depend on FRR's version, so one version is enough.
const version = await installedFrr()

suite('malformed objects in the folder of a running node', { skip: skipOf(version) }, () => {
  const stack = new AsyncDisposableStack()
  let objects: string
  let hearing: Hearing
  let mark = 0

  before(async () => {
    assertThere(version)
    const dir = await mkdtemp(join(tmpdir(), 'ferrule-malformed-'))
    stack.defer(() => rm(dir, { recursive: true }))
    objects = join(dir, 'objects')
    mkdirSync(objects)
    cpSync(join(MALFORMED, 'good'), objects, { recursive: true })
    hearing = await startNode(stack, objects)
    await hearing.hears('192.0.2.0/32')
    await stateIs((text) => /result: Valid/.test(text))
    mark = hearing.mark()
  })
  after(() => stack.disposeAsync())

  const stateIs = (fits: (text: string) => boolean) => {
    const read = () => {
      const text = readFileSync(join(objects, STATE), 'utf8')
      return fits(text.replace(/\n\s+/g, ' ')) && text
    }
    return until('the ConfigurationState of the speaker', read)
  }

  for (const input of readdirSync(join(MALFORMED, 'inputs'))) {
    test(`${input} is reported and causes no update`, async () => {
      const text = readFileSync(join(MALFORMED, 'inputs', input), 'utf8')
      writeFileSync(join(objects, '.draft'), text)
      renameSync(join(objects, '.draft'), join(objects, FILE))
      const expected = [...text.matchAll(/^# expect: (.+)$/gm)].map(([, one]) => inStatusForm(one!))
      await stateIs((state) => expected.every((one) => state.includes(one)))
      rmSync(join(objects, FILE))
      await stateIs((state) => /result: Valid/.test(state))
      assert.deepEqual(hearing.since(mark), [], 'the neighbour received no update')
    })
  }
})

/** Turns `Kind ns/name path code`, the form of the inputs, into the start of the message in a status. */
function inStatusForm(expected: string): string {
  const [, kind, object, path] = /^(\S+) (\S+) (.+) \S+$/.exec(expected)!
  if (kind === 'File') return `File ${FILE} ${path}: `
  return `${kind} ${object!.replace(/^\//, '')}${path === '-' ? '' : ` ${path}`}: `
}

async function startNode(stack: AsyncDisposableStack, objects: string): Promise<Hearing> {
  const site = stack.use(await openSite())
  const neighbor = { nodeAddress: '192.168.1.10', address: '192.168.1.1', asn: 64512 }
  const { netns, hearing } = await addFrrPair(site, { neighbor })
  const source = ['--objects', objects]
  await site.addSpeaker(netns, { command: 'standalone', source, flags: ['--port', '0'] }).start()
  return hearing
}
