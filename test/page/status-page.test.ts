// Drill: manual. Tests the status page in a real browser.
import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import type { Browser, BrowserContextOptions, Page } from 'playwright-core'
import { ANNOUNCE_REASONS } from '../../src/reconciler/speaker/announce-reasons.ts'
import type { ProcessStatus, SpeakerStatus } from '../../src/report/process-status.ts'
import { eventually } from '../support/harness/eventually.ts'
import {
  BAD_EDIT,
  BAD_POOL,
  controllerIn,
  crowdedWorld,
  speakerIn,
  worldOf,
} from '../support/monitoring/status-scenes.ts'
import { service } from '../support/objects/build.ts'
import { openBrowser, openScene, type Scene, type Visit, visit, whyNoBrowser } from './support.ts'

const skip = whyNoBrowser()
let browser: Browser
before(async () => {
  if (!skip) browser = await openBrowser()
})
after(async () => {
  if (!skip) await browser.close()
})

const well = { version: '0.5.0', speaker: speakerIn({ upAt: Date.UTC(2026, 0, 1) }) }
const down = { speaker: speakerIn({ down: { 'tor-b': 'Hold Timer Expired' } }) }

type Seen = Scene & Visit

/**
 * Opens the page with this status and waits until it is live. The test fails if the browser reports
 * an error or contacts another host.
 */
function page(
  name: string,
  status: ProcessStatus,
  look: (seen: Seen & { readonly page: Page }) => Promise<void>,
  options: BrowserContextOptions = {},
): void {
  test(name, { skip }, async () => {
    await using scene = await openScene(status)
    await using visited = await visit(browser, scene.url, options)
    await visited.page.locator('[data-line=live]').waitFor()
    await look({ ...scene, ...visited })
    assert.deepEqual(visited.complaints, [])
    const others = visited.requests.filter((url) => !url.startsWith(scene.url))
    assert.deepEqual(others, [], 'the page must send no request to another host')
  })
}

const textOf = async (on: Page, selector: string) => (await on.locator(selector).innerText()).trim()
const headline = (on: Page) => textOf(on, '#words')
const rowsOf = (on: Page, section: string) => on.locator(`#${section} tbody tr`)
/** The text of the cells of a row, with runs of blanks reduced to one. */
async function cellsOf(on: Page, section: string, at = 0): Promise<string[]> {
  const cells = await rowsOf(on, section).nth(at).locator('th, td').allInnerTexts()
  return cells.map((text) => text.replace(/\s+/g, ' ').trim())
}

page('a healthy speaker: the headline and the tables say so', well, async ({ page: on }) => {
  assert.equal(await headline(on), 'All is well: 3 of 3 sessions up, 11 addresses announced')
  assert.match(await on.title(), /^✓ All is well: .* – speaker of node-a$/)
  const [peer, state, since, hold, bfd, v4, v6, drops] = await cellsOf(on, 'sessions', 2)
  assert.deepEqual(
    [peer, state, hold, bfd, v4, v6, drops],
    ['tor-c 10.0.0.3', 'up', '30 s', 'up profile fast', '7 of 7', '2 of 2', '0'],
  )
  assert.match(since!, /^1 Jan, 00:00:00 \d+ d/)
  const [name, here, addresses, pool, bgp, layer2] = await cellsOf(on, 'announced')
  assert.deepEqual(
    [name, here, addresses, pool, bgp, layer2],
    ['build/registry', 'announced', '198.51.100.40', 'public', 'tor-a, tor-b, tor-c', '–'],
  )
  assert.equal(await textOf(on, '#facts'), '10.0.0.11 · AS 64500 · FRR 10.3 · Ferrule 0.5.0')
  const counts = await on.locator('#counts a').allInnerTexts()
  assert.deepEqual(counts, [
    'Configuration valid',
    '9 of 11 Services announced here',
    '3 of 3 speakers heard',
  ])
  assert.doesNotMatch(await textOf(on, '#report'), /notOwner/)
  assert.equal(await on.locator('#problems, #troubles').count(), 0)
})

