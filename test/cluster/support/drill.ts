// A random drill: a cluster with Services, and steps that restart, break, replace, repair and move parts of it. After each
// step the cluster must reach the state that the objects ask for, and no route that stands may have been missing.
import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { holdMsOf } from '../../../src/process/held-deletions.ts'
import { sharedFlags } from '../../../src/program/component-flags.ts'
import { kill } from '../../../tools/lab/process.ts'
import { type Random, seededRandom } from '../../sim/random.ts'
import { eventually } from '../../support/harness/eventually.ts'
import type { Component } from '../../support/site/component-process.ts'
import { type BgpNode, type Cluster, openCluster } from './cluster.ts'
import { checkRoutes, checkStatuses } from './drill-checks.ts'
import { absencesOf, strangersOf } from './drill-judge.ts'
import {
  MARK,
  MARKED_ADVERTISEMENT,
  MISTAKES,
  type Mistake,
  originalsText,
} from './drill-objects.ts'
import { DrillUsers, PATIENCE_MS, prefixOf } from './drill-users.ts'
import { COMMUNITY, endpointsText, NAMES, type NodeName } from './objects.ts'
import { restoredAfter, whileUnreachable } from './outage.ts'

const GRACE_PERIOD_MS = sharedFlags.gracePeriodMs.fallback
const SERVICES = 8
const SERVICES_MAX = 12
/** A role asks once a second for a kind whose CRD was deleted, and a busy API server takes as long to answer. */
const NOTICE_MS = 2_000
const SIGNALS = ['SIGTERM', 'SIGKILL'] as const
type Signal = (typeof SIGNALS)[number]
const STATUS_KINDS = ['ServiceBGPStatus', 'BGPSessionState', 'ConfigurationState'] as const
const UNREACHABLE = /what was known stays in force/

interface Step {
  readonly kind: string
  readonly detail?: string
  /** The step ends this node's session. Its routes may be missing until the session is back. */
  readonly cuts?: readonly NodeName[]
  /** These routes may change at every node. */
  readonly moves?: readonly string[]
  /** The step deletes objects of this kind and creates them again. After `holdMsOf` the deletion counts. */
  readonly replaces?: string
  readonly run: () => Promise<unknown>
}

export async function openDrill(seed: number): Promise<Drill> {
  const cluster = await openCluster({ configuration: originalsText() })
  const drill = new Drill(cluster, seededRandom(seed))
  try {
    await drill.prepare()
    return drill
  } catch (error) {
    await cluster[Symbol.asyncDispose]()
    throw error
  }
}

export class Drill implements AsyncDisposable {
  readonly #cluster: Cluster
  readonly #random: Random
  readonly #users: DrillUsers
  /** Addresses that nodes had before. The router must give up their sessions. */
  readonly #formerHearings = new Map<NodeName, BgpNode['hearing']>()

  constructor(cluster: Cluster, random: Random) {
    this.#cluster = cluster
    this.#random = random
    this.#users = new DrillUsers(cluster, random)
  }

  async prepare(): Promise<void> {
    for (let at = 0; at < SERVICES; at++) await this.#users.create()
    await this.#settles()
  }

