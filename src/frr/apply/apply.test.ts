import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdtemp, readdir, readFile, rm, stat } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { pino } from 'pino'
import { SimulatedFrr } from '../../../test/support/frr/simulated-frr.ts'
import { VtyServer, type VtyServerOptions } from '../../../test/support/frr/vty-server.ts'
import { eventually } from '../../../test/support/harness/eventually.ts'
import { type StoppedClock, stopClock } from '../../../test/support/harness/stopped-clock.ts'
import { LOADED_AFTER_MS, socketOf } from '../daemons/daemons.ts'
import { EXTRAS_MARK } from '../raw/split.ts'
import { equalTrees, parseTree } from '../syntax/tree.ts'
import { type FrrClient, openFrr } from './apply.ts'

const log = pino({ level: 'silent' })

const CONFIG = `hostname node1
bgp route-map delay-timer 0
route-map svc-1 permit 1
 set tag 1
exit
route-map 10.0.0.2-out permit 10
 match tag 1
exit
route-map 10.0.0.2-out deny 65000
exit
router bgp 64512
 no bgp default ipv4-unicast
 neighbor 10.0.0.2 remote-as 64513
 neighbor 10.0.0.2 bfd
 neighbor 10.0.0.2 bfd profile fast
 !
 address-family ipv4 unicast
  neighbor 10.0.0.2 activate
  neighbor 10.0.0.2 route-map 10.0.0.2-out out
  network 198.18.0.1/32 route-map svc-1
 exit-address-family
exit
bfd
 profile fast
  receive-interval 100
 exit
exit
`
const NETWORK = '  network 198.18.0.1/32 route-map svc-1\n'
const withNetworks = (count: number): string =>
  CONFIG.replace(
    NETWORK,
    Array.from({ length: count }, (_, i) =>
      NETWORK.replace('198.18.0.1', `198.18.${i >> 8}.${i & 255}`),
    ).join(''),
  )

class Lab implements AsyncDisposable {
  readonly simulated = new SimulatedFrr()
  /** The client reads FRR back by a timer, which must not fire in the middle of a test. */
  readonly clock: StoppedClock
  readonly dir: string
  readonly servers = new Map<string, VtyServer>()
  readonly #open: AsyncDisposable[] = []

  constructor(t: TestContext, dir: string) {
    this.clock = stopClock(t)
    this.dir = dir
  }

  async serve(daemon: 'bgpd' | 'bfdd', options: VtyServerOptions = {}): Promise<VtyServer> {
    const server = await VtyServer.open(socketOf(this.dir, daemon), {
      frr: this.simulated,
      ...options,
    })
    this.servers.set(daemon, server)
    this.#open.push(server)
    return server
  }

  async frr(extra: { configDir?: string; checkAfterMs?: number } = {}): Promise<FrrClient> {
    const frr = await openFrr({ runDir: this.dir, configDir: this.dir, log, ...extra })
    this.#open.push(frr)
    return frr
  }

  file(): Promise<string> {
    return readFile(join(this.dir, 'frr.conf'), 'utf8')
  }

  assertRuns(text: string): void {
    if (
      !equalTrees(parseTree(this.simulated.text()), parseTree(text.replace('hostname node1', '')))
    ) {
      assert.equal(this.simulated.text(), text)
    }
  }

  /** Lines sent to a daemon since the last call. */
  sent(daemon: string): string[] {
    return this.servers.get(daemon)!.lines.splice(0)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const one of this.#open.reverse()) await one[Symbol.asyncDispose]()
    await rm(this.dir, { recursive: true })
  }
}

async function openLab(t: TestContext, options: VtyServerOptions = {}): Promise<Lab> {
  const lab = new Lab(t, await mkdtemp(join(tmpdir(), 'apply-')))
  await lab.serve('bgpd', options)
  await lab.serve('bfdd')
  return lab
}

