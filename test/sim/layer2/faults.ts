// The faults that a seed can draw. Each returns the function that ends it, unless it ends by itself.
import { ForeignMachine } from './lan.ts'
import type { SimNode, SpeakerVersion } from './node.ts'
import type { Site } from './site.ts'

type Fault = (site: Site, node: SimNode) => (() => void) | undefined

/** Watches notice a reset at once, and lost packets late. */
function noticeApi(site: Site, node: SimNode): void {
  const ms = site.random.chance(0.7) ? 300 : site.random.between(0, 12_000)
  site.note(`${node.name} notices that in ${ms.toFixed()} ms`, ms)
  node.noticeApiAfter(ms)
}

function blockApi(site: Site, nodes: readonly SimNode[]): () => void {
  const set = (isBlocked: boolean) => {
    for (const node of nodes) {
      node.isApiBlocked = isBlocked
      noticeApi(site, node)
    }
  }
  set(true)
  return () => set(false)
}

const loseFrames =
  (...ways: ('deaf' | 'mute')[]): Fault =>
  (site, node) => {
    for (const way of ways) site.lan[way].add(node.mac)
    node.noticeApiAfter(site.random.between(15_000, 35_000))
    return () => {
      for (const way of ways) site.lan[way].delete(node.mac)
      noticeApi(site, node)
    }
  }

const pause =
  (...threads: ('main' | 'worker')[]): Fault =>
  (site, node) => {
    const ms = site.random.chance(0.8) ? site.random.between(300, 6_000) : 25_000
    for (const thread of threads)
      node[thread].resumesAt = Math.max(node[thread].resumesAt, site.lan.clock.now + ms)
    site.lan.clock.after(ms, () => site.note(`${node.name} runs again`))
    return undefined
  }

function splitGossip({ cluster }: Site, groupOf: (node: SimNode) => number): () => void {
  for (const node of cluster.nodes) node.gossipGroup = groupOf(node)
  return () => {
    for (const node of cluster.nodes) node.gossipGroup = 0
  }
}

function restart(node: SimNode): void {
  node.kill()
  node.start()
}

const drawService = ({ random, cluster }: Site) =>
  random.oneOf([...cluster.objects.services.values()])

function addMachine(site: Site, address: string, isFirst: boolean): () => void {
  const machine = new ForeignMachine(site.lan, 50 + site.machines.size, address)
  machine.reaction = site.random.oneOf(['none', 'none', 'answer', 'announcement'] as const)
  site.note(`a machine has ${address}, reaction: ${machine.reaction}`)
  site.machines.set(address, { machine, isFirst })
  return () => {
    machine.hasLeft = true
  }
}

export const FAULTS = {
  pause: pause('main', 'worker'),
  busyMainThread: pause('main'),
  crash(_, node) {
    node.kill()
    return () => restart(node)
  },
  restart(site, node) {
    const downMs = site.random.between(300, 4_000)
    node.leave()
    site.note(`${node.name} starts in ${downMs.toFixed()} ms`, downMs)
    site.lan.clock.after(200, () => node.kill())
    site.lan.clock.after(downMs, () => restart(node))
  },
  deafNode: loseFrames('deaf'),
  muteNode: loseFrames('mute'),
  cutCable: loseFrames('deaf', 'mute'),
  nodeWithoutGossip: (site, node) => splitGossip(site, (some) => Number(some === node)),
  allWithoutGossip: (site) => splitGossip(site, ({ mac }) => mac),
  twoKeys: (site) => splitGossip(site, ({ mac }) => mac % 2),
  nodeWithoutApi: (site, node) => blockApi(site, [node]),
  allWithoutApi: (site) => blockApi(site, site.cluster.nodes),
  movingPods(site, { name }) {
    for (const service of site.cluster.objects.services.values()) {
      if (site.random.chance(0.3)) continue
      const pods = site.random.chance(0.3) ? [name] : site.drawPods()
      site.note(`the Pods of ${service.address} are on ${pods}`)
      site.cluster.put({ ...service, pods })
    }
  },
  /** A Pod moves and returns before the watches of its node have said anything. */
  briefMove(site, { name }) {
    const service = drawService(site)
    const { clock } = site.lan
    const ms = site.random.between(20, 1_500)
    for (const node of site.cluster.nodes)
      if (service.pods.includes(node.name)) node.watchResumesAt = clock.now + ms + 100
    site.note(`the Pod of ${service.address} is on ${name} for ${ms.toFixed()} ms`, ms)
    site.cluster.put({ ...service, pods: [name] })
    clock.after(ms, () => site.cluster.put(service))
  },
  newService(site) {
    site.createService(site.freeAddress())
  },
  earlierMachine(site) {
    const address = site.freeAddress()
    const end = addMachine(site, address, true)
    site.createService(address)
    return end
  },
  laterMachine(site) {
    const { address } = site.random.oneOf([...site.cluster.objects.services.values()].slice(0, 4))
    return site.machines.has(address) ? undefined : addMachine(site, address, false)
  },
  secondCluster(site) {
    if (site.second) return undefined
    const versions = Array<SpeakerVersion>(site.random.whole(1, 2)).fill('today')
    const second = site.startCluster('t', versions)
    site.second = second
    for (const address of [...site.cluster.objects.services.keys()].slice(0, 4))
      second.put({ address, isLocal: false, pods: ['t1'] })
    return () => {
      for (const node of second.nodes) node.kill()
    }
  },
} satisfies Record<string, Fault>

export type FaultName = keyof typeof FAULTS
