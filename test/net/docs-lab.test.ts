// Drill: manual. Checks the pages against programs that exist in one version only: BIRD parses the configurations that
// the pages show, and `ferrule lab` does what they say. A machine can run one `ferrule lab` at a time, so no other test
// file may start it.

import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { execa } from 'execa'
import { type Block, type Page, pages, placeOf } from '../support/docs/page.ts'
import { wholeBird } from '../support/docs/router-blocks.ts'
import { Reader } from '../support/docs/run.ts'
import { tierOf, typedOn } from '../support/docs/tiers.ts'
import { story } from '../support/harness/story.ts'
import { MAIN } from '../support/repository/program.ts'
import { read } from '../support/repository/source.ts'
import { installedFrr, skipOf } from '../support/site/frr-versions.ts'

const ALL = pages()
const BIRD_BLOCKS = ALL.flatMap(({ blocks }) => blocks).filter(({ lang }) => lang === 'bird')
const skip = skipOf(await installedFrr())
const LAB_MS = 60_000

suite('BIRD configurations of the pages', { skip }, () => {
  for (const block of BIRD_BLOCKS) {
    test(`${placeOf(block)}: BIRD accepts it`, async () => {
      const dir = await mkdtemp(join(tmpdir(), 'ferrule-docs-'))
      try {
        const path = join(dir, 'bird.conf')
        await writeFile(path, wholeBird(pageOf(block), block))
        await execa('/usr/sbin/bird', ['-p', '-c', path])
      } finally {
        await rm(dir, { recursive: true })
      }
    })
  }
})

for (const page of ALL) {
  const lines = typedOn(page).filter((typed) => tierOf(typed) === 'lab')
  if (lines.length === 0) continue
  suite(`lab commands of ${page.path}`, { skip }, () => {
    const { step, runSteps } = story()
    test('all steps pass, in order', runSteps)
    let reader: Reader
    before(() => {
      reader = new Reader(page, { names: [], patienceMs: LAB_MS })
    })
    after(async () => {
      await execa(process.execPath, [MAIN, 'lab', 'down'])
      reader[Symbol.dispose]()
    })
    for (const typed of lines) {
      step(`${placeOf(typed)}: ${typed.text}`, () => reader.run(typed, withoutSetup(typed.text)))
    }
  })
}

const pageOf = ({ page }: Block): Page => ALL.find(({ path }) => path === page)!

/** Replaces `make demo` by the last step of its script, which installs no packages. */
function withoutSetup(line: string): string {
  if (!line.startsWith('make demo')) return line
  const { scripts } = JSON.parse(read('package.json')) as { scripts: { demo: string } }
  return scripts.demo.split('&&').at(-1)!.replace('node src/main.ts', 'ferrule')
}