test('an empty FRR gets the whole configuration, and the same one again sends nothing', async (t) => {
  await using lab = await openLab(t)
  const frr = await lab.frr()
  const result = await frr.apply(CONFIG)
  assert.equal(result.kind, 'applied')
  lab.assertRuns(CONFIG)
  assert.equal(await lab.file(), CONFIG)
  assert.equal((await stat(join(lab.dir, 'frr.conf'))).mode & 0o777, 0o640)
  lab.sent('bgpd')
  assert.deepEqual(await frr.apply(CONFIG), { kind: 'unchanged' })
  assert.deepEqual(lab.sent('bgpd'), [])
})

test('a restarted speaker adopts what FRR runs and sends nothing', async (t) => {
  await using lab = await openLab(t)
  await (await lab.frr()).apply(CONFIG)
  lab.sent('bgpd')
  const again = await lab.frr()
  assert.deepEqual(await again.apply(CONFIG), { kind: 'unchanged' })
  assert.deepEqual([lab.sent('bgpd'), await again.running()], [[], parsedOwned()])
})

const parsedOwned = () => parseTree(CONFIG.replace('hostname node1\n', ''))

test('one more Service is one command', async (t) => {
  await using lab = await openLab(t)
  const frr = await lab.frr()
  await frr.apply(CONFIG)
  lab.sent('bgpd')
  const result = await frr.apply(withNetworks(2).replace('198.18.0.0', '198.18.0.9'))
  assert.equal(result.kind === 'applied' && result.commands, 1)
  assert.ok(lab.sent('bgpd').includes('network 198.18.0.9/32 route-map svc-1'))
})

const SECRET = ' neighbor 10.0.0.3 remote-as 64514\n neighbor 10.0.0.3 password hush\n'
for (const [name, bad, context, line] of [
  [
    'a session line',
    CONFIG.replace(' !\n', `${SECRET} !\n`),
    ['router bgp 64512'],
    'neighbor 10.0.0.3 password hush',
  ],
  [
    'a network',
    CONFIG.replace('198.18.0.1/32', '198.18.0.66/32'),
    ['router bgp 64512', 'address-family ipv4 unicast'],
    'network 198.18.0.66/32 route-map svc-1',
  ],
  [
    'a route-map line',
    CONFIG.replace(' match tag 1\n', ' match tag 1\n set local-preference 66\n'),
    ['route-map 10.0.0.2-out permit 10'],
    'set local-preference 66',
  ],
  [
    'a new route-map entry',
    `${CONFIG}route-map refused permit 66\n match tag 3\n`,
    [],
    'route-map refused permit 66',
  ],
  [
    'a removal',
    CONFIG.replace(/route-map 10.0.0.2-out deny 65000\nexit\n/, ''),
    [],
    'no route-map 10.0.0.2-out deny 65000',
  ],
] as const) {
  test(`FRR refuses ${name}: the change is rolled back, and frr.conf stays`, async (t) => {
    const rejects = /password hush|198\.18\.0\.66|preference 66|permit 66|no .* deny 65000/
    await using lab = await openLab(t, {
      override: (one) => (rejects.test(one) ? [`% Not today: ${one}\n`, 13] : undefined),
    })
    const frr = await lab.frr()
    await frr.apply(CONFIG)
    assert.deepEqual(await frr.apply(bad), {
      kind: 'rejected',
      daemon: 'bgpd',
      context,
      line,
      text: `% Not today: ${line.replace('hush', '***')}`,
      restored: true,
    })
    lab.assertRuns(CONFIG)
    assert.equal(await lab.file(), CONFIG)
    assert.deepEqual(await frr.apply(CONFIG), { kind: 'unchanged' })
  })
}

test('the lines after a refused opener do not change another context', async (t) => {
  const asked: string[] = []
  await using lab = await openLab(t, {
    override: (line, path) => {
      asked.push(`${path.join(' ')}: ${line}`)
      return line.startsWith('route-map refused') ? ['% no\n', 13] : undefined
    },
  })
  const frr = await lab.frr()
  await frr.apply(CONFIG)
  await frr.apply(
    CONFIG.replace(
      'route-map svc-1 permit 1\n',
      'route-map refused permit 5\n set tag 9\nroute-map svc-1 permit 1\n',
    ),
  )
  assert.deepEqual(
    asked.filter((one) => one.endsWith('set tag 9')),
    [': set tag 9'],
  )
  lab.assertRuns(CONFIG)
})

