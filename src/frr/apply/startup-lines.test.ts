import assert from 'node:assert/strict'
import { mkdtemp, rm } from 'node:fs/promises'
import type { Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { pino } from 'pino'
import { VtyServer, type VtyServerOptions } from '../../../test/support/frr/vty-server.ts'
import { eventually } from '../../../test/support/harness/eventually.ts'
import { stopClock } from '../../../test/support/harness/stopped-clock.ts'
import { StartupLines } from './startup-lines.ts'

const INFO = 'hostname n1\nlog stdout informational\n'
const DEBUG = 'hostname n1\nlog stdout debugging\ndebug bgp nht\ndebug bfd peer\n'

/** A daemon reduced to the lines about its log, and one other line that must stay. */
class Talker {
  readonly shown = new Set(['router bgp 64512'])
  readonly commands: string[] = []
  /** How often a client asked for the whole configuration. */
  reads = 0
  stdout = 'disabled'
  rejects: string | RegExp = ''
  rejections = 0
  /** The daemons that mgmtd configures. */
  manages: readonly Talker[] = []

  readonly override: NonNullable<VtyServerOptions['override']> = (line) => {
    if (line === 'show running-config') {
      this.reads++
      return [[...this.shown].join('\n'), 0]
    }
    if (line === 'show logging') return [`Stdout logging: ${this.stdout}\n`, 0]
    if (!/^((no )?(log|debug|zebra)|hostname) /.test(line)) return ['', 0]
    if (typeof this.rejects === 'string' ? line === this.rejects : this.rejects.test(line)) {
      this.rejections++
      return ['% Unknown command', 2]
    }
    this.commands.push(line)
    for (const one of [this, ...this.manages]) one.#run(line)
    return ['', 0]
  }

  #run(line: string): void {
    for (const one of this.shown) {
      if (one.startsWith('hostname') && line.startsWith('hostname')) this.shown.delete(one)
    }
    if (line.startsWith('log stdout ')) this.stdout = line.replace('log stdout', 'level')
    else if (line.startsWith('no debug ')) this.shown.delete(line.slice(3))
    else this.shown.add(line)
  }
}

class Site implements AsyncDisposable {
  readonly warnings: string[] = []
  readonly lines: StartupLines
  readonly #dir: string
  readonly #servers: VtyServer[] = []

  static async open({ silenceMs = 60_000, startingMs = 0 } = {}): Promise<Site> {
    return new Site(await mkdtemp(join(tmpdir(), 'log-level-')), { silenceMs, startingMs })
  }

  constructor(dir: string, waits: { readonly silenceMs: number; readonly startingMs: number }) {
    this.#dir = dir
    const write = (line: string): void => {
      const { level, error } = JSON.parse(line) as { level: number; error?: { message: string } }
      if (level === 40) this.warnings.push(error!.message)
    }
    const serializers = { error: pino.stdSerializers.err }
    const log = pino({ serializers }, { write })
    this.lines = new StartupLines({ runDir: dir, log, ...waits, retryMs: 20 })
  }

