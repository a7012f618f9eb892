// Drill: frr. Every value of every field, and the lines that people append, mean the same to Ferrule and to every supported FRR: it
// accepts them, prints what was wanted, runs the same after a restart, and keeps no rest when they change.

import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { pino } from 'pino'
import { type FrrClient, openFrr } from '../../src/frr/apply/apply.ts'
import { linesIn } from '../../src/frr/diff/printed-forms.ts'
import { overlayOf } from '../../src/frr/raw/effects.ts'
import { readEffects } from '../../src/frr/raw/effects-file.ts'
import { splitConf } from '../../src/frr/raw/split.ts'
import { DAEMONS } from '../../src/frr/syntax/grammar.ts'
import { observeClasses } from '../../src/frr/syntax/running-config.ts'
import { type ConfigTree, mergeOwned, ownedBy, parseTree } from '../../src/frr/syntax/tree.ts'
import { numberClasses } from '../../src/render/classes.ts'
import { renderFrrConf } from '../../src/render/templates.ts'
import type { LabFrr } from '../../tools/lab/frr.ts'
import { extras, type Given, node, peer, world } from '../support/objects/build.ts'
import { type FrrVersion, frrVersions, skipOf } from '../support/site/frr-versions.ts'
import { buildSite } from '../support/site/site.ts'
import { EXTRA_LINES, OTHER_VALUES } from './support/extra-lines.ts'
import { planOf } from './support/node.ts'
import { missingFields, objectsWithSettings } from './support/setting-values.ts'

const SEED = Number(process.env.SEED ?? 20261220)
const log = pino({ level: 'silent' })

test('every field has values to try', () => assert.deepEqual(missingFields(), []))

for (const version of await frrVersions()) {
  suite(version.name, { skip: skipOf(version) }, () => {
    let site: SettingsNode & AsyncDisposable
    before(async () => {
      site = await openNode(version)
    })
    after(() => site?.[Symbol.asyncDispose]())

    test(`FRR runs every setting as it was wanted (SEED=${SEED})`, async () => {
      for (const seed of [SEED, SEED + 1, SEED]) {
        const objects = await objectsWithSettings({ seed, peers: 160 })
        await site.runs(await site.textOf(objects))
      }
      await site.frr.stop()
      await site.frr.startAll()
      await site.runs(await site.frrConf())
    })

    test('users’ lines are read as FRR prints them, and leave no rest', async () => {
      for (const lines of [EXTRA_LINES, OTHER_VALUES, EXTRA_LINES, '']) {
        await site.runs(await site.textOf([...ROUTER, extras(lines)]))
      }
    })

    test('a default that a user wrote out stays on when the line goes', async () => {
      await using client = await site.open()
      const before = await site.textOf(ROUTER)
      await client.apply(before)
      const lines = 'router bgp 64512\n neighbor 192.0.2.1 enforce-first-as'
      await client.apply(await site.textOf([...ROUTER, extras(lines)]))
      await client.apply(before)
      assert.deepEqual(linesOf(await client.running()), linesOf(parseTree(before)))
    })

    test('long lines arrive whole, whatever stands around them', async () => {
      const lengths = [3000, 3583, 3584, 3585, 3800, 4090, 4091]
      const lines = lengths.flatMap((length, at) => {
        const start = `bgp as-path access-list long seq ${at + 1} permit `
        return [
          start.padEnd(length, '1'),
          `bgp as-path access-list short seq ${at + 1} permit ${at}`,
        ]
      })
      await site.runs(await site.textOf([...ROUTER, extras(lines.join('\n'))]))
    })
  })
}

const ROUTER = [node('n1'), peer('router', { myASN: 64512, peerAddress: '192.0.2.1' })]

class SettingsNode {
  readonly frr: LabFrr

  constructor(frr: LabFrr) {
    this.frr = frr
  }

  frrConf(): Promise<string> {
    return readFile(join(this.frr.configDir, 'frr.conf'), 'utf8')
  }

  /** The configuration that the speaker renders from these objects. */
  async textOf(objects: readonly Given[]): Promise<string> {
    const plan = planOf(world(objects))
    await using client = await this.open()
    return renderFrrConf(plan.frr, numberClasses(plan.frr, observeClasses(await client.running())))
  }

  /** Applies the text. FRR then prints the same, line by line, and a restarted speaker sends nothing. */
  async runs(text: string): Promise<void> {
    await using client = await this.open()
    const result = await client.apply(text)
    assert.ok(result.kind !== 'rejected', JSON.stringify(result))
    const { effects = [] } = (await readEffects(this.frr.configDir)) ?? {}
    const wanted = parseTree(splitConf(text).own, overlayOf(effects))
    assert.deepEqual(linesOf(await client.running()), linesOf(wanted))
    await using restarted = await this.open()
    assert.deepEqual(await restarted.apply(text), { kind: 'unchanged' })
  }

  /** A client of its own, as after a restart of the speaker. */
  open(): Promise<FrrClient> {
    return openFrr({ runDir: this.frr.runDir, configDir: this.frr.configDir, log })
  }
}

const openNode = (version: FrrVersion) =>
  buildSite(
    version,
    async (site) => new SettingsNode(await site.startFrr(await site.net.addNetns('n1'))),
  )

/** Each line with its contexts, sorted: FRR has an order of its own. */
const linesOf = (tree: ConfigTree): string[] =>
  linesIn(mergeOwned(DAEMONS.map((daemon) => ownedBy(daemon, tree))))
    .map(({ path, line }) => [...path, line].join(' > '))
    .sort()