test('FRR 8.4 refuses to remove an absent network, which is no failure', async (t) => {
  await using lab = await openLab(t, {
    override: (line) => {
      if (!line.startsWith('no network ')) return undefined
      lab.simulated.routers
        .get('')!
        .families.get('address-family ipv4 unicast')!
        .networks.delete('198.18.0.1/32')
      return ["% Can't find static route specified\n", 13]
    },
  })
  const frr = await lab.frr()
  await frr.apply(CONFIG)
  assert.equal((await frr.apply(CONFIG.replace(NETWORK, ''))).kind, 'applied')
})

test('the next pass repairs an edit by hand', async (t) => {
  await using lab = await openLab(t)
  const frr = await lab.frr()
  await frr.apply(CONFIG)
  lab.simulated.take(['route-map 10.0.0.2-out permit 10'], 'set local-preference 1')
  lab.simulated.take([], 'no route-map 10.0.0.2-out deny 65000')
  assert.equal((await frr.apply(CONFIG)).kind, 'applied')
  lab.assertRuns(CONFIG)
})

test('a large configuration is read back after a burst, which finds an edit by hand', async (t) => {
  await using lab = await openLab(t)
  const frr = await lab.frr({ checkAfterMs: 1 })
  await frr.apply(withNetworks(3000))
  await frr.apply(withNetworks(3001))
  const noticed = once(frr, 'change')
  await frr.apply(withNetworks(3002))
  lab.simulated.take([], 'route-map 10.0.0.2-out deny 65000'.replace('route-map', 'no route-map'))
  lab.clock.advance(1)
  await noticed
  assert.equal((await frr.apply(withNetworks(3002))).kind, 'applied')
  lab.assertRuns(withNetworks(3002))
})

test('a large configuration is not read around each change', async (t) => {
  await using lab = await openLab(t)
  const frr = await lab.frr({ checkAfterMs: 60_000 })
  await frr.apply(withNetworks(1000))
  lab.sent('bgpd')
  assert.deepEqual(await frr.apply(withNetworks(1000)), { kind: 'unchanged' })
  assert.deepEqual(lab.sent('bgpd'), [])
  await frr.apply(withNetworks(1001))
  assert.equal(lab.sent('bgpd').includes('show running-config'), false)
  lab.assertRuns(withNetworks(1001))
})

test('a small configuration is not read around a change of routes, but soon after it', async (t) => {
  await using lab = await openLab(t)
  const frr = await lab.frr({ checkAfterMs: 1 })
  const [before, after] = [withNetworks(1), withNetworks(2)]
  await frr.apply(before)
  lab.sent('bgpd')
  lab.simulated.take([], 'no route-map 10.0.0.2-out deny 65000')
  const noticed = once(frr, 'change')
  await frr.apply(after, { since: before, before, after })
  assert.equal(lab.sent('bgpd')[0], 'router bgp 64512')
  lab.clock.advance(1)
  await noticed
  await frr.apply(after)
  lab.assertRuns(after)
})

test('only the short texts of a change are compared, unless FRR runs another configuration', async (t) => {
  await using lab = await openLab(t)
  const frr = await lab.frr({ checkAfterMs: 60_000 })
  await frr.apply(withNetworks(1000))
  const added = NETWORK.replace('198.18.0.1', '198.18.3.232')
  const change = { before: withNetworks(0), after: CONFIG.replace(NETWORK, added) }
  await frr.apply(withNetworks(1001), { ...change, since: withNetworks(1000) })
  lab.assertRuns(withNetworks(1001))
  lab.clock.advance(250)
  await eventually(async () => assert.ok((await lab.file()) === withNetworks(1001)))
  await frr.apply(withNetworks(1003), { ...change, since: withNetworks(999) })
  lab.assertRuns(withNetworks(1003))
})