page('a session that goes down shows without a reload', well, async ({ page: on, show }) => {
  await on.evaluate(() => document.body.setAttribute('data-loaded', 'once'))
  show(down)
  await on.getByText('tor-b is down since').waitFor()
  assert.match(
    await headline(on),
    /^2 of 3 sessions up: tor-b is down since \d\d:\d\d:\d\d UTC \(Hold Timer Expired\)$/,
  )
  const first = rowsOf(on, 'sessions').first()
  await first.getByText('Hold Timer Expired').waitFor()
  assert.match((await cellsOf(on, 'sessions'))[0]!, /^tor-b/)
  assert.match(await textOf(on, '#changes li:first-child'), /tor-b down \(Hold Timer Expired\)$/)
  assert.match(await on.title(), /^✕/)
  show(well)
  await on.getByText('All is well').waitFor()
  assert.equal(await on.locator('[data-loaded=once]').count(), 1)
})

const alone = { speaker: speakerIn({ down: { 'tor-a': '', 'tor-b': '', 'tor-c': '' } }) }

page(
  'no session is up: the page says that no router has the routes',
  alone,
  async ({ page: on }) => {
    const [, here, , , bgp] = await cellsOf(on, 'announced')
    const sentence = ANNOUNCE_REASONS.sessionsDown
    assert.deepEqual([here, bgp], ['faulty', `${sentence}: tor-a, tor-b, tor-c`])
  },
)

const edited = { speaker: speakerIn({ holding: { 'tor-b': 9, 'tor-c': 90 } }) }

page(
  'hold times in use, and settings that wait for a new session',
  edited,
  async ({ page: on }) => {
    const cells = await Promise.all([0, 1, 2].map((at) => cellsOf(on, 'sessions', at)))
    assert.deepEqual(
      cells.map((row) => row[3]),
      [
        '30 s',
        '9 s of 30 s',
        '90 s holdTime 90s in use, 30s configured keepaliveTime 30s in use, 10s configured',
      ],
    )
    assert.match(await headline(on), /^All is well/)
  },
)

const bad = { speaker: speakerIn({ world: worldOf([...BAD_EDIT, ...BAD_POOL]) }) }

