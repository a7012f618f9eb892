// Runs every vtysh command of the documentation on both versions of FRR, on a node as a speaker configures it
// and on a router. Also loads the FRR configurations that the pages show.
import assert from 'node:assert/strict'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { checkSyntax } from '../../src/frr/daemons/vtysh.ts'
import { type LabFrr, startFrr } from '../../tools/lab/frr.ts'
import { openNet, uniquePrefix } from '../../tools/lab/netns.ts'
import { type Block, pages, placeOf } from '../support/docs/page.ts'
import { isWhole } from '../support/docs/router-blocks.ts'
import { tierOf, typedOn, vtyshIn } from '../support/docs/tiers.ts'
import { eventually } from '../support/harness/eventually.ts'
import { assertThere, frrVersions, skipOf } from '../support/site/frr-versions.ts'
import { openDemoPair } from './support/demo-pair.ts'

const ALL = pages()
const VERSIONS = await frrVersions()
const LAB_MS = 60_000

/** Every vtysh command of the pages, once, with the first place where a page has it. */
function vtyshCommands(): Map<
  string,
  { place: string; commands: readonly string[]; onNode: boolean }
> {
  const found = new Map<string, { place: string; commands: readonly string[]; onNode: boolean }>()
  for (const page of ALL) {
    const sentences = page.code.filter(({ text }) => /\bvtysh -c/.test(text))
    const typed = typedOn(page).filter((one) => tierOf(one) !== 'lab')
    for (const { line, text } of [...typed, ...sentences]) {
      const onNode = /-c frr\b|lab exec n\d/.test(text)
      for (const commands of vtyshIn(text.replaceAll('\\|', '|'))) {
        const key = `${onNode ? 'node' : 'router'}: ${commands.join('; ')}`
        if (!found.has(key)) found.set(key, { place: `${page.path}:${line}`, commands, onNode })
      }
    }
  }
  return found
}

/** Replaces the placeholders of the pages with values of the demo network. */
const filled = (command: string): string =>
  command
    .replaceAll(/\b(?:ADDRESS|PEER|ROUTER)\b/g, '192.0.2.1')
    .replaceAll(/\bNODE\b/g, '192.0.2.11')
    .replaceAll(/\bPREFIX\b/g, '198.51.100.1/32')

for (const version of VERSIONS) {
  suite(`vtysh commands of the pages on ${version.name}`, { skip: skipOf(version) }, () => {
    const stack = new AsyncDisposableStack()
    let node: LabFrr
    let router: LabFrr
    before(async () => {
      assertThere(version)
      const pair = await openDemoPair(version, stack)
      node = pair.node
      router = pair.router
    })
    after(() => stack.disposeAsync())

    for (const [key, { place, commands, onNode }] of vtyshCommands()) {
      test(`${place}: on the ${key}`, async () => {
        // The route may still be on its way to the router.
        await eventually(async () => {
          const text = await (onNode ? node : router).vtysh(...commands.map(filled))
          assert.doesNotMatch(text, /^% /m)
        }, LAB_MS)
      })
    }
  })

  suite(`FRR configurations of the pages in ${version.name}`, { skip: skipOf(version) }, () => {
    const stack = new AsyncDisposableStack()
    let dir: string
    before(async () => {
      assertThere(version)
      dir = await mkdtemp(join(tmpdir(), 'ferrule-docs-'))
      stack.defer(() => rm(dir, { recursive: true, force: true }))
    })
    after(() => stack.disposeAsync())

    for (const block of blocksOf('frr')) {
      test(`${placeOf(block)}: FRR's grammar accepts it`, async () => {
        const options = { runDir: '/var/run/frr', ...rootOf(version) }
        assert.deepEqual(await checkSyntax(block.text, options), [])
      })
      if (!isWhole(block)) continue
      test(`${placeOf(block)}: FRR starts with it`, async () => {
        await using net = await openNet(uniquePrefix('docs'))
        const netns = await net.addNetns('r1')
        const own = join(dir, `${block.line}`)
        await using frr = await startFrr({
          netns,
          dir: own,
          config: block.text,
          ...rootOf(version),
        })
        assert.match(await frr.vtysh('show running-config'), /^router bgp /m)
      })
    }
  })
}

const rootOf = ({ root }: { root?: string }) => (root === undefined ? {} : { root })

function blocksOf(lang: string): Block[] {
  return ALL.flatMap(({ blocks }) => blocks).filter((block) => block.lang === lang)
}