test('a change that fails because of an edit by hand is planned again from what FRR runs', async (t) => {
  const added = 'network 198.18.3.232/32 route-map svc-1'
  await using lab = await openLab(t, {
    override: (line) =>
      line === added && !lab.simulated.entries.has('svc-1 1') ? ['% No such map\n', 13] : undefined,
  })
  const frr = await lab.frr({ checkAfterMs: 60_000 })
  await frr.apply(withNetworks(1000))
  lab.simulated.take([], 'no route-map svc-1 permit 1')
  assert.equal((await frr.apply(withNetworks(1001))).kind, 'applied')
  lab.assertRuns(withNetworks(1001))
})

const FAMILY = ['router bgp 64512', 'address-family ipv4 unicast']

for (const [what, line, context] of [
  ['a route of a deleted Service', 'network 198.18.0.9/32 route-map svc-1', FAMILY],
  ['another class for a route', 'network 198.18.0.1/32 route-map svc-2', FAMILY],
  ['another community', 'set community 1:1 additive', ['route-map 10.0.0.2-out permit 10']],
  ['a peer that was deleted', 'neighbor 10.0.0.9 remote-as 64999', ['router bgp 64512']],
] as const) {
  test(`another writer adds ${what} in the middle of a change: it does not stay`, async (t) => {
    let times = 0
    await using lab = await openLab(t, {
      override: (sent) => {
        // As vtysh does, which loads the old frr.conf into a daemon that has just started.
        const isMiddle = sent === 'neighbor 10.0.0.2 activate' && times++ === 0
        if (isMiddle) setImmediate(() => lab.simulated.take(context, line))
        return undefined
      },
    })
    const frr = await lab.frr()
    await frr.apply(CONFIG)
    assert.equal(times > 0, true)
    await frr.apply(CONFIG)
    lab.assertRuns(CONFIG)
  })
}

const WITHOUT_BFD = CONFIG.slice(0, CONFIG.indexOf('bfd\n profile'))

for (const [what, text] of [
  ['with bfdd', CONFIG],
  ['without bfdd', WITHOUT_BFD],
] as const) {
  test(`a line that another writer adds soon after a start is noticed without any other event, ${what}`, async (t) => {
    await using lab = new Lab(t, await mkdtemp(join(tmpdir(), 'apply-')))
    await lab.serve('bgpd')
    if (text === CONFIG) await lab.serve('bfdd')
    const frr = await lab.frr()
    await frr.apply(text)
    const noticed = once(frr, 'change')
    lab.simulated.take(FAMILY, 'network 198.18.0.9/32 route-map svc-1')
    lab.clock.advance(250)
    await noticed
    await frr.apply(text)
    lab.assertRuns(text)
  })
}

test('a line that FRR prints unasked and does not remove is left alone', async (t) => {
  const unasked = 'bgp oddity 1'
  await using lab = await openLab(t, {
    override: (line) => (line === `no ${unasked}` ? ['', 0] : undefined),
  })
  lab.simulated.take(['router bgp 64512'], unasked)
  const frr = await lab.frr()
  await frr.apply(CONFIG)
  lab.sent('bgpd')
  assert.deepEqual(await frr.apply(CONFIG), { kind: 'unchanged' })
  assert.deepEqual(lab.sent('bgpd'), [])
})

test("a line that FRR adds to a user's and refuses to remove is left alone", async (t) => {
  const added = 'bgp oddity 1'
  await using lab = await openLab(t, {
    override: (line, path) => {
      if (line === `no ${added}`) return ['% Another setting needs it\n', 1]
      if (line === 'bgp wish 1') lab.simulated.take(path, added)
      return undefined
    },
  })
  const frr = await lab.frr()
  const wishing = CONFIG.replace(' !\n', ' bgp wish 1\n !\n')
  const result = await frr.apply(wishing)
  assert.deepEqual(result.kind === 'applied' && result.ignoredLines, [])
  lab.sent('bgpd')
  assert.deepEqual(await frr.apply(wishing), { kind: 'unchanged' })
  assert.deepEqual(lab.sent('bgpd'), [])
})

