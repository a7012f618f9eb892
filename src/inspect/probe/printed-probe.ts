// Pure. The result of the probe, as JSON and as text. The text has the conclusion first, and the observations below it.
import type { KnockAnswer } from '../../net/knock.ts'
import { hanging } from '../../program/paragraphs.ts'
import type { AddressVerdict } from '../../report/verdict/findings.ts'
import {
  type NodePortSamples,
  type PathFacts,
  type SampleAnswer,
  type Samples,
  totalOf,
} from './facts.ts'
import type { PathEnd } from './path-end.ts'

/** Programs of users read it, so fields keep their names. */
export interface ProbedPath
  extends Samples,
    PathEnd,
    Pick<PathFacts, 'source' | 'neighbor' | 'http'> {
  /** `ADDRESS:PORT` */
  readonly target: string
  /** The most frequent one. */
  readonly answer: KnockAnswer
  /** False if the verdict is that no node announces the address. */
  readonly mayBeAnnounced: boolean
  readonly nodePorts: readonly (NodePortSamples & { readonly answer: KnockAnswer })[]
  /** With the policy Local: the proxy of a node on the path answers on its health port. */
  readonly isProxyAlive?: boolean
}

export interface ProbeResult {
  readonly paths: readonly ProbedPath[]
  /** Everything that limits the result. */
  readonly notes: readonly string[]
}

export const printTarget = (host: string, port: number): string =>
  host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`

export function probedPath(facts: PathFacts, end: PathEnd): ProbedPath {
  const { verdict, port, answers, late, source, neighbor, http, nodePorts, isLocal } = facts
  const health = nodePorts.find(({ isOnPath }) => isOnPath && isLocal)?.health
  return {
    target: printTarget(verdict.address, port),
    answer: usualAnswer(facts),
    answers,
    late,
    mayBeAnnounced: verdict.state !== 'notAnnounced',
    nodePorts: nodePorts.map((some) => ({ ...some, answer: usualAnswer(some) })),
    ...(health && { isProxyAlive: health === 'open' || health === 'closed' }),
    source,
    neighbor,
    http,
    ...end,
  }
}

const byCount = ({ answers }: Samples) =>
  (Object.entries(answers) as [SampleAnswer, number][]).sort(
    ([a, ofA], [b, ofB]) => ofB - ofA || (a < b ? -1 : 1),
  )

function usualAnswer(samples: Samples): KnockAnswer {
  const [answer] = byCount(samples)[0]!
  if (answer === 'reset') return 'closed'
  return answer === 'idle' || answer === 'stalled' ? 'open' : answer
}

/** A Service without a TCP port fails only if its verdict says so. Another program may announce a pool without an advertisement. */
export const hasFailed = ({ paths }: ProbeResult, verdicts: readonly AddressVerdict[]): boolean =>
  paths.length > 0
    ? paths.some(({ end }) => end !== 'nowhere' && end !== 'untested')
    : verdicts.length === 0 ||
      verdicts.some(
        ({ state, cause }) => state === 'notAnnounced' && cause?.reason !== 'NoAdvertisement',
      )

const TITLES: Readonly<Record<PathEnd['end'], string>> = {
  nowhere: 'accepts connections',
  untested: 'may work',
  beforeNode: "ends before the node's proxy",
  onNode: 'ends on the node',
  inProxy: 'probably ends in the proxy of the node',
  behindNode: 'ends on the node or behind it',
  atPod: 'ends at the Pod',
  unknown: 'fails',
}

const ANSWERS: Readonly<Record<SampleAnswer, string>> = {
  open: 'answered',
  closed: 'accepted',
  idle: 'accepted, then silent',
  reset: 'accepted, then reset',
  stalled: 'accepted, then lost',
  refused: 'refused',
  rejected: 'rejected by a firewall',
  noRoute: 'no route',
  noMachine: 'unreachable or prohibited',
  silent: 'no answer',
  failed: 'could not connect',
}

const printSamples = (samples: Samples): string =>
  byCount(samples)
    .map(([answer, count]) => `${count} of ${totalOf(samples)} ${ANSWERS[answer]}`)
    .join('; ')

export const printProbe = ({ paths, notes }: ProbeResult): string =>
  [
    'Probe from this machine:',
    ...paths.flatMap((path) => [
      ...hanging(`${path.target} ${TITLES[path.end]}: ${path.text}.`, 2),
      ...(path.remedy ? hanging(`Next: ${path.remedy}`, 4) : []),
      `    ${path.target}: ${printSamples(path)}`,
      ...path.nodePorts.map(
        (port) => `    ${port.target} (node ${port.node}): ${printSamples(port)}`,
      ),
    ]),
    ...notes.flatMap((note) => hanging(note, 2)),
  ].join('\n')
