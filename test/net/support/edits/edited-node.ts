// A running speaker that gets one round of edits after the other, and after each round a fresh FRR with a fresh router on
// equal machines. Prints how the two differ.

import assert from 'node:assert/strict'
import { renameSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { confForVersion } from '../../../../src/frr/syntax/old-versions.ts'
import { numberClasses } from '../../../../src/render/classes.ts'
import { renderFrrConf } from '../../../../src/render/templates.ts'
import type { StatusReport } from '../../../../src/status/status-report.ts'
import { until } from '../../../../tools/lab/until.ts'
import { eventually } from '../../../support/harness/eventually.ts'
import { type TemporaryFolder, temporaryFolder } from '../../../support/harness/folder.ts'
import { world } from '../../../support/objects/build.ts'
import { givenIn } from '../../../support/objects/world-of-files.ts'
import { Component } from '../../../support/site/component-process.ts'
import { assertThere, type FrrVersion } from '../../../support/site/frr-versions.ts'
import { frrFlagsOf } from '../../../support/site/site.ts'
import { planOf } from '../node.ts'
import { AGREED, type Behaviour, observe } from './behaviour.ts'
import {
  describeLane,
  type Fields,
  objectsText,
  resolve,
  type Session,
  type SiteState,
  sessionsOf,
  shouldWork,
} from './lanes.ts'
import type { Round } from './rounds.ts'
import { type Machines, openMachines, protocolOf, Site } from './site.ts'

/** Longer than the speaker's longest pause before it starts an idle session. */
const PATIENCE_MS = 45_000

/** An edit of only these fields must keep the connection, unless the router's configuration changes with it. */
const QUIET = /^(holdTime|keepaliveTime|connectTime|disableMP|bfdProfile|profile\..*)$/

interface RoundResult {
  /** The number of fields that changed, in all lanes and steps. */
  readonly edits: number
  readonly faults: readonly string[]
}

interface Parts {
  readonly stack: AsyncDisposableStack
  readonly files: TemporaryFolder
  readonly version: FrrVersion
  readonly machines: readonly [edited: Machines, fresh: Machines]
}

/** Returns the number of edits. */
export async function playRounds(
  version: FrrVersion,
  first: SiteState,
  rounds: Iterable<Round>,
): Promise<number> {
  assertThere(version)
  await using node = await EditedNode.open(version, first)
  const total = { edits: 0, faults: 0 }
  for (const round of rounds) {
    const { edits, faults } = await node.play(round)
    for (const fault of faults) console.log(fault)
    total.edits += edits
    total.faults += faults.length
    console.log(`${version.name}: ${total.edits} edits, ${total.faults} faults`)
  }
  assert.equal(total.faults, 0)
  return total.edits
}

class EditedNode implements AsyncDisposable {
  readonly #parts: Parts
  #state: SiteState
  #running: { readonly site: Site; readonly speaker: Component } | undefined
  #last: readonly Behaviour[] = []
  #writes = 0

  static async open(version: FrrVersion, first: SiteState): Promise<EditedNode> {
    await using stack = new AsyncDisposableStack()
    const files = stack.use(temporaryFolder())
    const open = async () => stack.use(await openMachines(first.lanes.map(({ lane }) => lane)))
    const machines = [await open(), await open()] as const
    const parts = { files, version, machines, stack: stack.move() }
    return new EditedNode(parts, first)
  }

  private constructor(parts: Parts, first: SiteState) {
    this.#parts = parts
    this.#state = first
  }

  /** After a fault the node starts again, so that one run finds all faults. */
  async play(round: Round): Promise<RoundResult> {
    const site = this.#running?.site ?? (await this.#start())
    const states = [this.#state, ...round]
    const connections = this.#last.map(({ connection }, at) =>
      staysConnected(states, at) ? connection : undefined,
    )
    for (const state of round) {
      await site.configureRouter(sessionsOf(state))
      await this.#write(site, state)
    }
    const edits = this.#state.lanes.map((_, at) => editsOfLane(states, at))
    const faults = (await this.#compare(site, connections)).flatMap((lines, at) => {
      const { lane, fields } = states[0]!.lanes[at]!
      const history = [fields, ...edits[at]!].map((it) => JSON.stringify(it, (_, v) => v ?? null))
      const head = `${describeLane(lane)} ${history.join(' → ')}`
      return lines.length > 0 ? [[head, ...lines.slice(0, 6)].join('\n    ')] : []
    })
    const { problems } = await this.#status()
    faults.push(...problems.rows.map(({ name, message }) => `${name}: ${message}`))
    if (faults.length > 0) await this.#stop()
    return { edits: edits.flat().flatMap(Object.keys).length, faults }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await using _ = this.#parts.stack
    await this.#stop()
  }

  async #start(): Promise<Site> {
    const { files, machines } = this.#parts
    const site = await this.#startSite(0)
    files.write('objects/all.yaml', objectsText(this.#state))
    const args = ['standalone', '--objects', files.path('objects'), '--node-name', 'n1']
    args.push(...frrFlagsOf(site.frr))
    const speaker = new Component({
      netns: machines[0].node,
      dir: files.dir,
      name: 'speaker',
      args,
    })
    speaker.setFlags('--grace-period-ms', '0')
    this.#running = { site, speaker }
    await speaker.start()
    await this.#write(site, this.#state)
    const differences = (await this.#compare(site, [])).flatMap((lines, at) =>
      lines.slice(0, 3).map((line) => `${describeLane(this.#state.lanes[at]!.lane)}: ${line}`),
    )
    assert.deepEqual(differences, [], 'the nodes differ before any edit')
    return site
  }

  async #stop(): Promise<void> {
    const { site, speaker } = this.#running ?? {}
    this.#running = undefined
    await speaker?.end()
    await site?.[Symbol.asyncDispose]()
  }

  /** Waits until the speaker has finished. A new neighbor changes the route-maps of all others, which takes FRR long. */
  async #write({ frr }: Site, state: SiteState): Promise<void> {
    const { files } = this.#parts
    const name = `write-${++this.#writes}-done`
    files.write('draft', objectsText(state, name))
    renameSync(files.path('draft'), files.path('objects/all.yaml'))
    this.#state = state
    await eventually(async () => {
      const conf = await readFile(join(frr.configDir, 'frr.conf'), 'utf8')
      if (conf.includes(name)) return
      const log = (await this.#running!.speaker.log()).split('\n')
      assert.fail(
        log
          .filter((line) => !line.includes('"op":"session"'))
          .slice(-10)
          .join('\n'),
      )
    }, 180_000)
  }

  #status(): Promise<StatusReport> {
    return this.#running!.speaker.status('?rows=1000')
  }

  /** The differences of each lane. `connections` must survive. Sessions with pending settings are compared again after a reset. */
  async #compare(site: Site, connections: readonly (string | undefined)[]): Promise<string[][]> {
    const sessions = sessionsOf(this.#state)
    await using fresh = await this.#startSite(1)
    let pending: string[] = []
    let differences: string[][] = []
    const agree = async (mayPend: boolean) => {
      const [own, wanted] = [await observe(site, sessions), await observe(fresh, sessions)]
      // The fresh FRR has no speaker that wakes its writing thread (see `flushQueue`), and a KEEPALIVE may never come.
      for (const { neighbor } of sessions.filter((_, at) => wanted[at]!.hasQueue)) {
        console.log(`messages for ${neighbor} wait in the fresh FRR`)
        await fresh.frr.vtysh(`clear bgp ${neighbor} soft out`)
      }
      const { rows } = (await this.#status()).speaker!.sessions
      pending = rows.filter((row) => mayPend && row.pending).map(({ peer }) => peer)
      this.#last = own
      differences = sessions.map((session, at) => [
        ...unmetBy(wanted[at]!, session).map((line) => `a fresh FRR: ${line}`),
        ...unmetBy(own[at]!, session),
        ...differencesOf(own[at]!, wanted[at]!, pending.includes(session.neighbor)),
      ])
      return differences.flat().length === 0
    }
    if (!(await isSoon(() => agree(true)))) return differences
    const resets = this.#last.map(({ connection }, at) =>
      (connections[at] ?? connection) === connection ? [] : ['the edit has reset the session'],
    )
    if (pending.length === 0) return resets
    await site.frr.vtysh(...pending.map((neighbor) => `clear bgp ${neighbor}`))
    await isSoon(() => agree(false))
    return differences.map((lines, at) => [...resets[at]!, ...lines])
  }

  /** FRR reads its configuration from a file, as at the start of its container. */
  #startSite(at: 0 | 1): Promise<Site> {
    const { files, version, machines } = this.#parts
    const { frr } = planOf(world(givenIn(objectsText(this.#state), 'all.yaml')))
    const config = confForVersion(renderFrrConf(frr, numberClasses(frr)), numberOf(version))
    const place = { dir: files.path(`site${at}`), config, root: version.root }
    return Site.start(machines[at], sessionsOf(this.#state), place)
  }
}

export const numberOf = ({ name }: FrrVersion): string => name.replace('FRR ', '')

async function isSoon(holds: () => Promise<boolean>): Promise<boolean> {
  const end = performance.now() + PATIENCE_MS
  const options = { everyMs: 500, timeoutMs: 2 * PATIENCE_MS }
  let isTrue = false
  await until(
    'both nodes answer',
    async () => (isTrue = await holds()) || performance.now() > end,
    options,
  )
  return isTrue
}

/** Two nodes without a session would be equal, too. */
function unmetBy({ facts, connection }: Behaviour, session: Session): string[] {
  if (!shouldWork(session)) return facts.has('bgpd.bgpState') ? ['the session is up'] : []
  if (connection === undefined) return ['the session is not up']
  const needed = {
    'the router has no route': [...facts.keys()].some((key) => key.startsWith('routes.')),
    'BFD is not up': !session.spec.bfdProfile || facts.has('router.bfd.0'),
  }
  return Object.entries(needed).flatMap(([fault, holds]) => (holds ? [] : [fault]))
}

function differencesOf(own: Behaviour, fresh: Behaviour, isPending: boolean): string[] {
  return [...new Set([...own.facts.keys(), ...fresh.facts.keys()])]
    .filter((key) => own.facts.get(key) !== fresh.facts.get(key))
    .filter((key) => !(isPending && AGREED.test(key)))
    .map((key) => `${key}: ${own.facts.get(key)}, and in a fresh FRR ${fresh.facts.get(key)}`)
}

/** For each step, the fields that change. */
function editsOfLane(states: readonly SiteState[], at: number): Fields[] {
  const all = states.map(({ shared, lanes }) => ({ ...shared, ...lanes[at]!.fields }))
  return all.slice(1).map((after, step) => {
    const fields = Object.keys({ ...all[step], ...after })
    const changed = fields.filter((field) => all[step]![field] !== after[field])
    return Object.fromEntries(changed.map((field) => [field, after[field]]))
  })
}

function staysConnected(states: readonly SiteState[], at: number): boolean {
  const routers = states.map((state) => {
    const session = resolve(state.lanes[at]!, state.shared)
    return `${session.isMultihop} ${protocolOf(session)}`
  })
  const fields = editsOfLane(states, at).flatMap(Object.keys)
  return fields.every((field) => QUIET.test(field)) && new Set(routers).size === 1
}
