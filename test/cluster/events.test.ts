// Drill: reports. The history at a real API server, with a controller that has only the permissions of its manifests. The
// test writes the reports of a speaker itself; history.test.ts has real ones.

import assert from 'node:assert/strict'
import { createInterface } from 'node:readline'
import { after, before, suite, test } from 'node:test'
import { execa } from 'execa'
import type { HistoryEntry } from '../../src/api/history.ts'
import type { StatusReport } from '../../src/status/status-report.ts'
import { get } from '../kube/support/access.ts'
import { eventually } from '../support/harness/eventually.ts'
import { story } from '../support/harness/story.ts'
import { nodeText } from '../support/objects/many-services.ts'
import { MAIN } from '../support/repository/program.ts'
import { openSite } from '../support/site/site.ts'
import {
  accountOf,
  addControlPlane,
  ControlPlane,
  skipWithoutCluster,
} from './support/control-plane.ts'
import { podText } from './support/layer2-objects.ts'
import {
  addressOfNode,
  advertisementText,
  endpointsText,
  NAMESPACE,
  NODE_ASN,
  peerText,
  poolText,
  ROUTER,
  SHOP,
  webText,
} from './support/objects.ts'
import { requestCounts } from './support/request-counts.ts'

const NODE = nodeText({
  node: 'n1',
  nodeAddress: addressOfNode('n1'),
  nodeAsn: NODE_ASN,
  ...ROUTER,
})
const REPORTS = `---
apiVersion: frrk8s.metallb.io/v1beta1
kind: BGPSessionState
metadata: { name: n1-router, namespace: ${NAMESPACE} }
status: { node: n1, peer: ${ROUTER.address}, bgpStatus: Established }
---
apiVersion: metallb.io/v1beta1
kind: ConfigurationState
metadata: { name: speaker-n1, namespace: ${NAMESPACE} }
status: { result: Valid, omitsServiceBGPStatuses: true }
`
const CONFIG_MAP = ['configmap', 'ferrule-history', '-n', NAMESPACE]
const NOT_READY = 'not announced: none of its endpoints is ready'

interface PrintedEvents {
  readonly endsBecause?: string
  readonly events: readonly (HistoryEntry & { readonly type: string })[]
}

