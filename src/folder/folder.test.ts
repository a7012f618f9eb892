import assert from 'node:assert/strict'
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  truncateSync,
} from 'node:fs'
import test from 'node:test'
import { parse } from 'yaml'
import { writeObjects, writeServices } from '../../test/support/api-server/settled-writes.ts'
import { eventually } from '../../test/support/harness/eventually.ts'
import {
  serviceYaml,
  type TemporaryFolder,
  temporaryFolder,
} from '../../test/support/harness/folder.ts'
import type { Service } from '../api/core.ts'
import { type Folder, openFolder } from './folder.ts'

const POOL = 'metallb.io/ip-allocated-from-pool'
const open = ({ dir }: TemporaryFolder, watch = true): Folder =>
  openFolder({ dir, namespace: 'metallb-system', onError: assert.fail, watch })

/** Applies all changes and keeps, by name, the port of each object or the code of its first problem. */
class Reader {
  readonly known = new Map<string, unknown>()
  readonly #folder: Folder
  constructor(folder: Folder) {
    this.#folder = folder
  }
  read(): Map<string, unknown> {
    for (const { ref, object, problems } of this.#folder.takeChanges()) {
      const service = object as Service | undefined
      if (problems) this.known.set(ref.name, problems[0]!.code)
      else if (service) this.known.set(ref.name, service.spec.ports[0]?.port)
      else this.known.delete(ref.name)
    }
    return this.known
  }
  becomes(expected: Record<string, unknown>): Promise<void> {
    return eventually(() => assert.deepEqual(Object.fromEntries(this.read()), expected))
  }
}

const withPort = (name: string, port: number) =>
  serviceYaml(name).replace('port: 80', `port: ${port}`)

test('reports created, changed, moved and deleted files, also in new directories', async () => {
  using files = temporaryFolder({ 'a.yaml': withPort('a', 1) })
  await using folder = open(files)
  const reader = new Reader(folder)
  await reader.becomes({ a: 1 })
  files.write('a.yaml', withPort('a', 2))
  await reader.becomes({ a: 2 })
  files.write('deep/er/b.yml', withPort('b', 3))
  await reader.becomes({ a: 2, b: 3 })
  files.write('deep/er/b.yml', withPort('b', 4))
  await reader.becomes({ a: 2, b: 4 })
  renameSync(files.path('deep'), files.path('moved'))
  files.write('moved/er/b.yml', withPort('b', 5))
  await reader.becomes({ a: 2, b: 5 })
  files.remove('moved')
  await reader.becomes({ a: 2 })
})

test('still watches a directory that was deleted and created again at once', async () => {
  using files = temporaryFolder({ 'sub/a.yaml': withPort('a', 1) })
  await using folder = open(files)
  const reader = new Reader(folder)
  await reader.becomes({ a: 1 })
  files.remove('sub')
  files.write('sub/b.yaml', withPort('b', 2))
  await reader.becomes({ b: 2 })
  files.write('sub/b.yaml', withPort('b', 3))
  await reader.becomes({ b: 3 })
})

test('the last of many quick writes to a file counts', async () => {
  using files = temporaryFolder({ 'a.yaml': withPort('a', 1) })
  await using folder = open(files)
  const reader = new Reader(folder)
  for (let port = 2; port <= 50; port++) {
    files.write('a.yaml', withPort('a', port))
    if (port % 10 === 0) await reader.becomes({ a: port })
  }
})

test('a file that is empty or incomplete for a moment deletes no objects, one that stays so does', async () => {
  using files = temporaryFolder({ 'a.yaml': `${withPort('a', 1)}${withPort('b', 1)}` })
  await using folder = open(files)
  const reader = new Reader(folder)
  await reader.becomes({ a: 1, b: 1 })
  const seen: unknown[] = []
  folder.onChange(() => seen.push(Object.fromEntries(reader.read())))
  files.write('a.yaml', '')
  files.write('a.yaml', withPort('a', 2))
  files.write('a.yaml', `${withPort('a', 2)}${withPort('b', 2)}`)
  await eventually(() => assert.deepEqual(seen, [{ a: 2, b: 2 }]))
  files.write('a.yaml', withPort('a', 3))
  await eventually(() => assert.deepEqual(seen.at(-1), { a: 3 }))
})

