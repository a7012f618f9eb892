// Changes the key of a running ring, as Kubernetes updates the mounts: one node after the other, with restarts in
// between. No member may lose another one.
import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { lstatSync, renameSync, symlinkSync } from 'node:fs'
import { type TestContext, test } from 'node:test'
import { eventually } from '../../test/support/harness/eventually.ts'
import { type TemporaryFolder, temporaryFolder } from '../../test/support/harness/folder.ts'
import { freePort } from '../../test/support/harness/free-port.ts'
import { openLog } from '../program/log.ts'
import { readGossipSecrets, watchGossipSecrets } from './key-files.ts'
import { type Members, openMembers } from './members.ts'
import { GOSSIP_PROFILES } from './settings.ts'

const PORT = await freePort()
const OLD = { secretkey: 'old' }
const BOTH = {
  secretkey: 'new',
  'secretkey-previous': 'old',
  'secretkey-previous-until': '2100-01-01T00:00:00Z',
}
const NEW = { secretkey: 'new' }
const log = openLog('none')

/** Writes a mounted Secret as the kubelet does: the files are links through `..data`, which is replaced at once. */
function mount(folder: TemporaryFolder, files: Readonly<Record<string, string>>): void {
  const version = `..${randomUUID()}`
  for (const [name, text] of Object.entries(files)) {
    folder.write(`${version}/${name}`, text)
    if (!lstatSync(folder.path(name), { throwIfNoEntry: false }))
      symlinkSync(`..data/${name}`, folder.path(name))
  }
  symlinkSync(version, folder.path('..data_tmp'))
  renameSync(folder.path('..data_tmp'), folder.path('..data'))
}

/** One speaker with its mounted folder. */
class Speaker {
  readonly name: string
  readonly #address: string
  readonly #folder = temporaryFolder()
  #open = new AsyncDisposableStack()
  members!: Members

  constructor(number: number) {
    this.name = `n${number}`
    this.#address = `127.81.1.${number}`
    this.update(OLD)
  }

  update(files: Readonly<Record<string, string>>): void {
    mount(this.#folder, files)
  }

  async start(): Promise<void> {
    const { dir } = this.#folder
    const first = await readGossipSecrets(dir)
    const own = { name: this.name, bindAddress: this.#address, port: PORT, entersLater: true }
    const options = { ...own, secret: first.current, settings: GOSSIP_PROFILES.LAN, log }
    const members = this.#open.use(await openMembers(options))
    const onLook = (secrets: readonly Uint8Array[]) => members.setSecrets(secrets)
    this.#open.use(watchGossipSecrets({ dir, first, log, onLook, everyMs: 20 }))
    members.join(['127.81.1.1', '127.81.1.2', '127.81.1.5'])
    members.enter()
    this.members = members
  }

  /** Ends without a farewell. */
  async crash(): Promise<void> {
    await this.#open.disposeAsync()
    this.#open = new AsyncDisposableStack()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.crash()
    this.#folder[Symbol.dispose]()
  }
}

async function openSpeakers(t: TestContext, count: number): Promise<readonly Speaker[]> {
  const speakers = Array.from({ length: count }, (_, at) => new Speaker(at + 1))
  for (const speaker of speakers) {
    t.after(() => speaker[Symbol.asyncDispose]())
    await speaker.start()
  }
  await eventually(() => assert.ok(speakers.every(({ members }) => members.alive().size === count)))
  return speakers
}

/** How many speakers say that they have two keys, as each of them sees it. */
const changing = (speakers: readonly Speaker[]) =>
  speakers.map(({ members }) => members.list().filter(({ meta }) => /^keys=/.test(meta)).length)

test('a ring changes its key while speakers restart, and no member leaves a list', async (t) => {
  const speakers = await openSpeakers(t, 5)
  const all = speakers.map(() => speakers.length)
  const lost = () => speakers.map(({ members }) => members.counters().happened.left ?? 0)
  for (const [at, speaker] of speakers.entries()) {
    speaker.update(BOTH)
    await eventually(() =>
      assert.deepEqual(
        changing(speakers),
        speakers.map(() => at + 1),
      ),
    )
    // One that has both keys restarts, and one that has the old key only.
    if (at !== 1 && at !== 2) continue
    const restarted = speakers[at === 1 ? 0 : 4]!
    await restarted.crash()
    await restarted.start()
    await eventually(() =>
      assert.deepEqual(
        speakers.map(({ members }) => members.alive().size),
        all,
      ),
    )
  }
  // The previous key ends, not at the same moment everywhere.
  for (const [at, speaker] of speakers.entries()) {
    speaker.update(NEW)
    await eventually(() =>
      assert.deepEqual(
        changing(speakers),
        speakers.map(() => 4 - at),
      ),
    )
  }
  assert.deepEqual(
    speakers.map(({ members }) => members.alive().size),
    all,
  )
  assert.deepEqual(
    lost(),
    speakers.map(() => 0),
  )
})

test('a key that was replaced by hand is taken by speakers that restart one after the other', async (t) => {
  const speakers = await openSpeakers(t, 5)
  const all = speakers.map(() => speakers.length)
  for (const speaker of speakers) speaker.update(NEW)
  await eventually(() => assert.deepEqual(changing(speakers), all))
  for (const speaker of speakers) {
    await speaker.crash()
    await speaker.start()
    await eventually(() =>
      assert.deepEqual(
        speakers.map(({ members }) => members.alive().size),
        all,
      ),
    )
  }
  await eventually(() =>
    assert.deepEqual(
      changing(speakers),
      speakers.map(() => 0),
    ),
  )
})
