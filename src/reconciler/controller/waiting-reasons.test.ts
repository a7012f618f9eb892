// A Service without an address shows the same reason wherever people look: `explain`, event, status page and `check`.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  type Given,
  l2Ad,
  PLAN_FLAGS,
  pool,
  service,
  world,
} from '../../../test/support/objects/build.ts'
import { printExplanation } from '../../inspect/explanation.ts'
import { remarksOnServices } from '../../inspect/service-remarks.ts'
import { explainService } from '../../report/explain.ts'
import { serviceEvents } from '../../report/service-events.ts'
import { NO_EVIDENCE } from '../../report/verdict/evidence.ts'
import { remember, startMemory } from '../../status/memory.ts'
import { reportOf } from '../../status/report.ts'
import { parseReportQuery } from '../../status/report-list.ts'
import { planController, withAddressesGiven } from './plan.ts'

const ONE = pool('one', ['192.0.2.10/32'])
const annotated = (name: string, value: string) => ({
  annotations: { [`metallb.io/${name}`]: value },
})
const reserved = { addresses: ['192.0.2.0/24'], autoAssign: false }
const ofShop = { addresses: ['192.0.2.0/24'], serviceAllocation: { namespaces: ['shop'] } }
const excluding = (block: string) => pool('one', { addresses: [block], avoidBuggyIPs: true })

const CASES: readonly (readonly [string, readonly Given[], string])[] = [
  ['the pool is full', [ONE, service('a'), service('web')], 'all addresses of the pool are in use'],
  [
    'avoidBuggyIPs excludes the requested address',
    [excluding('192.0.2.0/24'), service('web', {}, annotated('loadBalancerIPs', '192.0.2.255'))],
    'the pool leaves the address out: 192.0.2.255; avoidBuggyIPs of pool "one" excludes 192.0.2.255',
  ],
  [
    'avoidBuggyIPs excludes the whole pool',
    [excluding('192.0.2.0/32'), service('web')],
    'avoidBuggyIPs excludes every address of the pool',
  ],
  [
    'the pool has another family',
    [ONE, service('web', { clusterIPs: ['fd00::1'] })],
    'the pool has no addresses of the IP family',
  ],
  [
    'the pool is for others',
    [pool('one', ofShop), service('web')],
    'the pool is for other namespaces',
  ],
  [
    'another Service has the address',
    [
      ONE,
      service('a', {}, annotated('loadBalancerIPs', '192.0.2.10')),
      service('web', {}, annotated('loadBalancerIPs', '192.0.2.10')),
    ],
    'the address is in use: 192.0.2.10 by default/a',
  ],
  [
    'naming a pool without autoAssign would not help',
    [pool('one', { ...ofShop, ...reserved }), service('web')],
    'the pool is for other namespaces',
  ],
  ['autoAssign is off', [pool('one', reserved), service('web')], 'autoAssign is off'],
  [
    'the pool is misspelt',
    [ONE, service('web', {}, annotated('address-pool', 'onee'))],
    'the pool that the annotation names does not exist: "onee"; did you mean "one"?',
  ],
]

for (const [title, given, reason] of CASES) {
  test(`explain, event, status page and check say that ${title}`, () => {
    const made = world([l2Ad('all'), ...given])
    const plan = planController(made)
    const explanation = explainService({
      world: { ...withAddressesGiven(made, plan), ...PLAN_FLAGS },
      decisions: plan.decisions,
      service: 'default/web',
      nodes: [],
      evidence: NO_EVIDENCE,
      verdicts: [],
    })
    const status = { controller: { kind: 'controller', isLeading: true, plan } } as const
    const report = reportOf(
      remember(startMemory(0), status, 0),
      { now: 0, revision: '' },
      parseReportQuery(new URLSearchParams()),
    )
    const [row] = report.controller!.services.rows
    const places = {
      explain: printExplanation(explanation, {
        problems: [],
        unread: [],
        frrRejections: [],
        isLive: true,
      }),
      event: serviceEvents(undefined, plan).find(({ type }) => type === 'Warning')?.message,
      row: [row?.sentence, ...(row?.considered ?? []).map(({ sentence }) => sentence)].join(' '),
      headline: report.headline.because,
      check: remarksOnServices(made, plan.decisions)[0]?.message,
    }
    for (const [place, text = ''] of Object.entries(places)) {
      assert.ok(text.replace(/\s+/g, ' ').includes(reason), `${place}: ${text}`)
    }
  })
}