test('reports the place of a syntax error, and keeps the last valid version', async () => {
  using files = temporaryFolder({ 'a.yaml': `${withPort('a', 1)}${withPort('b', 1)}` })
  await using folder = open(files)
  const reader = new Reader(folder)
  await reader.becomes({ a: 1, b: 1 })
  files.write('a.yaml', `${withPort('a', 2)}---\nkind: {x\n`)
  await reader.becomes({ a: 2, b: 1 })
  const [problem] = folder.problems()
  assert.equal(
    `${problem?.name} ${problem?.path} ${problem?.code}`,
    'a.yaml line 13, column 1 syntax',
  )
  files.write('a.yaml', withPort('a', 2))
  await reader.becomes({ a: 2 })
  assert.deepEqual(folder.problems(), [])
})

test('after a restart, objects with a mistake stay at their last valid version', async () => {
  const both = (end = '') => `${withPort('a', 1)}${withPort('b', 1)}${end}`
  using files = temporaryFolder({ 'a.yaml': both(), 'deep/c.yaml': withPort('c', 1) })
  {
    await using folder = open(files)
    const reader = new Reader(folder)
    await reader.becomes({ a: 1, b: 1, c: 1 })
    files.write('a.yaml', `${withPort('a', 2)}---\nkind: {x\n`)
    files.write('deep/c.yaml', withPort('c', 0))
    await reader.becomes({ a: 2, b: 1, c: 'too-small' })
    await eventually(() => assert.ok(existsSync(files.path('.status/.valid/deep/c.yaml'))))
    await eventually(() => assert.ok(existsSync(files.path('.status/.valid/a.yaml'))))
  }
  {
    await using folder = open(files)
    const changes = folder.takeChanges()
    const ports = changes.map(({ object }) => (object as Service | undefined)?.spec.ports[0]?.port)
    assert.deepEqual(
      changes.map(({ ref }, at) => `${ref.name} ${ports[at]}`),
      ['a 1', 'b 1', 'c 1', 'a 2', 'b 1', 'c undefined'],
    )
    files.write('a.yaml', both())
    files.write('deep/c.yaml', '')
    const kept = () => readdirSync(files.path('.status/.valid'), { recursive: true })
    await eventually(() => assert.deepEqual(kept(), ['deep']))
  }
})

test('for an object in two files, the first file counts and the problem names both', async () => {
  using files = temporaryFolder({ 'b.yaml': withPort('a', 2), 'c.yaml': withPort('a', 3) })
  await using folder = open(files)
  const reader = new Reader(folder)
  await reader.becomes({ a: 2 })
  assert.match(folder.problems()[0]!.message, /b\.yaml and in c\.yaml; the one in b\.yaml is used/)
  files.write('a.yaml', withPort('a', 1))
  await reader.becomes({ a: 1 })
  files.remove('a.yaml')
  files.remove('b.yaml')
  await reader.becomes({ a: 3 })
  assert.deepEqual(folder.problems(), [])
})

test('reports an object that its schema rejects with its problems', async () => {
  using files = temporaryFolder({ 'a.yaml': serviceYaml('a').replace('port: 80', 'port: 0') })
  await using folder = open(files)
  await new Reader(folder).becomes({ a: 'too-small' })
})

test('sees the update of a mounted ConfigMap, which replaces one link', async () => {
  using files = temporaryFolder({
    '..1/a.yaml': withPort('a', 1),
    '..1/sub/b.yaml': withPort('b', 1),
    '..2/a.yaml': withPort('a', 2),
    '..2/sub/b.yaml': withPort('b', 2),
  })
  symlinkSync('..1', files.path('..data'))
  for (const name of ['a.yaml', 'sub']) symlinkSync(`..data/${name}`, files.path(name))
  await using folder = open(files)
  const reader = new Reader(folder)
  await reader.becomes({ a: 1, b: 1 })
  symlinkSync('..2', files.path('..data_tmp'))
  renameSync(files.path('..data_tmp'), files.path('..data'))
  rmSync(files.path('..1'), { recursive: true })
  await reader.becomes({ a: 2, b: 2 })
  files.write('..2/sub/b.yaml', withPort('b', 3))
  await reader.becomes({ a: 2, b: 3 })
})