test('a route that FRR accepts and does not keep is named, and sent again', async (t) => {
  const lost = 'network 198.18.0.1/32 route-map svc-1'
  await using lab = await openLab(t, { override: (line) => (line === lost ? ['', 0] : undefined) })
  const frr = await lab.frr()
  const result = await frr.apply(CONFIG)
  assert.deepEqual(result.kind === 'applied' && result.ignoredLines, [
    [...FAMILY, lost].join(' / '),
  ])
  lab.sent('bgpd')
  await frr.apply(CONFIG)
  assert.ok(lab.sent('bgpd').includes(lost))
})

for (const networks of [1, 1000]) {
  test(`a user's line that FRR prints in other words is not sent again, with ${networks} routes`, async (t) => {
    await using lab = await openLab(t, {
      override: (line, path) => {
        if (!line.endsWith('neighbor 10.0.0.2 oddity 1')) return undefined
        lab.simulated.take(path, line.replace('oddity 1', 'strangeness one'))
        return ['', 0]
      },
    })
    const odd = withNetworks(networks).replace(' !\n', ' neighbor 10.0.0.2 oddity 1\n !\n')
    const frr = await lab.frr()
    await frr.apply(odd)
    assert.match(lab.simulated.text(), /strangeness one/)
    lab.sent('bgpd')
    assert.deepEqual(await frr.apply(odd), { kind: 'unchanged' })
    assert.deepEqual(lab.sent('bgpd'), [])
  })
}

test('a line that FRR accepts but does not print is sent once', async (t) => {
  await using lab = await openLab(t, {
    override: (line) => (line === 'neighbor 10.0.0.2 oddity 1' ? ['', 0] : undefined),
  })
  const frr = await lab.frr()
  const odd = CONFIG.replace(' !\n', ' neighbor 10.0.0.2 oddity 1\n !\n')
  await frr.apply(odd)
  lab.sent('bgpd')
  assert.deepEqual(await frr.apply(odd), { kind: 'unchanged' })
  assert.deepEqual(lab.sent('bgpd'), [])
})

test('frr.conf that cannot be written is reported, and FRR gets the change', async (t) => {
  await using lab = await openLab(t)
  const frr = await lab.frr({ configDir: join(lab.dir, 'gone') })
  const result = await frr.apply(CONFIG)
  assert.equal(result.kind, 'applied')
  assert.match(
    (result as { fileError: string }).fileError,
    /cannot write .*gone\/frr\.conf: ENOENT/,
  )
  lab.assertRuns(CONFIG)
})

test('no draft of frr.conf is left behind', async (t) => {
  await using lab = await openLab(t)
  await (await lab.frr()).apply(CONFIG)
  assert.deepEqual((await readdir(lab.dir)).sort(), ['bfdd.vty', 'bgpd.vty', 'frr.conf'])
})

test('a daemon that closes its connection is a change, and gets the whole configuration again', async (t) => {
  await using lab = await openLab(t)
  const frr = await lab.frr()
  await frr.apply(CONFIG)
  const changed = once(frr, 'change')
  lab.simulated.routers.clear()
  lab.simulated.entries.clear()
  lab.servers.get('bgpd')!.drop()
  await changed
  assert.equal((await frr.apply(CONFIG)).kind, 'applied')
  lab.assertRuns(CONFIG)
})

test('a missing bfdd is named, does not delay bgpd, and is a change when it starts', async (t) => {
  await using lab = new Lab(t, await mkdtemp(join(tmpdir(), 'apply-')))
  await lab.serve('bgpd')
  const frr = await lab.frr()
  await assert.rejects(frr.apply(CONFIG), /cannot reach FRR at .*bfdd\.vty \(ENOENT\)/)
  assert.match(lab.simulated.text(), /network 198\.18\.0\.1/)
  const changed = once(frr, 'change')
  await lab.serve('bfdd')
  await changed
  assert.equal((await frr.apply(CONFIG)).kind, 'applied')
  lab.assertRuns(CONFIG)
})