page(
  'an invalid object: the page shows its name, the field, the reason and the effect',
  bad,
  async ({ page: on }) => {
    assert.match(
      await headline(on),
      /but 2 problems, the first: BGPPeer metallb-system\/tor-b \(invalid hold time 1s/,
    )
    const [peer, , , kept] = await cellsOf(on, 'problems')
    assert.deepEqual([peer, kept], ['BGPPeer metallb-system/tor-b', 'last valid version in use'])
    const [object, field, what, effect] = await cellsOf(on, 'problems', 1)
    assert.deepEqual([object, field], ['IPAddressPool metallb-system/guests', 'spec.addresses[0]'])
    assert.match(what!, /^invalid CIDR "203.0.113.0\/33"/)
    assert.equal(effect, 'ignored')
  },
)

const split = { speaker: speakerIn({ unheard: ['node-b'] }) }

page(
  'a split ring: the page names the speakers that are not heard',
  split,
  async ({ page: on }) => {
    assert.match(await headline(on), /, but this speaker reaches 2 of 3 speakers$/)
    const [node, address, state] = await cellsOf(on, 'speakers')
    assert.deepEqual([node, address, state], ['node-b', '10.0.0.12', 'not heard'])
  },
)

const crowd = { speaker: speakerIn({ world: crowdedWorld(1_000) }) }

page(
  'the page shows a part of a thousand Services, and the search finds all',
  crowd,
  async ({ page: on }) => {
    const rows = rowsOf(on, 'announced')
    assert.equal(await rows.count(), 100)
    await on.getByRole('button', { name: 'Show more of 1,000 Services' }).click()
    await rows.nth(299).waitFor()
    assert.equal(await rows.count(), 300)
    await on.getByRole('searchbox').fill('app-00777')
    await on.getByText('1 of 1,000 match').waitFor()
    assert.deepEqual((await cellsOf(on, 'announced')).slice(0, 3), [
      'team-17/app-00777',
      'announced',
      '198.51.103.28',
    ])
    await on.waitForURL(/\?q=app-00777$/)
    await on.reload()
    await on.getByText('1 of 1,000 match').waitFor()
  },
)

page('the search stays in effect when the status changes', well, async ({ page: on, show }) => {
  await on.getByRole('searchbox').fill('wiki')
  await on.getByText('1 of 11 match').waitFor()
  show(down)
  await on.getByText('tor-b is down since').waitFor()
  assert.equal(await on.getByRole('searchbox').inputValue(), 'wiki')
  assert.equal(await rowsOf(on, 'announced').count(), 1)
})

page('the keyboard reaches every control', well, async ({ page: on }) => {
  const focused = () => on.evaluate(() => document.activeElement?.textContent?.trim() ?? '')
  await on.keyboard.press('Tab')
  assert.equal(await focused(), 'Skip to the report')
  await on.keyboard.press('Enter')
  assert.equal(await on.evaluate(() => document.activeElement?.id), 'report')

  await on.keyboard.press('/')
  assert.equal(await on.evaluate(() => document.activeElement?.id), 'query')
  await on.keyboard.type('office')
  await on.getByText('4 of 11 match').waitFor()
  await on.keyboard.press('Escape')
  await on.getByText('4 of 11 match').waitFor({ state: 'hidden' })

  const wanted = await on.locator('a[href], button:visible, input').count()
  const reached = new Set<string>()
  await on.evaluate(() => (document.activeElement as HTMLElement).blur())
  await eventually(async () => {
    await on.keyboard.press('Tab')
    const [key, outline] = await on.evaluate(() => {
      const all = [...document.querySelectorAll('*')]
      const { activeElement: one } = document
      return [String(all.indexOf(one!)), one ? getComputedStyle(one).outlineStyle : '']
    })
    assert.equal(outline, 'solid', 'the focus must be visible')
    reached.add(key!)
    assert.equal(reached.size, wanted)
  })

  await on.getByRole('button', { name: '1 elsewhere' }).focus()
  await on.keyboard.press('Enter')
  await on.getByText('1 of 11 match').waitFor()
  assert.equal(await on.getByRole('searchbox').inputValue(), 'is:elsewhere')
})

const unknown = speakerIn({ silent: new Map([['bgpd', 'connect ENOENT']]) })
const silent = {
  speaker: {
    ...unknown,
    sessions: unknown.sessions.map((one) => ({ ...one, isUp: false, state: 'Unknown' })),
  },
}

page(
  'when FRR does not answer, the state of the sessions is unknown',
  silent,
  async ({ page: on }) => {
    assert.match(await headline(on), /^FRR's bgpd does not answer: connect ENOENT since /)
    assert.match(
      await textOf(on, '#troubles li'),
      /^FRR's bgpd does not answer: connect ENOENT since/,
    )
    assert.equal((await cellsOf(on, 'sessions'))[1], 'unknown')
  },
)

test('the search shows the results for the whole text, however fast it is typed', {
  skip,
}, async () => {
  await using scene = await openScene(crowd)
  await using visited = await visit(browser, scene.url)
  const { page: on } = visited
  await on.getByRole('searchbox').pressSequentially('app-0099')
  await on.getByText('10 of 1,000 match').waitFor()
  await on.getByRole('searchbox').pressSequentially('9')
  await on.getByText('1 of 1,000 match').waitFor()
})

/**
 * The contrast of each element's text with the nearest background that is not transparent (WCAG 2.2
 * §1.4.3).
 */
const contrasts = (on: Page, selectors: readonly string[]) =>
  on.evaluate((all) => {
    const numbers = (colour: string) => (colour.match(/[\d.]+/g) ?? []).map(Number)
    const luminance = (colour: string) => {
      const [r, g, b] = numbers(colour).map((one) => {
        const share = one / 255
        return share <= 0.04045 ? share / 12.92 : ((share + 0.055) / 1.055) ** 2.4
      })
      return 0.2126 * r! + 0.7152 * g! + 0.0722 * b!
    }
    const groundOf = (element: Element | null): string => {
      if (!element) return 'rgb(255, 255, 255)'
      const { backgroundColor } = getComputedStyle(element)
      return numbers(backgroundColor)[3] === 0 ? groundOf(element.parentElement) : backgroundColor
    }
    return all.map((selector) => {
      const element = document.querySelector(selector)
      if (!element) throw new Error(`there is no ${selector}`)
      const [a, b] = [getComputedStyle(element).color, groundOf(element)].map(luminance)
      return [selector, (Math.max(a!, b!) + 0.05) / (Math.min(a!, b!) + 0.05)] as const
    })
  }, selectors)

const INKS = [
  '#words',
  '#who',
  '.quiet',
  '.state.bad',
  '.state.warn',
  'thead th',
  '.why',
  'footer a',
]

for (const colorScheme of ['light', 'dark'] as const) {
  const look = async ({ page: on }: Seen) => {
    const ground = await on.evaluate(() => getComputedStyle(document.body).backgroundColor)
    const [red] = ground.match(/\d+/g)!.map(Number)
    assert.equal(red! < 128, colorScheme === 'dark')
    const weak = (await contrasts(on, INKS)).filter(([, ratio]) => ratio < 4.5)
    assert.deepEqual(weak, [])
  }
  page(`all text has enough contrast in the ${colorScheme} colour scheme`, down, look, {
    colorScheme,
  })
}

const HOSTILE =
  '"><img src=x onerror="document.body.dataset.hit=1"><script>document.body.dataset.hit=1</script>'

/**
 * A status with HTML in every text. The API server accepts no such names, but the page must not
 * rely on that.
 */
function hostile(): SpeakerStatus {
  const { plan, sessions, ...rest } = down.speaker
  const [first, ...others] = plan!.services
  const services = [{ ...first!, key: `ns/${HOSTILE}`, addresses: [HOSTILE] }, ...others]
  const problems = [{ ...BAD_POOL[0]!, name: HOSTILE, path: HOSTILE, message: HOSTILE }]
  const peers = [{ name: HOSTILE, session: false, because: 'nodeNotSelected' as const }]
  return {
    ...rest,
    node: HOSTILE,
    plan: { ...plan!, services, problems, peers },
    sessions: sessions.map((one) => ({ ...one, name: HOSTILE, state: HOSTILE })),
    silent: new Map([['bgpd', HOSTILE]]),
  }
}

page('HTML in names is shown as text', { speaker: hostile() }, async ({ page: on }) => {
  for (const section of ['sessions', 'announced', 'problems', 'changes', 'troubles']) {
    await on.locator(`#${section}`).getByText(HOSTILE).first().waitFor()
  }
  await on.locator('h1').getByText(HOSTILE).waitFor()
  assert.equal(await on.locator('img').count(), 0)
  assert.equal(await on.locator('[data-hit]').count(), 0)
  assert.equal(await on.locator('script').count(), 1)
})

test('the page shows since when the server is unreachable, and reconnects', { skip }, async () => {
  const scene = await openScene(well)
  await using visited = await visit(browser, scene.url)
  const { page: on } = visited
  await on.locator('[data-line=live]').waitFor()
  await scene[Symbol.asyncDispose]()
  await on.getByText(/^stale since \d\d:\d\d:\d\d/).waitFor()
  assert.match(await on.title(), /^stale – speaker of node-a$/)
  assert.match(await headline(on), /^All is well/, 'the last status must stay visible')

  await using _again = await openScene(down, { port: scene.port })
  await on.locator('[data-line=live]').waitFor()
  await on.getByText('tor-b is down').first().waitFor()
  assert.match(await on.title(), /^✕ 2 of 3/)
})

for (const width of [320, 640, 900]) {
  const look = async ({ page: on }: Seen) => {
    const [wanted, given] = await on.evaluate(() => [
      document.documentElement.scrollWidth,
      document.documentElement.clientWidth,
    ])
    assert.ok(wanted! <= given!, `${wanted} pixels wide`)
    assert.equal(await rowsOf(on, 'announced').count(), 11)
  }
  page(`a window of ${width} pixels needs no horizontal scrolling`, bad, look, {
    viewport: { width, height: 800 },
  })
}

for (const reducedMotion of ['reduce', 'no-preference'] as const) {
  const look = async ({ page: on, show }: Seen) => {
    show(down)
    const changed = on.locator('#sessions .changed').first()
    await changed.waitFor()
    const name = await changed.evaluate((one) => getComputedStyle(one).animationName)
    assert.equal(name, reducedMotion === 'reduce' ? 'none' : 'touched')
  }
  page(
    `changes are animated, except for users who prefer reduced motion: ${reducedMotion}`,
    well,
    look,
    {
      reducedMotion,
    },
  )
}

page('every part of the page has a name for screen readers', bad, async ({ page: on }) => {
  for (const role of ['banner', 'main', 'contentinfo', 'search', 'navigation'] as const) {
    assert.equal(await on.getByRole(role).count(), 1, role)
  }
  assert.equal(await on.getByRole('heading', { level: 1 }).count(), 1)
  for (const name of ['BGP sessions', 'Announcements of this node', 'Problems']) {
    await on.getByRole('table', { name }).waitFor()
    await on.getByRole('region', { name }).waitFor()
  }
  assert.equal(await on.locator('#words').getAttribute('aria-live'), 'polite')
  await on.getByRole('columnheader', { name: 'IPv4 sent' }).waitFor()
  await on.getByRole('rowheader', { name: 'tor-a' }).waitFor()
  const ids = await on.locator('[id]').evaluateAll((all) => all.map(({ id }) => id))
  assert.equal(new Set(ids).size, ids.length)
  const hidden = await on.locator('svg:not([aria-hidden=true])').count()
  assert.equal(hidden, 0, 'screen readers must skip icons, because a word is next to each')
})

const asks = service('asks', { loadBalancerIP: '203.0.113.9' }, { namespace: 'shop' })
const controller = { controller: controllerIn(worldOf([asks])) }

page(
  'the controller shows its pools, and why Services have no address',
  controller,
  async ({ page: on }) => {
    assert.equal(
      await headline(on),
      '1 of 12 Services waits for an address: shop/asks (no pool contains the address: 203.0.113.9)',
    )
    assert.deepEqual((await cellsOf(on, 'pools', 1)).slice(0, 3), ['public', '8', '8 of 256'])
    const [name, state, , , why] = await cellsOf(on, 'addresses')
    assert.deepEqual([name, state], ['shop/asks', 'waiting'])
    assert.match(why!, /^no pool contains the address: 203.0.113.9/)
    await on.getByRole('button', { name: 'office' }).first().click()
    await on.getByText('1 of 2 match').waitFor()
    assert.equal(await rowsOf(on, 'addresses').count(), 4)
  },
)

const standby = { controller: controllerIn(worldOf(), false) }

page(
  'a controller that does not lead says so and shows no tables',
  standby,
  async ({ page: on }) => {
    assert.equal(await headline(on), 'Standby: another controller leads')
    assert.equal(await on.locator('table').count(), 0)
  },
)

const DRAINING = {
  type: 'TrafficDrained',
  status: 'False',
  reason: 'Moving',
  message: 'It moves',
} as const

page(
  'a drain and the hand-over have a section',
  { speaker: { ...speakerIn({}), conditions: [DRAINING], passesTo: ['node-b'] } },
  async ({ page }) => {
    assert.match(
      await textOf(page, '#traffic'),
      /TrafficDrained: Moving It moves\s+Packets .* go to node-b/,
    )
  },
)

const row = { speaker: 'ready', version: '0.6.0', sessions: 2, sessionsUp: 2, layer2: 1 } as const
const status = {
  at: 0,
  sessions: 4,
  down: [],
  wrong: ['n2 is not ready'],
  nodes: [
    { ...row, node: 'n1' },
    { ...row, node: 'n2', speaker: 'notReady', sessionsUp: 0, layer2: 0 },
  ],
  unreached: [
    {
      service: 'shop/web',
      addresses: ['192.0.2.1'],
      reason: 'NoNode',
      text: 'it rains',
      remedy: 'wait',
    },
  ],
} as const
const faults = [{ text: 'n2 is not ready', subjects: ['n2'] }]
const cluster = { status, faults, verdicts: new Map(), remarks: [] }

page(
  'all nodes: faults come first, each Service with its remedy',
  { cluster },
  async ({ page: on }) => {
    assert.equal(await headline(on), 'No node announces shop/web (it rains)')
    assert.equal(await textOf(on, '#troubles li'), 'n2 is not ready')
    assert.deepEqual(await cellsOf(on, 'unreached'), [
      'shop/web',
      '192.0.2.1',
      'it rains To fix: wait',
    ])
    assert.deepEqual(await cellsOf(on, 'nodes'), ['n2', 'not ready', '0.6.0', '0 of 2', '0'])
  },
)