test('keeps the objects of a missing folder, and reports that it is missing', async () => {
  using files = temporaryFolder({ 'x/a.yaml': withPort('a', 1) })
  await using folder = openFolder({
    dir: files.path('x'),
    namespace: 'm',
    onError: assert.fail,
  })
  const reader = new Reader(folder)
  await reader.becomes({ a: 1 })
  renameSync(files.path('x'), files.path('y'))
  await eventually(() => assert.equal(folder.problems()[0]?.code, 'folder-gone'))
  await reader.becomes({ a: 1 })
  // Writing a status must not create a new, empty folder in the place of the missing one.
  await assert.rejects(write(folder, '10.0.0.1'), /x is gone; no status is written/)
  assert.deepEqual(readdirSync(files.dir), ['y'])
  renameSync(files.path('y'), files.path('x'))
  await eventually(() => assert.deepEqual(folder.problems(), []))
  await reader.becomes({ a: 1 })
  // The queue pauses after a failed attempt, and reports its error meanwhile.
  await eventually(() => write(folder, '10.0.0.1'))
  assert.deepEqual(readdirSync(files.path('x/.status')), ['Service'])
})

test('keeps the objects when an empty directory takes the place of the folder, as under an unmounted disk', async () => {
  using files = temporaryFolder({ 'x/a.yaml': withPort('a', 1) })
  await using folder = openFolder({
    dir: files.path('x'),
    namespace: 'm',
    onError: assert.fail,
  })
  const reader = new Reader(folder)
  await reader.becomes({ a: 1 })
  mkdirSync(files.path('empty'))
  renameSync(files.path('x'), files.path('y'))
  renameSync(files.path('empty'), files.path('x'))
  await eventually(() => assert.equal(folder.problems()[0]?.code, 'folder-gone'))
  await reader.becomes({ a: 1 })
  // As soon as the directory has a file, it counts as a folder of objects again.
  files.write('x/b.yaml', withPort('b', 2))
  await reader.becomes({ b: 2 })
  assert.deepEqual(folder.problems(), [])
})

const service = (folder: Folder) => folder.takeChanges()[0]?.object as Service | undefined
const ingressOf = (folder: Folder) => service(folder)?.status.loadBalancer.ingress[0]?.ip
const write = (folder: Folder, ip: string, pool: string | null = 'p') =>
  writeServices(folder, [{ key: 'default/a', ingress: [{ ip }], annotation: pool }])

test('writes whole statuses, which other processes read, and does not report them as changes', async () => {
  using files = temporaryFolder({ 'a.yaml': serviceYaml('a') })
  await using controller = open(files)
  await using speaker = open(files)
  service(controller)
  service(speaker)
  await write(controller, '10.0.0.1')
  const own = service(controller)
  assert.equal(own?.status.loadBalancer.ingress[0]?.ip, '10.0.0.1')
  assert.equal(own?.metadata.annotations[POOL], 'p')
  await eventually(() => assert.deepEqual(service(speaker), own))
  const saved = parse(readFileSync(files.path('.status/Service/default/a.yaml'), 'utf8'))
  assert.equal(saved.spec.type, 'LoadBalancer')
  assert.equal(saved.status.loadBalancer.ingress[0].ip, '10.0.0.1')
  // The next reported change is this edit, so the write itself was not reported.
  files.write('a.yaml', withPort('a', 7))
  await eventually(() => assert.equal(service(controller)?.spec.ports[0]?.port, 7))
  await write(controller, '10.0.0.2', null)
  assert.equal(service(controller)?.metadata.annotations[POOL], undefined)
})

test('a saved status replaces the one in the user’s file, also after a restart', async () => {
  const userStatus = `status: {loadBalancer: {ingress: [{ip: 9.9.9.9}]}}\n`
  const text = serviceYaml('a', userStatus).replace(
    'name: a',
    `name: a\n  annotations: {${POOL}: theirs, mine: kept}`,
  )
  using files = temporaryFolder({ 'a.yaml': text })
  {
    await using folder = open(files)
    assert.equal(service(folder)?.status.loadBalancer.ingress[0]?.ip, '9.9.9.9')
    await write(folder, '10.0.0.1')
  }
  await using folder = open(files, false)
  const found = service(folder)
  assert.equal(found?.status.loadBalancer.ingress[0]?.ip, '10.0.0.1')
  assert.deepEqual(found?.metadata.annotations, { [POOL]: 'p' })
})

test('removes the status of a deleted object, but not of one that cannot be read', async () => {
  using files = temporaryFolder({ 'a.yaml': serviceYaml('a') })
  const path = files.path('.status/Service/default/a.yaml')
  {
    await using folder = open(files)
    service(folder)
    await write(folder, '10.0.0.1')
    assert.ok(existsSync(path))
  }
  files.write('a.yaml', 'kind: [\n')
  {
    await using folder = open(files)
    folder.writes.setPools(new Map())
    await folder.writes.flush()
    assert.ok(existsSync(path))
  }
  files.write('a.yaml', '# nothing\n')
  await using folder = open(files)
  folder.writes.setPools(new Map())
  await folder.writes.flush()
  assert.ok(!existsSync(path))
})

