// The faults of the drill `layer2` in which a machine outside the cluster wants an address: its kernel, or a second
// cluster on it. The side that had the address first keeps it, and each side reports the other as what it is.
import assert from 'node:assert/strict'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { ConfigurationStateStatus, ConflictCause } from '../../../../src/api/status-kinds.ts'
import { readReports } from '../../../../src/folder/status-folder.ts'
import { eventually } from '../../../support/harness/eventually.ts'
import { temporaryFolder } from '../../../support/harness/folder.ts'
import { nodeText } from '../../../support/objects/many-services.ts'
import { Component } from '../../../support/site/component-process.ts'
import type { CapturedFrame } from '../frame-capture.ts'
import { layer2Text, POOL4, POOL6 } from '../layer2-objects.ts'
import { endpointsText, NAMES, NODE_ASN, poolText, ROUTER } from '../objects.ts'
import { LIMIT_MS, type Round, type RoundFault } from './round.ts'
import {
  type RoundService,
  type RoundSite,
  roundServiceText,
  STRANGER,
  STRANGER_IP,
  STRANGER_MAC,
} from './site.ts'

/** A speaker asks so often whether the other machine still has the address. */
const RECHECK_MS = 10_000
/** A new owner announces an address for 5 s, which would repair the client's entry by chance. */
const BURST_MS = 7_000

export const STRANGER_FAULTS: readonly RoundFault[] = [
  { name: 'a foreign machine was first', play: (round) => comeSecond(round, addToKernel) },
  { name: 'a foreign machine comes later', play: meetMachine },
  { name: 'a second cluster was first', play: (round) => comeSecond(round, startCluster) },
  { name: 'a second cluster comes later', play: meetCluster },
]

interface Reporter {
  states(): Promise<readonly ConfigurationStateStatus[]>
}

/** Makes the stranger want the addresses. Only a cluster has reports. */
type Occupy = (
  site: RoundSite,
  services: readonly RoundService[],
) => Promise<AsyncDisposable & { readonly reporter?: Reporter }>

const addressesOf = (services: readonly RoundService[]) =>
  services.flatMap(({ addresses }) => addresses)

const planServices = ({ site, random }: Round) =>
  [site.plan('Local', random.oneOf(NAMES)), site.plan('Cluster', random.oneOf(NAMES))] as const

async function comeSecond(round: Round, occupy: Occupy): Promise<void> {
  const { site } = round
  const services = planServices(round)
  const [local] = services
  const keepers = new Map(services.map((service) => [service, STRANGER]))
  const mark = site.capture.mark()
  {
    await using stranger = await occupy(site, services)
    await untilStrangerSends(site, services, { kind: 'claim', mark })
    await site.create(services, STRANGER_MAC)
    await round.expect('meanwhile', { keepers })
    await untilReported(site, services, stranger.reporter && 'otherCluster')
    if (stranger.reporter) await untilReported(stranger.reporter, services, 'waitingCluster')
    await round.movePod(local.pod, local)
    await round.expect('with another owner', { keepers })
    if (round.random.chance(0.5)) {
      const { speaker, name } = site.cluster.node(local.pod)
      round.notes.push(`${name} restarts`)
      await speaker.kill(round.random.oneOf(['SIGKILL', 'SIGTERM']))
      await speaker.start()
      await round.expectBack([name], { keepers, unnoticedMs: RECHECK_MS })
    }
    round.assertKept(keepers, mark)
  }
  await round.expect('when it is gone', { unnoticedMs: RECHECK_MS })
}

async function meetMachine(round: Round): Promise<void> {
  const { site } = round
  const services = planServices(round)
  await site.create(services)
  await round.expect('before', { watchMs: BURST_MS })
  const mark = site.capture.mark()
  {
    await using _ = await addToKernel(site, services)
    await untilStrangerSends(site, services, { kind: 'claim', mark })
    await round.expect('meanwhile', { intruder: STRANGER, watchMs: RECHECK_MS + 2_000 })
    await untilReported(site, services, undefined)
    // The stranger has the last word before it leaves.
    await announceFromKernel(site)
  }
  await round.expect('when it is gone', { unnoticedMs: RECHECK_MS })
}