test('bfdd is not needed for a configuration without BFD', async (t) => {
  await using lab = new Lab(t, await mkdtemp(join(tmpdir(), 'apply-')))
  await lab.serve('bgpd')
  const frr = await lab.frr()
  assert.equal((await frr.apply(WITHOUT_BFD)).kind, 'applied')
})

test('a large configuration that needs BFD from now on fails without bfdd', async (t) => {
  await using lab = new Lab(t, await mkdtemp(join(tmpdir(), 'apply-')))
  await lab.serve('bgpd')
  const frr = await lab.frr({ checkAfterMs: 60_000 })
  const large = withNetworks(1000)
  await frr.apply(large.slice(0, large.indexOf('bfd\n profile')))
  await assert.rejects(frr.apply(large), /cannot reach FRR at .*bfdd\.vty/)
})

test('a line that FRR would cut is refused before any line is sent', async (t) => {
  await using lab = await openLab(t)
  const frr = await lab.frr()
  const result = await frr.apply(
    CONFIG.replace(' !\n', ` neighbor 10.0.0.2 description ${'x'.repeat(5000)}\n !\n`),
  )
  assert.equal(result.kind, 'rejected')
  assert.match((result as { text: string }).text, /bytes/)
  assert.deepEqual(lab.sent('bgpd'), [])
})

test('concurrent calls run one after another', async (t) => {
  await using lab = await openLab(t)
  const frr = await lab.frr()
  const results = await Promise.all([
    frr.apply(CONFIG),
    frr.apply(withNetworks(50)),
    frr.apply(CONFIG),
  ])
  assert.deepEqual(
    results.map((one) => one.kind),
    ['applied', 'applied', 'applied'],
  )
  lab.assertRuns(CONFIG)
})

const CONNECTING = CONFIG.replace(
  ' neighbor 10.0.0.2 bfd\n',
  ' neighbor 10.0.0.2 timers connect 5\n neighbor 10.0.0.2 bfd\n',
)

test('a session starts when its timers line is sent again', async (t) => {
  await using lab = await openLab(t)
  const frr = await lab.frr()
  await frr.apply(CONNECTING)
  lab.sent('bgpd')
  assert.equal(await frr.startSession({ vrf: 'default', peer: '10.0.0.2' }), true)
  const sent = lab.sent('bgpd').filter((line) => !line.startsWith('show'))
  assert.deepEqual(sent, ['router bgp 64512', 'neighbor 10.0.0.2 timers connect 5', 'end'])
  lab.assertRuns(CONNECTING)
  assert.deepEqual(await frr.apply(CONNECTING), { kind: 'unchanged' })
})

for (const [what, vrf, peer, text] of [
  ['an unknown neighbor', 'default', '10.0.0.9', CONNECTING],
  ['another VRF', 'red', '10.0.0.2', CONNECTING],
  ['a neighbor without a timers line', 'default', '10.0.0.2', CONFIG],
] as const) {
  test(`no session is started: ${what}`, async (t) => {
    await using lab = await openLab(t)
    const frr = await lab.frr()
    await frr.apply(text)
    lab.sent('bgpd')
    assert.equal(await frr.startSession({ vrf, peer }), false)
    assert.deepEqual(
      lab.sent('bgpd').filter((line) => !line.startsWith('show')),
      [],
    )
  })
}

test('a user’s line after which bgpd ends is not sent again, also by the next speaker', async (t) => {
  await using lab = await openLab(t, {
    write: (socket, bytes) => {
      // As FRR 8.4 does with `match metric 0`, the daemon takes the line, and ends when it shows it.
      if (bytes.includes('match deadly')) socket.destroy()
      else socket.write(bytes)
    },
  })
  const frr = await lab.frr()
  await frr.apply(CONFIG)
  const withExtras = (...lines: string[]) =>
    [`${CONFIG}${EXTRAS_MARK}`, 'route-map mine permit 10', ...lines, 'exit', ''].join('\n')
  const deadly = withExtras(' match deadly')
  await assert.rejects(frr.apply(deadly))
  assert.equal(await lab.file(), CONFIG)

  // FRR starts again with its frr.conf.
  await lab.servers.get('bgpd')![Symbol.asyncDispose]()
  lab.simulated.entries.delete('mine 10')
  await lab.serve('bgpd')
  for (const speaker of [frr, await lab.frr()]) {
    const result = await speaker.apply(deadly)
    assert.equal(result.kind, 'rejected')
    assert.equal(result.line, 'match deadly')
    assert.match(result.text, /stopped answering when it got this line/)
    assert.deepEqual(lab.sent('bgpd'), [])
  }
  assert.equal((await frr.apply(withExtras(' match harmless'))).kind, 'applied')
})

