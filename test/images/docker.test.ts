// Drill: release. Tests the Docker engine that the lab starts itself. Its users share it, it ends with the last of them,
// and the leftovers of a killed user do not disturb the next one. It runs in a cache directory of the test.

import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { execa } from 'execa'
import { joinEngine, whyNoEngine } from '../../tools/images/docker-engine.ts'
import { isRunning } from '../../tools/lab/process.ts'
import { eventually } from '../support/harness/eventually.ts'
import { skipOutsideCi } from '../support/harness/skip.ts'

const missing = await whyNoEngine()
const skip = skipOutsideCi(missing)

async function engineSite() {
  const root = await mkdtemp(join(tmpdir(), 'engine-'))
  const dir = join(root, 'docker')
  const pid = async () => Number(await readFile(join(dir, 'pid'), 'utf8'))
  return {
    dir,
    pid,
    async hasEnded(engine: number) {
      await eventually(() => assert.ok(!isRunning(engine)))
    },
    async [Symbol.asyncDispose]() {
      // An engine mounts its data folder onto itself, and a killed engine leaves it mounted. Its last threads and its
      // containerd may still have files open there, or write new ones.
      await eventually(async () => {
        for (const mount of await mountsBelow(root)) await execa('umount', ['--lazy', mount])
        await rm(root, { recursive: true, force: true })
      })
    },
  }
}

/** The newest comes first. */
async function mountsBelow(dir: string) {
  const lines = (await readFile('/proc/self/mounts', 'utf8')).trim().split('\n')
  const mounts = lines.map((line) => line.split(' ')[1]!)
  return mounts.filter((mount) => mount.startsWith(`${dir}/`)).reverse()
}

test('two users share an engine, and it ends with the last of them', { skip }, async () => {
  await using site = await engineSite()
  const said: string[] = []
  const say = (line: string) => said.push(line)
  const [one, other] = await Promise.all([joinEngine(site.dir, say), joinEngine(site.dir, say)])
  assert.equal(one.host, other.host)
  assert.equal(said.length, 1, 'only one of them starts it')
  const engine = await site.pid()
  await one[Symbol.asyncDispose]()
  assert.ok(isRunning(engine))
  await other[Symbol.asyncDispose]()
  await site.hasEnded(engine)
})

test('an engine ends after its user was killed, and the next one starts', { skip }, async () => {
  await using site = await engineSite()
  const engine = await startAndKillUser(site)
  await site.hasEnded(engine)
  const again = await joinEngine(site.dir, () => {})
  const next = await site.pid()
  assert.notEqual(next, engine)
  await again[Symbol.asyncDispose]()
  await site.hasEnded(next)
})

test('a user who arrives while an engine ends gets a new one', { skip }, async () => {
  await using site = await engineSite()
  const first = await joinEngine(site.dir, () => {})
  const engine = await site.pid()
  await first[Symbol.asyncDispose]()
  const second = await joinEngine(site.dir, () => {})
  const next = await site.pid()
  // The second user may have joined before the engine began to end. Then it is the same engine, still in use.
  assert.ok(isRunning(next))
  await second[Symbol.asyncDispose]()
  await site.hasEnded(next)
  await site.hasEnded(engine)
})

test('an engine that was killed is replaced', { skip }, async () => {
  await using site = await engineSite()
  let next: number
  {
    await using _first = await joinEngine(site.dir, () => {})
    const engine = await site.pid()
    process.kill(engine, 'SIGKILL')
    await site.hasEnded(engine)
    await using _second = await joinEngine(site.dir, () => {})
    next = await site.pid()
    assert.notEqual(next, engine)
  }
  await site.hasEnded(next)
})

async function startAndKillUser(site: { dir: string; pid: () => Promise<number> }) {
  const script = join(import.meta.dirname, 'support/engine-user.ts')
  const user = spawn(process.execPath, [script, site.dir], { stdio: ['ignore', 'pipe', 'inherit'] })
  await once(user.stdout, 'data')
  const engine = await site.pid()
  user.kill('SIGKILL')
  await once(user, 'exit')
  return engine
}