async function meetCluster(round: Round): Promise<void> {
  const { site } = round
  const services = planServices(round)
  const [local] = services
  await site.create(services)
  await round.expect('before')
  const mark = site.capture.mark()
  {
    await using stranger = await startCluster(site, services)
    await untilStrangerSends(site, services, { kind: 'question', mark })
    await round.expect('meanwhile')
    await untilReported(stranger.reporter, services, 'otherCluster')
    await untilReported(site, services, 'waitingCluster')
    await round.movePod(local.pod, local)
    await round.expect('with another owner', { watchMs: RECHECK_MS })
  }
  const taken = site.capture
    .since(mark)
    .filter(({ from, kind }) => from === STRANGER_MAC && kind !== 'question')
    .find(({ address }) => addressesOf(services).includes(address))
  assert.ok(!taken, `${taken?.address}: the second cluster took it`)
  await round.expect('when it is gone')
}

async function untilStrangerSends(
  { capture }: RoundSite,
  services: readonly RoundService[],
  { kind, mark }: { kind: CapturedFrame['kind']; mark: number },
): Promise<void> {
  for (const address of addressesOf(services)) {
    const fits = (frame: CapturedFrame) =>
      frame.from === STRANGER_MAC && frame.kind === kind && frame.address === address
    await capture.waitFor(`the stranger's ${kind} about ${address}`, fits, { mark })
  }
}

/** Without a cause, the other machine must count as no speaker at all. */
async function untilReported(
  reporter: Reporter,
  services: readonly RoundService[],
  cause: ConflictCause | undefined,
): Promise<void> {
  await eventually(async () => {
    const states = await reporter.states()
    const fitting = states.flatMap(({ conflicts = [], waitingClusters = [] }) => {
      if (cause === 'waitingCluster') return waitingClusters
      return conflicts.filter((conflict) => conflict.cause === cause && !conflict.isSpeaker)
    })
    for (const address of addressesOf(services)) {
      assert.ok(
        fitting.some((report) => report.address === address),
        `${address}: no report of ${cause ?? 'a foreign machine'} in ${JSON.stringify(states)}`,
      )
    }
  }, LIMIT_MS)
}

async function addToKernel(
  site: RoundSite,
  services: readonly RoundService[],
): Promise<AsyncDisposable> {
  const prefixes = addressesOf(services).map(
    (address) => `${address}/${address.includes(':') ? 128 : 32}`,
  )
  await site.stranger.addAddresses('eth0', prefixes)
  await announceFromKernel(site)
  const removals = prefixes.map((prefix) => `address del ${prefix} dev eth0`)
  return { [Symbol.asyncDispose]: () => site.stranger.ip(...removals) }
}

/** With `arp_notify` and `ndisc_notify`, a kernel announces all its addresses when its MAC address is set. */
const announceFromKernel = ({ stranger }: RoundSite) =>
  stranger.ip(`link set eth0 address ${STRANGER_MAC}`)

/** Runs `ferrule standalone` with the same pool and copies of the Services. */
async function startCluster({ stranger }: RoundSite, services: readonly RoundService[]) {
  await using stack = new AsyncDisposableStack()
  const { dir } = stack.use(temporaryFolder())
  const objects = join(dir, 'objects')
  const node = 'n9'
  const texts = [
    nodeText({ node, nodeAddress: STRANGER_IP, nodeAsn: NODE_ASN, ...ROUTER }),
    poolText('all', `"${POOL4}", "${POOL6}"`),
    layer2Text(),
    ...services.map((service, at) =>
      roundServiceText(service, [`10.96.0.1${at}`, `fd00:96::1${at}`]),
    ),
    ...services.map(({ name }) => endpointsText(name, node)),
  ]
  await mkdir(objects)
  await writeFile(join(objects, 'all.yaml'), texts.join(''))
  const flags = ['--layer2-only', '--port=0', `--node-name=${node}`, `--state-dir=${dir}`]
  const args = ['standalone', '--objects', objects, ...flags]
  const standalone = new Component({ netns: stranger, dir, name: 'standalone', args })
  stack.defer(() => standalone.end())
  await standalone.start()
  const states = async () =>
    readReports<{ status: ConfigurationStateStatus }>(objects, 'ConfigurationState', 'status').map(
      ({ status }) => status,
    )
  return Object.assign(stack.move(), { reporter: { states } })
}
