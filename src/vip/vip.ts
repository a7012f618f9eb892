// The running `ferrule vip`: one loop that takes the health and the gossip, decides, and drives layer 2 and the kernel. An
// error ends the process, so that another member takes over.
import { hash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { buffer } from 'node:stream/consumers'
import { setTimeout as delay } from 'node:timers/promises'
import { startInlineWorker } from '../l2/inline-worker.ts'
import { openL2 } from '../l2/responder.ts'
import { withoutAddresses } from '../net/address.ts'
import { readMachine } from '../net/interfaces.ts'
import { optimizeWhenBusy } from '../process/late-optimizer.ts'
import type { Log } from '../program/log.ts'
import { answersFor } from '../reconciler/speaker/election/unable-links.ts'
import { Loop } from '../tasks/loop.ts'
import { repeatEvery } from '../tasks/repeat.ts'
import { VipElection } from './election.ts'
import type { VipFlags } from './flags.ts'
import { VipGossip } from './gossip.ts'
import { ApiChecker, type ApiHealth, stepApiHealth, UNCHECKED } from './health.ts'
import { KernelAddresses } from './kernel-addresses.ts'
import { findVipPlace } from './place.ts'
import { type VipParts, VipReport, type VipState } from './report.ts'

const CHECK_EVERY_MS = 500
/** All waits of the election end within so many checks after a change. Then one pass a second is enough. */
const CALM_CHECKS = 20
/** Two holders without gossip between them notice each other at each refresh. */
const REFRESH_EVERY_MS = 3_000
/** A new bridge or address takes several steps. Meanwhile the kernel serves, so a member waits for the last one. */
const SETTLING = { ms: 100, waitsMax: 5 }
const KEY_BYTES = { min: 16, max: 4096 }

export async function runVip(flags: VipFlags, log: Log, signal: AbortSignal): Promise<void> {
  const secret = await readKey(flags.keyFile)
  using _optimizer = optimizeWhenBusy()
  const stop = new AbortController()
  const loop = new Loop({
    async pass() {
      report.note(await driver.pass(signal.aborted))
      if (signal.aborted && kernel.held.length === 0) stop.abort()
    },
    onFailure: ({ error }) => stop.abort(error),
    signal: stop.signal,
  })
  let calmChecks = 0
  const onChange = (): void => {
    calmChecks = 0
    loop.markDirty()
  }
  signal.addEventListener('abort', onChange)
  // The others take over when this member leaves, so that comes after layer 2 and the kernel have let go.
  await using gossip = new VipGossip({ flags, secret, log, onChange })
  await using layer2 = await openL2({
    excluded: allBut(flags.interface),
    refreshEveryMs: REFRESH_EVERY_MS,
    startWorker: startInlineWorker,
    skipsProbe: flags.l2SkipProbe,
    log,
    role: 'member',
    onAnswered: (addresses) => {
      driver.answered = addresses
      onChange()
    },
  })
  layer2.on('error', (error) => stop.abort(error))
  using kernel = new KernelAddresses(log)
  const driver = new VipDriver({ flags, gossip, layer2, kernel, log })
  const report = new VipReport({ flags, gossip, layer2, kernel, log })
  await layer2.start()
  await using _server = await report.serve()
  layer2.on('change', onChange)
  for (const event of ['back', 'split'] as const) layer2.on(event, () => gossip.members?.hurry())
  using checker = new ApiChecker(flags)
  // Checks overlap, so a server that hangs fails three of them in 3 s, not in 6.
  using _checks = repeatEvery(CHECK_EVERY_MS, async () => {
    if (++calmChecks < CALM_CHECKS || calmChecks % 2 === 0) loop.markDirty()
    const check = await checker.check()
    driver.health = stepApiHealth(driver.health, check)
    report.count(check)
    if (driver.health.checks.some(({ why }) => why)) onChange()
  })
  await loop.run()
  if (!signal.aborted) throw stop.signal.reason
}

const allBut = (name: string): string[] => [`^(?!${name.replaceAll(/\W/g, '\\$&')}$)`]

/** Editors add a line end or a byte order mark, so neither is part of the key. */
async function readKey(path: string): Promise<Uint8Array> {
  const { min, max } = KEY_BYTES
  const bytes = await buffer(createReadStream(path, { end: max })).catch((cause: unknown) => {
    throw new Error(`--key-file: cannot read ${path}`, { cause })
  })
  const key = bytes
    .toString('latin1')
    .replace(/^\xef\xbb\xbf/, '')
    .trim()
  if (key.length >= min && bytes.length <= max) return hash('sha256', key, 'buffer')
  throw new Error(
    `--key-file: ${path} must have ${min} to ${max} bytes, as from "openssl rand -base64 32"`,
  )
}

class VipDriver {
  health: ApiHealth = UNCHECKED
  /** Layer 2 has found these addresses free, and answers for them. */
  answered: readonly string[] = []
  readonly #parts: VipParts
  readonly #election = new VipElection()
  /** Stays while the node has no network. */
  #interface = ''
  #network = ''

  constructor(parts: VipParts) {
    this.#parts = parts
  }

  async pass(isStopping: boolean): Promise<VipState> {
    const { flags, gossip, layer2, kernel } = this.#parts
    const { place, link } = await this.#settledNetwork()
    if (link) await kernel.moveTo(link, flags.address)
    if (place.own) await gossip.bind(place.own)
    const [{ health, answered }, addresses] = [this, flags.address]
    const able = addresses.filter((at) => link && answersFor(link, at.family, { isSteady: false }))
    const served = able.filter((at) => gossip.own && place.served.includes(at))
    const isHolder = answered.length > 0
    // A standby withdraws at its first failure, so that the holder does not hand over to a server with the same failure.
    const isInDoubt = !isHolder && health.level === 'ready' && health.checks[0].level !== 'ready'
    const facts = {
      name: gossip.own?.text ?? '',
      addresses,
      mac: link?.mac ?? '',
      server: isInDoubt ? 'answering' : health.level,
      lacks: withoutAddresses(addresses, served).map(({ family }) => family),
      isHolder,
      isLinkDown: link !== undefined && able.length === 0,
      isStopping,
    }
    const ring = gossip.read(facts)
    const decision = this.#election.decide(facts, ring.others, performance.now())
    const { because, self, claim, awaitsSuccessor } = decision
    // On a named interface, IPv6 can work without an address of the node: the default route is link-local.
    const usable = able.filter((at) => served.includes(at) || (flags.interface && at.family === 6))
    const yielded = layer2.conflicts().flatMap(({ address, isSilent }) => (isSilent ? address : []))
    const hasOtherHolder = ring.others.some((other) => other.isHolder)
    const taken = addresses.filter(({ text }) => hasOtherHolder || yielded.includes(text))
    const kept = awaitsSuccessor ? withoutAddresses(kernel.held, taken) : []
    const wanted = usable.filter((at) => kept.includes(at) || (claim && answered.includes(at.text)))
    kernel.set({ wanted, taken }, place)
    const claimed = claim ? usable.map((address) => ({ address, interfaces: [], ...claim })) : []
    await layer2.apply(claimed, { allNodesAlive: ring.others.length > 0, hasOtherCandidates: true })
    if (decision.hasNewFollower) layer2.announceAgain()
    await gossip.publish(self, kernel.held)
    return { ...ring, because, self, health, held: kernel.held, place, link }
  }

  /** Chooses the interface and the node's own address as a fresh start would. */
  async #settledNetwork(waits = 0): Promise<Pick<VipState, 'place' | 'link'>> {
    const { flags, layer2 } = this.#parts
    const current = layer2.links().find(({ lan }) => lan)?.name ?? ''
    const place = findVipPlace(readMachine(), flags.address, { named: flags.interface, current })
    if (typeof place === 'string') throw new Error(place)
    this.#interface = place.interface ?? this.#interface
    const link = layer2.links().find(({ name }) => name === this.#interface)
    const network = [place.interface, place.own?.text, link?.why].join()
    if (network === this.#network || waits === SETTLING.waitsMax) return { place, link }
    this.#network = network
    layer2.exclude(allBut(this.#interface))
    await delay(SETTLING.ms)
    return await this.#settledNetwork(waits + 1)
  }
}
