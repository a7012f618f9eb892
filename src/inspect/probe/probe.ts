// `ferrule explain --probe`: collects the facts about each path from this machine to one Service. `samples.ts` connects,
// `path-end.ts` concludes, and `printed-probe.ts` prints.
import { countReadyPods, isLocalOnly, type Service, somePodsIn } from '../../api/core.ts'
import { internalAddresses, nodesByAddress } from '../../config/world.ts'
import { decisionAt } from '../../ipam/decision.ts'
import { parseAddress } from '../../net/address.ts'
import { readMachine } from '../../net/interfaces.ts'
import { readKernelCounters } from '../../net/kernel-counters.ts'
import { interfacesWith } from '../../net/machine.ts'
import { contains, parseCidr } from '../../net/prefix.ts'
import { readyNodes } from '../../reconciler/speaker/announce.ts'
import { concernsAddress } from '../../report/delivery-faults.ts'
import { type ReportedState, readStates } from '../../report/reported-states.ts'
import type { AddressVerdict } from '../../report/verdict/findings.ts'
import type { WorldRead } from '../asked-world.ts'
import { failingOf, type NodePortSamples, type PathFacts, type SampleAnswer } from './facts.ts'
import { decidePathEnd } from './path-end.ts'
import { type ProbeResult, printTarget, probedPath } from './printed-probe.ts'
import { askHttp, readNeighbors, sourceTowards, takeSamples } from './samples.ts'

export interface ProbeQuestion {
  /** `namespace/name` */
  readonly service: string
  readonly verdicts: readonly AddressVerdict[]
  readonly read: WorldRead
  /** Empty: send no data. */
  readonly httpPath: string
  readonly signal: AbortSignal
}

type ServicePort = Service['spec']['ports'][number]

const PORTS_MAX = 4
const NODES_MAX = 8
const PROXY_PORT = 10256
const REQUESTS_MAX = 8

/** Finds one broken way of two or three in 999 of 1,000 probes. Not more: MySQL and sshd block a source of empty connections. */
const samplesFor = (ways: number): number => Math.min(4 + 7 * Math.max(0, ways - 1), 20)

export async function probeService(question: ProbeQuestion): Promise<ProbeResult> {
  const { service, verdicts, read, signal } = question
  const { spec } = read.world.services.get(service)!
  const tcp = spec.ports.filter(({ protocol }) => protocol === 'TCP')
  const paths = await Promise.all(
    verdicts.flatMap((verdict) =>
      tcp.slice(0, PORTS_MAX).map(async (port) => {
        const facts = await observePath(question, verdict, port)
        return probedPath(facts, decidePathEnd(facts))
      }),
    ),
  )
  signal.throwIfAborted()
  const machine = readMachine()
  const [, own] =
    [...nodesByAddress(read.world.nodes)].find(([text]) => interfacesWith(text, machine)[0]) ?? []
  const notes = [
    verdicts.length === 0 && 'The Service has no address to connect to.',
    paths.some(({ end, http }) => end === 'nowhere' && !http) && NO_DATA,
    tcp.length < spec.ports.length && ONLY_TCP,
    tcp.length > PORTS_MAX && `Only the first ${PORTS_MAX} TCP ports were probed.`,
    own && `This machine is the node ${own}. ${FROM_NODE}`,
  ]
  return { paths, notes: notes.flatMap((note) => note || []) }
}

const NO_DATA =
  'The probe has sent no data. If real requests hang or fail, suspect the MTU or the program: --probe-http /PATH tells which.'
const ONLY_TCP =
  'Cannot tell whether its UDP or SCTP ports work: only TCP ports can be probed. Try them with their real client.'
const FROM_NODE =
  'Its proxy takes the connection before it leaves, so this says nothing about the announcement.'

async function observePath(
  question: ProbeQuestion,
  verdict: AddressVerdict,
  { port, nodePort, targetPort }: ServicePort,
): Promise<PathFacts> {
  const { service, read, httpPath: path, signal } = question
  const { spec } = read.world.services.get(service)!
  const slices = read.world.slices.get(service) ?? []
  const { address: host, bgp, layer2 } = verdict
  const isLocal = isLocalOnly(spec)
  const onPath = [...new Set([...layer2, ...bgp])]
  const reached = isLocal ? onPath : [...readyNodes(slices)]
  const pods = reached.reduce((sum, node) => sum + countReadyPods(slices, node), 0)
  const count = samplesFor(Math.max(pods || 2, bgp.length))
  const icmpBefore = countIcmpErrors()
  const samples = await takeSamples({ host, port, signal }, count)
  const mayBeIcmp = icmpBefore === '' || countIcmpErrors() !== icmpBefore
  const entry = (await readNeighbors()).get(host)
  const hasFailed = failingOf(samples) > 0
  // A router may send all connections of this machine to one node.
  const nodes = hasFailed ? nodesToCompare(question, onPath) : bgp.length > 1 ? bgp : []
  const asked = { nodes, onPath, nodePort, host, count: hasFailed ? samplesFor(pods || 2) : 1 }
  const [nodePorts, again, source, http] = await Promise.all([
    sampleNodePorts(question, asked),
    hasFailed && takeSamples({ host, port, signal }, count),
    sourceTowards(host),
    path && !hasFailed
      ? askHttp({ host, port, signal }, { path, count: Math.min(count, REQUESTS_MAX) })
      : undefined,
  ])
  const isOfFamily = (text: string) => text.includes(':') === host.includes(':')
  const pod = slices.flatMap(somePodsIn).find(({ address }) => isOfFamily(address))
  // kube-proxy filters an IP family only if it has a range.
  const ranges = (spec.loadBalancerSourceRanges ?? []).filter(isOfFamily)
  const states = readStates(read.states ?? [])
  const own = states.filter(({ node = '' }) => onPath.includes(node))
  const { pool } = decisionAt(read.allocation.decisions, service) ?? {}
  return {
    ...samples,
    verdict,
    port,
    nodePorts,
    isOver: again && failingOf(again) === 0,
    isLocal,
    pods,
    pod: {
      address: pod?.address ?? 'POD',
      port: typeof targetPort === 'number' ? targetPort : 'PORT',
    },
    source,
    excludedBy: ranges.length > 0 && !isIn(source, ranges) ? ranges : undefined,
    isBesideNodes: own.some(({ subnets }) => isIn(source, subnets)),
    neighbor: entry && { ...entry, ...(await ownerOf(entry.mac, { states, read, layer2 })) },
    mayBeIcmp,
    faults: own.flatMap((state) =>
      faultsFor(state, { source, isInLan: entry !== undefined }).filter((fault) =>
        concernsAddress(fault, { address: host, pool }),
      ),
    ),
    http,
  }
}