suite('the history', { skip: await skipWithoutCluster() }, () => {
  const stack = new AsyncDisposableStack()
  let cluster: ControlPlane
  let role: { rules: { resourceNames?: string[] }[] }
  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  const kubectl = (...args: string[]) => cluster.server.kubectl(...args)
  const ferrule = (...args: string[]) =>
    execa(
      process.execPath,
      [MAIN, args[0]!, '--kubeconfig', cluster.server.kubeconfig, ...args.slice(1)],
      { reject: false },
    )
  const record = async (...args: string[]): Promise<PrintedEvents> =>
    JSON.parse((await ferrule('events', '-o', 'json', ...args)).stdout)
  const reasons = async (...args: string[]) =>
    (await record(...args)).events.map(({ reason }) => reason)
  const setRules = (rules: object) =>
    kubectl(
      'patch',
      'role/controller',
      '-n',
      NAMESPACE,
      '--type=merge',
      '-p',
      JSON.stringify({ rules }),
    )

  async function restart(...flags: string[]): Promise<void> {
    await cluster.controller.kill('SIGTERM')
    cluster.controller.setFlags(...flags)
    await cluster.controller.start()
  }

  async function fails(args: string[], message: RegExp): Promise<void> {
    const { exitCode, stderr } = await ferrule('events', ...args)
    assert.match(stderr, message)
    assert.notEqual(exitCode, 0)
  }

  /** Only the history watches this kind. */
  async function watchesOfSessions(): Promise<number> {
    const { body } = await get(await cluster.server.access(), '/metrics')
    const series = /^apiserver_longrunning_requests\{.*resource="bgpsessionstates".*\} (\d+)/m
    return Number(series.exec(body)?.[1] ?? 0)
  }

  const hasEvents = (...expected: RegExp[]) =>
    eventually(async () => {
      const path = `/api/v1/namespaces/${SHOP}/events`
      const { items } = await cluster.client.request<{ items: Record<string, string>[] }>({ path })
      const lines = items
        .filter(({ reason }) => reason!.endsWith('Announced'))
        .map(({ type, reason, message }) => `${type} ${reason} ${message}`)
      assert.equal(lines.length, expected.length, lines.join('\n'))
      for (const [at, line] of lines.entries()) assert.match(line, expected[at]!)
    })

  /** Runs a command until the test ends, and collects its lines. */
  function linesOf(...args: string[]): string[] {
    const [child, lines] = [ferrule(...args), [] as string[]]
    createInterface(child.stdout).on('line', (line) => lines.push(line))
    stack.defer(async () => {
      child.kill()
      await child
    })
    return lines
  }

  before(async () => {
    cluster = new ControlPlane(await addControlPlane(stack.use(await openSite())))
    await cluster.install()
    await cluster.applyWithStatus(NODE + podText('n1') + REPORTS)
    await cluster.apply(poolText() + advertisementText() + peerText() + webText('web', 'n1'))
    role = JSON.parse(await kubectl('get', 'role/controller', '-n', NAMESPACE, '-o', 'json'))
  })
  after(() => stack.disposeAsync())

  step(
    'with an older Role, the controller gives addresses, starts no watch, and logs once',
    async () => {
      await setRules(
        role.rules.filter(({ resourceNames }) => !resourceNames?.includes(CONFIG_MAP[1]!)),
      )
      await cluster.controller.start()
      await cluster.addressOf('web')
      await fails([], /ferrule-history does not exist. The controller writes it/)
      const logged = async () => (await cluster.controller.log()).match(/.*"op":"history".*/g)
      assert.match(
        (await eventually(async () => (await logged())![0]))!,
        /"info".*keeps no history/,
      )
      assert.equal(await watchesOfSessions(), 0)
      assert.equal((await logged())!.length, 1)
    },
  )

  step('a damaged record is named, and the controller begins a new one', async () => {
    await kubectl('create', ...CONFIG_MAP, '--from-literal=other=text')
    await fails([], /ferrule-history is damaged/)
    await setRules(role.rules)
    await restart()
    await eventually(async () => assert.equal(await watchesOfSessions(), 1))
    assert.deepEqual(await eventually(() => reasons()), [])
    assert.match(await cluster.controller.log(), /the history is damaged/)
  })

  const WARNING = new RegExp(`^Warning NotAnnounced the Service is ${NOT_READY}$`)
  let watched: string[]

  step(
    'a Service that loses its last route gets a Warning, and a new Service gets none',
    async () => {
      watched = linesOf('events', 'svc/web', '-n', SHOP, '--watch', '-o', 'json')
      await cluster.apply(webText('old', 'n1').replace('ready: true', 'ready: false'))
      await eventually(async () => assert.ok((await reasons()).includes('AddressAssigned')))
      await cluster.apply(endpointsText('web', 'n1').replace('ready: true', 'ready: false'))
      await hasEvents(WARNING)
    },
  )

  step(
    'a restart keeps the record and declares a gap; the next controller ends the Warning',
    async () => {
      const stoppedAt = Date.now()
      await restart()
      const gap = await eventually(async () => {
        const { events, endsBecause } = await record()
        assert.equal(endsBecause, undefined)
        assert.ok(
          events.some(
            ({ reason, services }) => reason === 'NotAnnounced' && services!.includes('shop/web'),
          ),
        )
        assert.equal(events.at(-1)!.reason, 'Gap')
        return events.at(-1)!
      })
      assert.ok(gap.at >= stoppedAt, 'a controller that ends in order records until then')
      assert.match(gap.cause!, /the controller changed/)
      await cluster.apply(endpointsText('web', 'n1'))
      await cluster.remove('Service', 'old')
      await hasEvents(WARNING, /^Normal Announced the Service is announced after \w+$/)
    },
  )

  step('--watch prints each change once', async () => {
    const seen = () => watched.map((line) => JSON.parse(line).reason)
    await eventually(() => assert.deepEqual(seen(), ['NotAnnounced', 'Gap', 'Announced']))
    await eventually(async () => assert.ok((await reasons()).includes('Removed')))
  })

  const writes = async () =>
    [...(await requestCounts(await cluster.server.access())).writes].filter(([what]) =>
      what.endsWith(' configmaps'),
    )
  let idle: { since: number; writes: unknown }

  step('the command selects by Service, address, namespace and time', async () => {
    idle = { since: Date.now(), writes: await writes() }
    await kubectl('label', 'service/web', '-n', SHOP, 'team=a')
    const [ofWeb, ofOld] = [
      ['NotAnnounced', 'Gap', 'Announced'],
      ['AddressAssigned', 'NotAnnounced', 'Gap', 'AddressLost', 'Removed'],
    ]
    const { events } = await record('-n', SHOP)
    assert.deepEqual([...new Set(events.flatMap(({ services = [] }) => services))].sort(), [
      'shop/old',
      'shop/web',
    ])
    assert.deepEqual(await reasons('shop/old'), ofOld)
    assert.deepEqual(await reasons('old', '--namespace', SHOP), ofOld)
    assert.deepEqual(await reasons(events.find(({ to }) => to)!.to![0]!), ofOld)
    // This Service got its address before the record began.
    assert.deepEqual(await reasons(await cluster.addressOf('web')), ofWeb)
    assert.deepEqual(await reasons('--since', '1ms'), [])
    assert.match((await ferrule('events', '-n', 'other')).stderr, /no change for this question/)
    const { stdout, stderr } = await ferrule('events', 'shop/web')
    assert.match(
      stdout,
      new RegExp(`^TIME \\(UTC\\) .*\n[-\\d]+ [:\\d]+ +Warning +shop/web +${NOT_READY}\n`),
    )
    assert.match(stderr, /^The record begins at .* UTC.$/m)
  })

  step('explain and ui show the changes from before their start', async () => {
    const page = linesOf('ui', '--browser=none')
    const { stdout } = await ferrule('explain', 'shop/web')
    assert.match(
      stdout,
      new RegExp(`Announced since .* UTC. Last changes.*${NOT_READY}.*announced after`, 's'),
    )
    const answer = await eventually(() => fetch(`${page[0]}status.json`))
    const { changes } = (await answer.json()) as StatusReport
    assert.ok(
      changes.some(
        ({ subject, text, tone }) =>
          subject.includes('shop/web') && text === NOT_READY && tone === 'bad',
      ),
    )
  })

  step('the command says what is wrong with a question', async () => {
    const stranger = await cluster.server.access(accountOf('speaker'))
    await fails(['--kubeconfig', stranger.kubeconfig], /you need the permission to get it/)
    await fails(['web', 'old'], /say what to show/)
    await fails(['--since', 'yesterday'], /--since/)
  })

  step('the controller writes nothing while nothing changes', async () => {
    // Its Lease shows that it has run for longer than the pause between two writes.
    const renewal = ['get', 'lease/controller', '-n', NAMESPACE, '-o', 'jsonpath={.spec.renewTime}']
    await eventually(async () =>
      assert.ok(Date.parse(await kubectl(...renewal)) > idle.since + 6_000),
    )
    assert.deepEqual(await writes(), idle.writes)
  })

  step('with --history=false the record ends, and the command says so', async () => {
    await restart('--history=false')
    await cluster.apply(webText('late', 'n1'))
    await cluster.addressOf('late')
    const { stderr } = await ferrule('events')
    assert.match(
      stderr,
      /The record lacks the time after .*: the leading controller has not recorded since/,
    )
    assert.equal(await watchesOfSessions(), 0)
    assert.deepEqual(await writes(), idle.writes)
  })
})
