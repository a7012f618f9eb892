// Plays cases of the drill `probes`: proves with real requests that each is as broken or as healthy as it claims, and
// collects what the commands say about it. `judge.ts` reads the answers.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { execa } from 'execa'
import type { ClusterStatusReport } from '../../../../src/report/cluster-status.ts'
import type { Netns } from '../../../../tools/lab/netns.ts'
import { until } from '../../../../tools/lab/until.ts'
import { letTimePass } from '../../../support/harness/duration.ts'
import { eventually } from '../../../support/harness/eventually.ts'
import { MAIN } from '../../../support/repository/program.ts'
import { alarmsOf, type CaseAnswers, type CommandOutput } from './judge.ts'
import type { Answered } from './requests.ts'
import { expectedStatusOf, isFault, type ProbeCase, Scene } from './scene.ts'
import { probedServiceText, targetsOf } from './services.ts'
import type { ProbeSite } from './site.ts'

const REQUESTS = join(import.meta.dirname, 'requests.ts')
const PROBES_AT_ONCE = 5
/** A speaker warns of its node's fault within 25 s. No event shows that it stays silent. */
const WARNS_WITHIN_MS = 30_000
const STATUS_EVERY_MS = 3_000

export interface PlayOptions {
  readonly probes: number
  /** Gives the speakers their whole time before the probes, whatever the case expects. */
  readonly isPatient: boolean
}

/** Contained faults run together, and so do contained healthy cases. These two batches take longest, and come first. */
export function batchesOf(cases: readonly ProbeCase[]): ProbeCase[][] {
  const contained = cases.filter(({ isContained }) => isContained)
  const alone = cases.filter(({ isContained }) => !isContained)
  return [...Map.groupBy(contained, isFault).values(), ...alone.map((probeCase) => [probeCase])]
}

export async function playBatch(
  site: ProbeSite,
  batch: readonly ProbeCase[],
  options: PlayOptions,
): Promise<CaseAnswers[]> {
  // A warning about the previous batch must not count for this one.
  await eventually(async () => assert.deepEqual(alarmsOf(await readStatus(site)), []))
  await using stack = new AsyncDisposableStack()
  for (const probeCase of batch)
    await probeCase.prepare?.(stack.use(new Scene(site, probeCase)), site)
  const services = batch.map(({ name, service }) => probedServiceText(name, service)).join('')
  await site.cluster.apply(services)
  stack.defer(async () => void (await site.cluster.server.delete(services)))
  const plays = batch.map((probeCase) => ({
    probeCase,
    fault: stack.use(new Scene(site, probeCase)),
  }))
  const proveAll = (when: string, truthOf: (probeCase: ProbeCase) => Answered) =>
    Promise.all(
      plays.map(({ probeCase, fault: { service } }) =>
        prove(site, { ...probeCase, service }, { when, truth: truthOf(probeCase) }),
      ),
    )
  const duringFault = (probeCase: ProbeCase) => (isFault(probeCase) ? probeCase.answered : 'all')

  await proveAll('at first', () => 'all')
  for (const { probeCase, fault } of plays)
    if (isFault(probeCase)) await probeCase.cause(fault, site)
  const deadline = performance.now() + WARNS_WITHIN_MS
  await proveAll('before the probes', duringFault)

  const listenToTheEnd = () => letTimePass('listening', Math.max(0, deadline - performance.now()))
  const isSilent = batch.every((probeCase) => expectedStatusOf(probeCase) === 'nothing wrong')
  // A probe repeats the warnings of the speakers, also false ones about a healthy set-up.
  if (options.isPatient || !batch.some(isFault)) await listenToTheEnd()
  else if (!isSilent) await awaitAlarm(site, deadline)
  const probed: Omit<CaseAnswers, 'status' | 'statusText'>[] = []
  for (const probeCase of batch)
    probed.push({ probeCase, ...(await probe(site, probeCase, options)) })
  if (isSilent) await listenToTheEnd()
  const status = await readStatus(site)
  const statusText = (await ferrule(site, site.near, ['status', '--cluster'])).stdout

  await proveAll('after the probes', duringFault)
  for (const { fault } of plays) await fault.disposeAsync()
  await proveAll('after the undo', () => 'all')
  return probed.map((answers) => ({ ...answers, status, statusText }))
}

async function prove(
  site: ProbeSite,
  { name, client, service }: ProbeCase,
  { when, truth }: { when: string; truth: Answered },
): Promise<void> {
  const argv = [process.execPath, REQUESTS, JSON.stringify(targetsOf(service))]
  await eventually(async () => {
    // An entry from before a change would hide it for half a minute.
    const flushes = service.addresses.map((address) => `neighbor flush to ${address}`)
    for (const netns of [site[client], site.router]) await netns.ip(...flushes)
    const answered = await site[client].exec(argv)
    assert.equal(answered, truth, `${name}, ${when}: ${answered} answered, instead of ${truth}`)
  })
}

async function ferrule(
  { kubeconfig }: ProbeSite,
  client: Netns,
  args: readonly string[],
): Promise<CommandOutput> {
  const argv = [process.execPath, MAIN, ...args, '--kubeconfig', kubeconfig]
  const [file = '', ...rest] = client.command(argv)
  const { exitCode, stdout, stderr } = await execa(file, rest, { reject: false, timeout: 120_000 })
  return { exitCode, stdout, stderr }
}

async function readStatus(site: ProbeSite): Promise<ClusterStatusReport> {
  const { stdout, stderr } = await ferrule(site, site.near, ['status', '--cluster', '-o', 'json'])
  assert.ok(stdout, stderr)
  return JSON.parse(stdout)
}

/** Returns at the deadline in any case, so that the judge names the missing alarm. */
async function awaitAlarm(site: ProbeSite, deadline: number): Promise<void> {
  const isOver = async () =>
    performance.now() >= deadline || alarmsOf(await readStatus(site)).length > 0
  await until('status has an alarm', isOver, { everyMs: STATUS_EVERY_MS })
}

async function probe(
  site: ProbeSite,
  { name, client, flags = [] }: ProbeCase,
  { probes }: PlayOptions,
): Promise<Pick<CaseAnswers, 'text' | 'probes'>> {
  const explain = (format: string) =>
    ferrule(site, site[client], ['explain', `default/${name}`, '--probe', '-o', format, ...flags])
  const outputs: CommandOutput[] = []
  let left = probes
  const repeat = async () => {
    while (left-- > 0) outputs.push(await explain('json'))
  }
  const [text] = await Promise.all([
    explain('text'),
    ...Array.from({ length: PROBES_AT_ONCE }, repeat),
  ])
  return { text, probes: outputs }
}