  /** Throws when something is not as it should be. The error names the step. */
  async step(): Promise<void> {
    const step = this.#random.oneOf(this.#steps())
    const { kind, detail = '', cuts = [], moves = [], replaces, run } = step
    const mark = this.#cluster.nodes[0]!.hearing.mark()
    const before = this.#users.wanted()
    const { mistake } = this.#users
    try {
      const began = performance.now()
      await run()
      const ended = performance.now()
      const isLate =
        replaces !== undefined && ended - began >= holdMsOf(replaces, GRACE_PERIOD_MS) - NOTICE_MS
      if (isLate) await this.#outlastDeletion(mistake)
      await this.#settles()
      const after = this.#users.wanted()
      const absences = this.#cluster.nodes.flatMap(({ name: node, hearing }) => {
        const events = hearing.since(mark)
        const [old, now] = [before.get(node)!, after.get(node)!]
        const strangers = strangersOf(events, hearing.peer, old.union(now).union(new Set(moves)))
        assert.deepEqual(strangers, [], `${node} announced others`)
        const standing = old.intersection(now).difference(new Set(moves))
        return absencesOf(events, hearing.peer, standing).map((one) => ({ ...one, node }))
      })
      const wrong = absences.filter(({ node }) => !isLate && !cuts.includes(node))
      assert.deepEqual(wrong, [], 'routes that should stand were missing')
    } catch (cause) {
      const meanwhile = mistake ? `, while ${mistake.name}` : ''
      throw new Error(`${kind}: ${detail}${meanwhile}`, { cause })
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#cluster[Symbol.asyncDispose]()
  }

  /**
   * A speaker may learn of the new advertisement only after the deletion has counted, and so withdraw its routes in the next
   * step. An edit that reaches the router shows that this time is over. The deletion also ends the last good version of an
   * object with a mistake, so the roles get a good one. The mistake returns, because the later steps of a seed depend on it.
   */
  async #outlastDeletion(mistake: Mistake | undefined): Promise<void> {
    const users = this.#users
    await users.repair()
    await users.apply(MARKED_ADVERTISEMENT)
    await eventually(() => checkRoutes(this.#cluster, users, [COMMUNITY, MARK]), PATIENCE_MS)
    await users.repair()
    await this.#settles()
    if (mistake) await users.makeMistake(mistake)
  }

  #steps(): Step[] {
    return [
      ...this.#processSteps(),
      ...this.#nodeSteps(),
      ...this.#serverSteps(),
      ...this.#objectSteps(),
      ...this.#serviceSteps(),
    ]
  }

  #processSteps(): Step[] {
    const { controller, nodes } = this.#cluster
    const { name, speaker, frr } = this.#random.oneOf(nodes)
    const signal = this.#random.oneOf(SIGNALS)
    const components = [controller, ...nodes.map((node) => node.speaker)]
    return [
      {
        kind: 'a speaker restarts',
        detail: `${name}, ${signal}`,
        run: () => restart(signal, speaker),
      },
      { kind: 'the controller restarts', detail: signal, run: () => restart(signal, controller) },
      {
        kind: 'the controller and all speakers restart',
        detail: signal,
        run: () => restart(signal, ...components),
      },
      {
        kind: 'bgpd restarts',
        detail: `${name}, ${signal}`,
        cuts: [name],
        run: async () => {
          await frr.kill('bgpd', signal)
          await frr.start('bgpd')
        },
      },
      {
        kind: 'FRR restarts',
        detail: name,
        cuts: [name],
        run: async () => {
          await frr.stop()
          await frr.startAll()
        },
      },
    ]
  }

  #nodeSteps(): Step[] {
    const cluster = this.#cluster
    const node = this.#random.oneOf(cluster.nodes)
    const { name, hearing } = node
    const cuts = [name]
    const [service, other] = this.#anyMove()
    return [
      { kind: 'a node reboots', detail: name, cuts, run: () => reboot(node) },
      {
        kind: 'a node reboots while the API server is away',
        detail: name,
        cuts,
        run: async () => {
          await cluster.server.stop()
          const waits = await node.speaker.tells(UNREACHABLE)
          await reboot(node)
          await waits.line()
          await cluster.server.start()
        },
      },
      {
        kind: 'a node hangs until the router gives it up, and a Pod moves',
        detail: `${name}, ${service} to ${other}`,
        cuts,
        run: async () => {
          await signalAll(node, 'SIGSTOP')
          await hearing.closed()
          await this.#users.movePod(service, other)
          await signalAll(node, 'SIGCONT')
        },
      },
      {
        kind: 'a node gets another address',
        detail: name,
        cuts,
        run: async () => {
          this.#formerHearings.set(name, hearing)
          // 192.0.2.11 and 192.0.2.21 belong to n1.
          const digit = hearing.peer.at(-2) === '1' ? '2' : '1'
          await cluster.renumber(node, `192.0.2.${digit}${name.slice(1)}`)
        },
      },
      {
        kind: 'a Node is replaced',
        detail: name,
        replaces: 'Node',
        run: async () => {
          await cluster.server.kubectl('delete', 'node', name)
          await cluster.addNode(node)
        },
      },
    ]
  }

  #serverSteps(): Step[] {
    const cluster = this.#cluster
    const { server, controller } = cluster
    const signal = this.#random.oneOf(SIGNALS)
    const { name, speaker } = this.#random.oneOf(cluster.nodes)
    const [service, other] = this.#anyMove()
    const steps: Step[] = [
      {
        kind: 'the API server restarts',
        detail: signal,
        run: async () => {
          await server.stop(signal)
          await server.start()
        },
      },
      { kind: 'the API server forgets old versions', run: () => server.forget() },
      {
        kind: 'the controller and a speaker restart while the API server is away',
        detail: `${name}, ${signal}`,
        run: async () => {
          await server.stop()
          const waiting = [await controller.tells(UNREACHABLE), await speaker.tells(UNREACHABLE)]
          await restart(signal, controller, speaker)
          for (const one of waiting) await one.line()
          await server.start()
        },
      },
      {
        kind: 'a Pod moves while no role reaches the API server',
        detail: `${service} to ${other}`,
        run: () => whileUnreachable(cluster, () => this.#users.movePod(service, other)),
      },
    ]
    return this.#canGiveAddresses ? [...steps, this.#restoreStep()] : steps
  }

  /** After the backup, one Service is deleted, one is created, and the Pod of a third one moves. */
  #restoreStep(): Step {
    const users = this.#users
    const [deleted, site] = this.#random.oneOf([...users.sites])
    const [service, other] = this.#anyMove()
    const moves = [prefixOf(site), prefixOf(users.sites.get(service)!)]
    return {
      kind: 'etcd is restored from a backup',
      detail: `without ${deleted}, and ${service} at ${other}`,
      moves,
      run: async () => {
        const sites = [...users.sites]
        await restoredAfter(this.#cluster.server, async () => {
          await users.delete(deleted)
          const prefix = prefixOf({ address: await users.createNamed('lost', 'n1', 'Cluster') })
          moves.push(prefix)
          if (service !== deleted) await users.apply(endpointsText(service, other))
          await this.#cluster.announcedBy(prefix, NAMES)
        })
        for (const [name, one] of sites) users.sites.set(name, one)
        // The old routes and the restored statuses can look right before a speaker has read the Services again.
        const witness = prefixOf({ address: await users.createNamed('witness', 'n1', 'Cluster') })
        moves.push(witness)
        await this.#cluster.announcedBy(witness, NAMES)
        await users.delete('witness')
      },
    }
  }

  #objectSteps(): Step[] {
    const users = this.#users
    const object = this.#random.oneOf(users.configuration)
    const status = this.#random.oneOf(STATUS_KINDS)
    const signal = this.#random.oneOf(SIGNALS)
    const { controller, nodes } = this.#cluster
    const { mistake } = users
    const next = this.#random.oneOf(MISTAKES)
    const steps: Step[] = [
      {
        kind: 'an object is replaced',
        detail: object.kind,
        replaces: object.kind,
        run: () => users.replace(object),
      },
      {
        kind: 'a CRD is replaced, with its objects',
        detail: object.kind,
        replaces: object.kind,
        run: async () => {
          await this.#cluster.replaceCrd(object.kind)
          await users.apply(object.text)
        },
      },
      {
        kind: 'the CRD of a status is replaced',
        detail: status,
        run: () => this.#cluster.replaceCrd(status),
      },
    ]
    if (mistake) {
      const repair = { kind: 'a mistake is repaired', detail: mistake.name }
      return [...steps, ...Array(3).fill({ ...repair, run: () => users.repair() })]
    }
    const make = { kind: 'a mistake', detail: next.name, run: () => users.makeMistake(next) }
    return [
      ...steps,
      make,
      make,
      {
        kind: 'a mistake, and all roles restart at once',
        detail: `${next.name}, ${signal}`,
        run: async () => {
          await users.makeMistake(next)
          await restart(signal, controller, ...nodes.map(({ speaker }) => speaker))
        },
      },
    ]
  }

  #serviceSteps(): Step[] {
    const users = this.#users
    const { size } = users.sites
    const [deleted] = this.#random.oneOf([...users.sites])
    const [service, node] = this.#anyMove()
    const steps: Step[] = [
      {
        kind: 'a Pod moves',
        detail: `${service} to ${node}`,
        run: () => users.movePod(service, node),
      },
    ]
    if (size < SERVICES_MAX && this.#canGiveAddresses) {
      steps.push({ kind: 'a Service is created', run: () => users.create() })
    }
    if (size > SERVICES) {
      const run = () => users.delete(deleted)
      steps.push({ kind: 'a Service is deleted', detail: deleted, run })
    }
    return steps
  }

  /** A controller that starts with a wrong pool gives no new address from it. */
  get #canGiveAddresses(): boolean {
    return this.#users.mistake?.kind !== 'IPAddressPool'
  }

  /** A Service, and a node that does not have its Pod. */
  #anyMove(): [string, NodeName] {
    const [service, { node }] = this.#random.oneOf([...this.#users.sites])
    return [service, this.#random.oneOf(NAMES.filter((name) => name !== node))]
  }

  /** Waits until routes and statuses show what the objects ask for. */
  async #settles(): Promise<void> {
    await eventually(() => {
      for (const [node, { isUp }] of this.#formerHearings) {
        assert(!isUp, `the router still has a session with the former address of ${node}`)
      }
      checkRoutes(this.#cluster, this.#users)
    }, PATIENCE_MS)
    await eventually(() => checkStatuses(this.#cluster, this.#users), PATIENCE_MS)
  }
}

async function restart(signal: Signal, ...components: readonly Component[]): Promise<void> {
  await Promise.all(
    components.map(async (component) => {
      await component.kill(signal)
      await component.start()
    }),
  )
}

/** FRR starts without routes, as in a new Pod. */
async function reboot({ frr, speaker }: BgpNode): Promise<void> {
  await Promise.all([frr.stop(), speaker.kill('SIGKILL')])
  await writeFile(join(frr.configDir, 'frr.conf'), '')
  await Promise.all([frr.startAll(), speaker.start()])
}

async function signalAll({ frr, speaker }: BgpNode, signal: 'SIGSTOP' | 'SIGCONT'): Promise<void> {
  kill(speaker.pid, signal)
  for (const daemon of frr.daemons) await frr.kill(daemon, signal)
}