const countIcmpErrors = (): string =>
  [...readKernelCounters(['IcmpInDestUnreachs', 'Icmp6InDestUnreachs']).values()].join()

function isIn(text: string | undefined, subnets: readonly string[] = []): boolean {
  const address = parseAddress(text ?? '')
  const prefixes = subnets.flatMap((subnet) => parseCidr(subnet.trim()) ?? [])
  return address !== undefined && prefixes.some((prefix) => contains(prefix, address))
}

/** Two other nodes show whether the Pod answers at all. With the policy Local, only a node with a Pod would. */
function nodesToCompare({ service, read: { world } }: ProbeQuestion, onPath: readonly string[]) {
  const withPod = readyNodes(world.slices.get(service) ?? [])
  const isLocal = isLocalOnly(world.services.get(service)!.spec)
  const others = new Set([...withPod, ...(isLocal ? [] : world.nodes.keys())])
  return [...[...others.difference(new Set(onPath))].slice(0, 2), ...onPath]
}

interface NodePortQuestion {
  readonly nodes: readonly string[]
  readonly onPath: readonly string[]
  readonly nodePort: number | undefined
  /** The Service's address, for its IP family. */
  readonly host: string
  readonly count: number
}

function sampleNodePorts(
  { read: { world }, signal }: ProbeQuestion,
  { nodes, onPath, nodePort: port, host: address, count }: NodePortQuestion,
): Promise<NodePortSamples[]> {
  const hosts = (port ? nodes : []).slice(0, NODES_MAX).flatMap((node) => {
    const own = world.nodes.has(node) ? internalAddresses(world.nodes.get(node)!) : []
    const host = own.find(({ family }) => family === parseAddress(address)?.family)?.text
    return host ? { node, host } : []
  })
  return Promise.all(
    hosts.map(async ({ node, host }) => {
      const [samples, health] = await Promise.all([
        takeSamples({ host, port: port!, signal }, count),
        takeSamples({ host, port: PROXY_PORT, signal }, 1),
      ])
      return {
        ...samples,
        node,
        target: printTarget(host, port!),
        isOnPath: onPath.includes(node),
        health: Object.keys(health.answers)[0] as SampleAnswer,
      }
    }),
  )
}

/** A router with proxy ARP, or a Wi-Fi bridge, puts its MAC address in place of a node's. So this machine's entries count, too. */
async function ownerOf(
  mac: string | undefined,
  known: { states: readonly ReportedState[]; read: WorldRead; layer2: readonly string[] },
): Promise<{ node?: string | undefined; isForeign: boolean }> {
  const { states, read, layer2 } = known
  if (mac === undefined) return { isForeign: false }
  const node = states.find(({ macs }) => macs?.includes(mac))?.node
  const isReported = states.some(({ node = '', macs }) => macs && layer2.includes(node))
  if (node || !isReported) return { node, isForeign: false }
  const nodes = [...nodesByAddress(read.world.nodes).keys()]
  const neighbors = await readNeighbors()
  const innocent = [...nodes, ...states.flatMap(({ gateways = [] }) => gateways)]
  return { isForeign: !innocent.some((address) => neighbors.get(address)?.mac === mac) }
}

function faultsFor(
  { node = '', delivery = [], subnets }: ReportedState,
  { source, isInLan }: { readonly source: string | undefined; readonly isInLan: boolean },
): PathFacts['faults'] {
  const hits = ({ reason, subnet }: (typeof delivery)[number]): boolean => {
    if (subnet) return isIn(source, [subnet])
    if (reason === 'NoWayBack') return !isIn(source, subnets)
    return !isInLan || (reason !== 'ReversePathFilter' && reason !== 'OtherWayBack')
  }
  return delivery.filter(hits).map((fault) => ({ ...fault, node }))
}
