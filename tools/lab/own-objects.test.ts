import assert from 'node:assert/strict'
import { mkdir, readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { temporaryFolder } from '../../test/support/harness/folder.ts'
import { readSamples } from './demo.ts'
import { Lab } from './lab.ts'
import { saveOwnObjects } from './own-objects.ts'
import { demoTopology } from './topology.ts'

test('only files that the user wrote or edited are saved', async () => {
  using files = temporaryFolder()
  const lab = new Lab({ topology: demoTopology(), dir: files.path('lab'), prefix: 'labown' })
  assert.equal(await saveOwnObjects(lab, files.dir), undefined)
  await mkdir(lab.objectsDir, { recursive: true })
  await lab.writeNodeObjects()
  for (const { file, text } of await readSamples('demo')) await lab.writeObjects(file, text)
  files.write('lab/objects/.status/Service/default/web.yaml', 'status')
  assert.equal(await saveOwnObjects(lab, files.dir), undefined)

  files.write('lab/objects/1-pool.yaml', 'edited')
  files.write('lab/objects/shop/pool.yaml', 'new')
  const saved = (await saveOwnObjects(lab, files.dir)) ?? ''
  const [, dir = '', names] = /^Your files are in (\S+): (.*)$/.exec(saved) ?? []
  assert.equal(names, '1-pool.yaml, shop/pool.yaml')
  assert.deepEqual((await readdir(dir)).sort(), ['1-pool.yaml', 'shop'])
  assert.equal(await readFile(join(dir, 'shop/pool.yaml'), 'utf8'), 'new')
  assert.equal(await saveOwnObjects(lab, files.dir), undefined, 'the files are saved once')
})

test('a program on a node finds FRR where it usually is, and keeps the working directory', () => {
  const lab = new Lab({ topology: demoTopology(), dir: '/run/lab', prefix: 'labown' })
  const inside = (machine: string) => lab.command(machine, ['ferrule', 'status']).join(' ')
  assert.match(inside('n1'), /\/run\/lab\/n1 n1 ferrule status$/)
  // A changed root would change the working directory, too.
  assert.equal(lab.command('n1', ['ferrule']).at(-4), '')
  assert.doesNotMatch(inside('r2'), /run\/lab/)
  assert.throws(() => lab.command('n9', ['sh']), /no machine n9: r1, r2, n1, n2, n3/)
})