test('a user’s line that FRR accepted before is not blamed for the end of bgpd', async (t) => {
  let endsWith = ''
  let isEnding = false
  await using lab = await openLab(t, {
    override: (line) => {
      isEnding ||= line === endsWith
      return undefined
    },
    write: (socket, bytes) => (isEnding ? socket.destroy() : socket.write(bytes)),
  })
  const frr = await lab.frr()
  const conf = `${CONFIG}${EXTRAS_MARK}\nroute-map mine permit 10\n match old\nexit\n`
  await frr.apply(conf)
  lab.simulated.entries.delete('mine 10')
  endsWith = 'match old'
  await assert.rejects(frr.apply(conf))
  endsWith = ''
  isEnding = false
  lab.clock.advance(LOADED_AFTER_MS)
  assert.notEqual((await frr.apply(conf)).kind, 'rejected')
})

test('a bfdd that starts in the middle of a change keeps its profiles, and the raw text stays', async (t) => {
  await using lab = new Lab(t, await mkdtemp(join(tmpdir(), 'apply-')))
  let started: Promise<unknown> | undefined
  await lab.serve('bgpd', {
    override: (line) => {
      if (line === 'configure terminal') started ??= lab.serve('bfdd')
      return undefined
    },
    write: (socket, bytes) => void Promise.resolve(started).then(() => socket.write(bytes)),
  })
  // Both simulated daemons print everything, and frr.conf has given bfdd this profile.
  lab.simulated.take(['bfd', 'profile fast'], 'receive-interval 100')
  const frr = await lab.frr()
  const conf = `${CONFIG}${EXTRAS_MARK}\nroute-map mine permit 10\n match old\nexit\n`
  await assert.rejects(frr.apply(conf), /cannot reach FRR at .*bfdd\.vty/)
  assert.ok(lab.simulated.profiles.has('fast'))
  assert.notEqual((await frr.apply(conf)).kind, 'rejected')
})

const WITH_TEXT = `bgp route-map delay-timer 0\n${EXTRAS_MARK}\nroute-map mine permit 10\n match old\nexit\n`

for (const [name, meanwhile, isSent] of [
  [
    'nothing while it loads the raw text from frr.conf',
    (lab: Lab) => lab.simulated.take(['route-map mine permit 10'], 'match old'),
    false,
  ],
  [
    'the raw text when the time for frr.conf is over',
    (lab: Lab) => lab.clock.advance(LOADED_AFTER_MS),
    true,
  ],
  ['the raw text at once if frr.conf lacks it', undefined, true],
] as const) {
  test(`an FRR that has just started gets ${name}`, async (t) => {
    let readingsLeft = Number.POSITIVE_INFINITY
    await using lab = new Lab(t, await mkdtemp(join(tmpdir(), 'apply-')))
    await lab.serve('bgpd', {
      override: (line) => {
        if (line === 'show running-config' && --readingsLeft === 0) meanwhile?.(lab)
        return undefined
      },
    })
    await (await lab.frr()).apply(WITH_TEXT)
    lab.simulated.entries.delete('mine 10')
    lab.sent('bgpd')
    if (!meanwhile) await rm(join(lab.dir, 'frr.conf'))
    readingsLeft = 6
    await (await lab.frr()).apply(WITH_TEXT)
    assert.equal(lab.sent('bgpd').includes('match old'), isSent)
    lab.assertRuns(WITH_TEXT)
  })
}