  async start(daemon: string, options: Partial<VtyServerOptions> = {}): Promise<Talker> {
    const talker = new Talker()
    const override: Talker['override'] = (line, path) => talker.override(line, path) ?? ['', 0]
    const path = join(this.#dir, `${daemon}.vty`)
    this.#servers.push(await VtyServer.open(path, { override, ...options }))
    return talker
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.lines[Symbol.asyncDispose]()
    for (const server of this.#servers) await server[Symbol.asyncDispose]()
    await rm(this.#dir, { recursive: true })
  }
}

test('each running daemon follows the level up and down', async () => {
  await using site = await Site.open()
  const [zebra, bgpd] = [await site.start('zebra'), await site.start('bgpd')]
  site.lines.follow(INFO)
  await eventually(() => assert.deepEqual(zebra.commands, ['log stdout informational']))
  site.lines.follow(DEBUG)
  await eventually(() => assert.ok(bgpd.shown.has('debug bgp nht')))
  site.lines.follow(INFO)
  await eventually(() => assert.ok(!bgpd.shown.has('debug bgp nht')))
  await site.lines[Symbol.asyncDispose]()
  assert.deepEqual(zebra.commands.slice(1), ['log stdout debugging', 'log stdout informational'])
  assert.deepEqual([...bgpd.shown], ['router bgp 64512'])
  assert.equal(bgpd.stdout, 'level informational')
  assert.deepEqual(site.warnings, [])
})

test('a daemon that started under another name gets the one of frr.conf', async () => {
  await using site = await Site.open()
  const bgpd = await site.start('bgpd')
  bgpd.shown.add('hostname localhost')
  site.lines.follow(INFO)
  await site.lines.settled()
  assert.deepEqual(bgpd.commands, ['hostname n1', 'log stdout informational'])
  assert.deepEqual([...bgpd.shown], ['router bgp 64512', 'hostname n1'])
})

test('a daemon that was still starting gets its lines, even if the timer fires early', async (t) => {
  const { setTimeout: start } = globalThis
  const early: typeof start = Object.assign(
    (run: () => void, ms = 0) => start(run, Math.max(ms - 5, 0)),
    start,
  )
  t.mock.method(globalThis, 'setTimeout', early)
  await using site = await Site.open({ startingMs: 60 })
  const [mgmtd] = await Promise.all(['mgmtd', 'bgpd', 'bfdd'].map((one) => site.start(one)))
  site.lines.follow(INFO)
  await eventually(() => assert.equal(mgmtd!.stdout, 'level informational'))
})

const HOUR_MS = 3_600_000

test('zebra hears about next hop objects at once, while its other lines wait for mgmtd', async () => {
  await using site = await Site.open({ startingMs: HOUR_MS })
  const [mgmtd, zebra] = [await site.start('mgmtd'), await site.start('zebra')]
  site.lines.follow(`${INFO}no zebra nexthop kernel enable\n`)
  await site.lines.settled()
  assert.deepEqual([mgmtd.commands, zebra.commands], [[], ['no zebra nexthop kernel enable']])
})

for (const [jump, jumpMs] of [
  ['back by an hour', -HOUR_MS],
  ['forwards by a week', 7 * 24 * HOUR_MS],
] as const) {
  test(`a clock that was set ${jump} neither delays nor hurries mgmtd`, async (t) => {
    const real = Date.now
    t.mock.method(Date, 'now', () => real() + jumpMs)
    await using starting = await Site.open({ startingMs: HOUR_MS / 2 })
    const early = await starting.start('mgmtd')
    starting.lines.follow(INFO)
    await starting.lines.settled()
    assert.deepEqual(early.commands, [])
    await using started = await Site.open({ startingMs: 1 })
    const mgmtd = await started.start('mgmtd')
    started.lines.follow(INFO)
    await eventually(() => assert.equal(mgmtd.stdout, 'level informational'))
  })
}

test('the last of several levels wins, also when they arrive during work', async () => {
  await using site = await Site.open()
  const bgpd = await site.start('bgpd')
  for (const text of [DEBUG, INFO, DEBUG, INFO]) site.lines.follow(text)
  await site.lines[Symbol.asyncDispose]()
  assert.equal(bgpd.stdout, 'level informational')
  assert.ok(!bgpd.shown.has('debug bgp nht'))
})

test('an unchanged level asks no daemon until it is forgotten', async () => {
  await using site = await Site.open()
  const bgpd = await site.start('bgpd')
  site.lines.follow(INFO)
  await eventually(() => assert.equal(bgpd.commands.length, 1))
  // A person turns it on by hand.
  bgpd.shown.add('debug bgp nht')
  site.lines.follow(INFO)
  site.lines.forget()
  assert.ok(bgpd.shown.has('debug bgp nht'))
  site.lines.follow(INFO)
  await eventually(() => assert.ok(!bgpd.shown.has('debug bgp nht')))
})

test('a daemon that starts later follows without another pass', async () => {
  await using site = await Site.open()
  const bgpd = await site.start('bgpd')
  site.lines.follow(DEBUG)
  await eventually(() => assert.ok(bgpd.shown.has('debug bgp nht')))
  const bfdd = await site.start('bfdd')
  await eventually(() => assert.ok(bfdd.shown.has('debug bfd peer')))
})

test('a refusal is logged once, with its line, and the level is tried again', async () => {
  await using site = await Site.open()
  const bgpd = await site.start('bgpd')
  bgpd.rejects = 'debug bgp nht'
  site.lines.follow(DEBUG)
  await eventually(() => assert.equal(site.warnings.length, 1))
  await eventually(() => {
    site.lines.follow(DEBUG)
    assert.ok(bgpd.rejections >= 2)
  })
  assert.equal(site.warnings.length, 1)
  bgpd.rejects = ''
  await eventually(() => {
    site.lines.follow(DEBUG)
    assert.ok(bgpd.shown.has('debug bgp nht'))
  })
  assert.match(
    site.warnings.join(),
    /^FRR refused "debug bgp nht" \(status 2\): % Unknown command$/,
  )
})

test('a daemon that hangs does not delay the others', async (t) => {
  stopClock(t)
  await using site = await Site.open()
  const asked = Promise.withResolvers<Socket>()
  await site.start('zebra', { write: (socket) => asked.resolve(socket) })
  const bgpd = await site.start('bgpd')
  site.lines.follow(INFO)
  await eventually(() => assert.equal(bgpd.stdout, 'level informational'))
  const hanging = await asked.promise
  hanging.destroy()
})

test('a daemon that hangs is reported', async () => {
  await using site = await Site.open({ silenceMs: 200 })
  await site.start('zebra', { write: () => {} })
  site.lines.follow(INFO)
  await eventually(() => assert.match(site.warnings.join(), /no answer from .*zebra\.vty/))
})

test('FRR 10.5: mgmtd sets the level of zebra and staticd, and a later pass reads no configuration', async () => {
  await using site = await Site.open()
  const daemons = []
  for (const name of ['zebra', 'staticd', 'bgpd', 'mgmtd']) daemons.push(await site.start(name))
  const [zebra, staticd, bgpd, mgmtd] = daemons as [Talker, Talker, Talker, Talker]
  zebra.rejects = staticd.rejects = /^log /
  mgmtd.manages = [zebra, staticd]
  site.lines.follow(DEBUG)
  await eventually(() => assert.equal(staticd.stdout, 'level debugging'))
  await eventually(() => assert.ok(bgpd.shown.has('debug bgp nht')))
  await site.lines.settled()
  const reads = daemons.map((one) => one.reads)
  for (let pass = 0; pass < 10; pass++) {
    site.lines.follow(`${DEBUG}router bgp 64512\n network 198.51.100.${pass}/32\n`)
    await site.lines.settled()
  }
  assert.deepEqual(
    daemons.map((one) => one.reads),
    reads,
  )
  assert.deepEqual(mgmtd.commands, ['log stdout debugging'])
  assert.deepEqual(site.warnings, [])
})
