// Drill: manual. Tests the documentation at a real API server. It must accept every object that a page shows, and every
// command line of kubectl, and of ferrule for a cluster, must run and do what the page says. A page that shows or
// changes objects is followed from its top on its own server, as a reader would do it, with a running controller.
import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { type Typed, typedIn } from '../support/docs/console.ts'
import { standInFor } from '../support/docs/kubelet-lines.ts'
import { type Block, type Page, pages, placeOf } from '../support/docs/page.ts'
import { CHANGES, type Names, Reader } from '../support/docs/run.ts'
import { tierOf, typedOn } from '../support/docs/tiers.ts'
import { fileNameOf, isObjects, objectsOf } from '../support/docs/yaml-blocks.ts'
import { story } from '../support/harness/story.ts'
import { followGuide, POD } from './support/guide-cluster.ts'
import { openInstalledCluster, type PageCluster } from './support/page-cluster.ts'
import { programPath, skipWithoutKube } from './support/programs.ts'

const PATIENCE_MS = 240_000
const ALL = pages()
const objectBlocks = ({ blocks }: Page) => blocks.filter(isObjects)
const kubeLines = (page: Page) => typedOn(page).filter((typed) => tierOf(typed) === 'kube')

/** The placeholders of the pages, and the names that replace them here. */
const NAMES: Names = [
  [/\bPOD\b|\bspeaker-[a-z0-9]{5}\b/g, POD],
  [/\bcontroller-[0-9a-f]{8,10}-[a-z0-9]{5}\b/g, 'controller-7d4b9c6f5-x2x9k'],
  [/\bNAMESPACE\/NAME\b/g, 'default/nginx-lb'],
  [/-n NAMESPACE NAME\b/g, '-n default nginx-lb'],
  [/\bbgppeer NAME\b/g, 'bgppeer router-primary'],
  [/\bNODE\b/g, 'worker-1'],
]

/** Commands in sentences. Their objects need not exist, but their kinds, columns and flags must. */
const ASKS = /^(?!.*\| kubectl)kubectl (?:get|describe|auth can-i|api-resources)\b.* /

/** Commands that install everything. test/kube/install-paths.test.ts and test/nodes check their results. */
const INSTALLS = /\s(?:-k\s|(?:-f|--filename)\s+(?:manifests|installation|charts|https:))/

/** The API server lacks the CRDs of Flux, Argo CD and k3s. The drills in test/nodes/tools replay their rules. */
const OF_GITOPS = /^apiVersion: (?:helm\.toolkit\.fluxcd\.io|argoproj\.io|helm\.cattle\.io)\//

const followed = ALL.filter(
  (page) =>
    kubeLines(page).length > 0 &&
    (objectBlocks(page).length > 0 || kubeLines(page).some(({ text }) => CHANGES.test(text))),
)
const lookedAt = ALL.filter((page) => !followed.includes(page) && kubeLines(page).length > 0)

async function readerOf({ server }: PageCluster, page: Page): Promise<Reader> {
  const kubectl = await programPath('kubectl')
  const { kubeconfig } = await server.access()
  return new Reader(page, { kubectl, kubeconfig, names: NAMES, patienceMs: PATIENCE_MS })
}

const skip = await skipWithoutKube()

suite('the pages at an API server', { skip }, () => {
  let cluster: PageCluster
  before(async () => {
    cluster = await openInstalledCluster()
    await followGuide(cluster.server)
    for (const name of namespacesOf(ALL.flatMap(objectBlocks))) {
      await cluster.server.apply(`{apiVersion: v1, kind: Namespace, metadata: {name: ${name}}}`)
    }
  })
  after(() => cluster?.[Symbol.asyncDispose]())

  for (const block of ALL.flatMap(objectBlocks).filter(({ text }) => !OF_GITOPS.test(text))) {
    test(`${placeOf(block)}: the API server accepts the objects`, async () => {
      await cluster.server.apply(block.text, '--dry-run=server', '--force-conflicts')
    })
  }

  for (const page of lookedAt) {
    for (const typed of kubeLines(page)) {
      test(`${placeOf(typed)}: ${typed.text}`, async () => {
        using reader = await readerOf(cluster, page)
        await runAt(cluster, reader, typed)
      })
    }
  }

  for (const page of ALL) {
    const asked = [...new Set(page.code.map(({ text }) => text).filter((text) => ASKS.test(text)))]
    if (asked.length === 0) continue
    test(`${page.path}: the commands in its sentences are valid`, async () => {
      using reader = await readerOf(cluster, page)
      for (const text of asked) await checkCommand(reader, text)
    })
  }
})

for (const page of followed) {
  suite(`${page.path}, followed from its top`, { skip }, () => {
    let cluster: PageCluster
    let reader: Reader
    const { step, runSteps } = story()
    test('all steps pass, in order', runSteps)

    before(async () => {
      cluster = await openInstalledCluster()
      reader = await readerOf(cluster, page)
    })
    after(async () => {
      reader?.[Symbol.dispose]()
      await cluster?.[Symbol.asyncDispose]()
    })

    for (const block of page.blocks) {
      // When a block has a file name, a command of the page applies the file.
      if (isObjects(block) && !OF_GITOPS.test(block.text) && fileNameOf(block) === undefined) {
        step(`${placeOf(block)}: the API server accepts the objects`, () => apply(cluster, block))
      }
      for (const typed of linesOf(block)) {
        step(`${placeOf(typed)}: ${typed.text}`, () => runAt(cluster, reader, typed))
      }
    }
  })
}

function linesOf(block: Block): Typed[] {
  const typed = block.lang === 'console' ? typedIn(block) : []
  return typeof typed === 'string' ? [] : typed.filter((one) => tierOf(one) === 'kube')
}

function namespacesOf(blocks: readonly Block[]): Set<string> {
  return new Set(blocks.flatMap(objectsOf).flatMap(({ metadata }) => metadata.namespace ?? []))
}

async function apply({ server }: PageCluster, block: Block): Promise<void> {
  for (const name of namespacesOf([block])) {
    await server.apply(`{apiVersion: v1, kind: Namespace, metadata: {name: ${name}}}`)
  }
  await server.apply(block.text, '--force-conflicts')
}

async function runAt({ server }: PageCluster, reader: Reader, typed: Typed): Promise<void> {
  const standIn = standInFor(typed.text)
  if (!standIn) {
    const isDryRun = CHANGES.test(typed.text) && INSTALLS.test(`${typed.text} `)
    await reader.run(typed, isDryRun ? `${typed.text} --dry-run=server` : typed.text)
    return
  }
  const found = await server.kubectl(...standIn.args.map((word) => reader.fill(word)))
  assert.notEqual(found, '', `no output of kubectl ${standIn.args.join(' ')}`)
  if (standIn.container) assert.ok(found.split(' ').includes(standIn.container), found)
}

async function checkCommand(reader: Reader, text: string): Promise<void> {
  const { exitCode, all } = await reader.print(text.replaceAll('\\|', '|'))
  const isAnswer = exitCode === 0 || /\(NotFound\)|^no$/m.test(all)
  assert.ok(isAnswer, `${text} ended with ${exitCode}:\n${all}`)
}