test('a Service keeps its address when the file of its status is deleted, and the file comes back', async () => {
  using files = temporaryFolder({ 'a.yaml': serviceYaml('a') })
  await using folder = open(files)
  service(folder)
  await write(folder, '10.0.0.1')
  service(folder)
  files.remove('.status')
  await eventually(() => assert.equal(ingressOf(folder), '10.0.0.1'))
  await writeServices(folder, [])
  assert.match(readFileSync(files.path('.status/Service/default/a.yaml'), 'utf8'), /10\.0\.0\.1/)
  // A new Service of the same name does not inherit the address.
  files.remove('a.yaml')
  files.remove('.status')
  await eventually(() => assert.ok(folder.takeChanges().some(({ object }) => !object)))
  files.write('a.yaml', serviceYaml('a'))
  await eventually(() => assert.deepEqual(service(folder)?.status.loadBalancer.ingress, []))
})

test('makes the status objects with a label exactly the wanted ones, and keeps others', async () => {
  using files = temporaryFolder()
  await using folder = open(files)
  const status = (node: string, name: string) => ({
    apiVersion: 'metallb.io/v1beta1',
    kind: 'ServiceBGPStatus',
    metadata: { name, namespace: 'm', labels: { 'metallb.io/node': node } },
    status: { node },
  })
  const path = (name: string) => files.path(`.status/ServiceBGPStatus/m/${name}.yaml`)
  const set = (node: string, ...names: string[]) =>
    writeObjects(
      folder,
      'ServiceBGPStatus',
      { 'metallb.io/node': node },
      names.map((name) => status(node, name)),
    )
  await set('n1', 'a', 'b')
  await set('n2', 'c')
  await set('n1', 'b')
  assert.deepEqual(
    ['a', 'b', 'c'].map((name) => existsSync(path(name))),
    [false, true, true],
  )
})

test('the error about a status that cannot be written names the file', async () => {
  using files = temporaryFolder({ 'a.yaml': serviceYaml('a'), '.status': 'a file' })
  await using folder = open(files)
  service(folder)
  await assert.rejects(
    write(folder, '10.0.0.1'),
    /cannot write .*\.status\/Service\/default\/a\.yaml/,
  )
})

test('the error about a missing folder names it', () => {
  const options = { dir: '/nowhere/objects', namespace: 'm', onError: assert.fail }
  assert.throws(
    () => openFolder(options),
    /the folder of objects \/nowhere\/objects does not exist/,
  )
})

test('reports only the changed objects among thousands of files and documents', async () => {
  const names = Array.from({ length: 1000 }, (_, index) => `s${index}`)
  using files = temporaryFolder({ 'all.yaml': names.map((name) => withPort(name, 1)).join('') })
  mkdirSync(files.path('many'))
  for (const name of names) files.write(`many/${name}.yaml`, withPort(`m-${name}`, 1))
  await using folder = open(files)
  assert.equal(folder.takeChanges().length, 2000)
  files.write('many/s5.yaml', withPort('m-s5', 2))
  await eventually(() =>
    assert.deepEqual(
      folder.takeChanges().map(({ ref }) => ref.name),
      ['m-s5'],
    ),
  )
  files.write('all.yaml', names.map((name) => withPort(name, name === 's7' ? 2 : 1)).join(''))
  await eventually(() =>
    assert.deepEqual(
      folder.takeChanges().map(({ ref }) => ref.name),
      ['s7'],
    ),
  )
})

test('a file that is too large does not stop the others, and its problem names the limit', async () => {
  using files = temporaryFolder({ 'a.yaml': serviceYaml('a'), 'b.yaml': '' })
  truncateSync(files.path('b.yaml'), 600e6)
  await using folder = open(files, false)
  assert.deepEqual(
    folder.takeChanges().map(({ ref }) => ref.name),
    ['a'],
  )
  const [problem, ...others] = folder.problems()
  assert.equal(problem?.name, 'b.yaml')
  assert.match(problem!.message, /^the file has 600 MB, and at most 500 are read; divide it$/)
  assert.deepEqual(others, [])
})
