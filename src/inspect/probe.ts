// `ferrule explain --probe`: opens empty TCP connections from this machine to the addresses and node ports of one Service, and
// prints where each path ends. `path-end.ts` draws the conclusion.
import { isLocalOnly, type Service } from '../api/core.ts'
import { internalAddresses, nodesByAddress, type World } from '../config/world.ts'
import { parseAddress } from '../net/address.ts'
import { readMachine } from '../net/interfaces.ts'
import { type KnockAnswer, knock } from '../net/knock.ts'
import { interfacesWith } from '../net/machine.ts'
import { printCause } from '../program/words.ts'
import { readyNodes } from '../reconciler/speaker/announce.ts'
import type { AddressVerdict } from '../report/verdict/findings.ts'
import { hanging } from './explanation.ts'
import { decidePathEnd, hasConnected, type PathEnd, type PortAnswers } from './path-end.ts'

export interface ProbedPath extends PortAnswers, PathEnd {}

export interface ProbeResult {
  readonly paths: readonly ProbedPath[]
  /** Everything that limits the result. */
  readonly notes: readonly string[]
}

/** Each address then costs at most 40 connections. */
const PORTS_MAX = 4
const NODES_MAX = 8

export async function probeService(
  key: string,
  verdicts: readonly AddressVerdict[],
  { services, slices, nodes }: Pick<World, 'services' | 'slices' | 'nodes'>,
  signal: AbortSignal,
): Promise<ProbeResult> {
  const { spec } = services.get(key)!
  const tcp = spec.ports.filter(({ protocol }) => protocol === 'TCP')
  const withPod = [...readyNodes(slices.get(key) ?? [])].sort()
  // The addresses of a Service share their node ports.
  const answers = new Map<string, Promise<KnockAnswer>>()
  const ask = async (host: string, port: number) => {
    const target = host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`
    if (!answers.has(target)) answers.set(target, knock({ host, port, signal }))
    return { target, answer: await answers.get(target)! }
  }
  async function probePort(verdict: AddressVerdict, { port, nodePort }: ServicePort) {
    const { address, state, bgp, layer2 } = verdict
    const onPath = [...new Set([...layer2, ...bgp])]
    // One node with a Pod shows whether the Pod answers at all. With the policy Local, no other node would.
    const others = withPod.filter((node) => !onPath.includes(node)).slice(0, 1)
    const hosts = [...others, ...onPath].slice(0, NODES_MAX).flatMap((node) => {
      const own = nodes.has(node) ? internalAddresses(nodes.get(node)!) : []
      const host = own.find(({ family }) => family === parseAddress(address)?.family)?.text
      return host ? { node, host, isOnPath: onPath.includes(node) || onPath.length === 0 } : []
    })
    const health = isLocalOnly(spec) && hosts.find(({ isOnPath }) => isOnPath)
    const [direct, nodePorts, proxy] = await Promise.all([
      ask(address, port),
      Promise.all(
        (nodePort ? hosts : []).map(async ({ host, ...node }) => ({
          ...node,
          ...(await ask(host, nodePort!)),
        })),
      ),
      health && spec.healthCheckNodePort ? ask(health.host, spec.healthCheckNodePort) : undefined,
    ])
    const found = {
      ...direct,
      mayBeAnnounced: state !== 'notAnnounced',
      nodePorts,
      ...(proxy && { isProxyAlive: hasConnected(proxy.answer) }),
    }
    return { ...found, ...decidePathEnd(found) }
  }
  const paths = await Promise.all(
    verdicts.flatMap((verdict) => tcp.slice(0, PORTS_MAX).map((port) => probePort(verdict, port))),
  )
  signal.throwIfAborted()
  const machine = readMachine()
  const own = [...nodesByAddress(nodes)].find(([text]) => interfacesWith(text, machine).length > 0)
  const notes = [
    ...(verdicts.length === 0 ? ['The Service has no address to connect to.'] : []),
    ...(tcp.length < spec.ports.length ? ['Only TCP ports can be probed.'] : []),
    ...(tcp.length > PORTS_MAX ? [`Only the first ${PORTS_MAX} TCP ports were probed.`] : []),
    ...(own ? [`This machine is the node ${own[1]}. ${FROM_NODE}`] : []),
  ]
  return { paths, notes }
}

type ServicePort = Service['spec']['ports'][number]

const FROM_NODE =
  'Its proxy takes the connection before it leaves, so this says nothing about the announcement.'

const TITLES: Readonly<Record<PathEnd['end'], string>> = {
  nowhere: 'works',
  beforeNode: 'ends before the node',
  inProxy: 'ends in the proxy of the node',
  atPod: 'ends at the Pod',
  unknown: 'ends at an unknown place',
}

const ANSWERS: Readonly<Record<KnockAnswer, string>> = {
  open: 'accepted',
  closed: 'accepted',
  refused: 'refused',
  rejected: 'rejected by a firewall',
  noRoute: 'no route',
  noMachine: 'no machine',
  silent: 'no answer',
  failed: 'could not connect',
}

export const printProbe = ({ paths, notes }: ProbeResult): string =>
  [
    'Probe from this machine:',
    ...paths.flatMap(({ target, answer, nodePorts, end, text, remedy }) => [
      ...hanging(`${target} ${TITLES[end]}: ${remedy ? printCause({ text, remedy }) : text}`, 2),
      `    ${target}: ${ANSWERS[answer]}`,
      ...nodePorts.map((port) => `    ${port.target} (node ${port.node}): ${ANSWERS[port.answer]}`),
    ]),
    ...notes.flatMap((note) => hanging(note, 2)),
  ].join('\n')
