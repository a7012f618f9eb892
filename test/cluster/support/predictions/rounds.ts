// One round of the drill `predictions`: asks for the preview, makes the change, and compares it with the wire before and after.
import assert from 'node:assert/strict'
import { isDeepStrictEqual } from 'node:util'
import type { ApplyPreview } from '../../../../src/apply/preview.ts'
import { eventually } from '../../../support/harness/eventually.ts'
import type { NodeName } from '../objects.ts'
import { type Draws, type Edit, objectsOf, placedHosts } from './edits.ts'
import { listText, type PredictionSite, type Wire } from './site.ts'

/** No event shows that nothing more will happen. So many readings last longer than the grace period. */
const STEADY_READINGS = 4

/** Waits until the wire fits and stays as it is, and the speakers report its sessions. */
export const steadyWire = (site: PredictionSite, check: (wire: Wire) => void): Promise<Wire> =>
  eventually(async () => {
    const wire = await site.readWire()
    check(wire)
    for (let count = 1; count < STEADY_READINGS; count++)
      assert.deepEqual(await site.readWire(), wire)
    const reported = (await site.cluster.list('BGPSessionState'))
      .filter(({ status }) => status?.bgpStatus === 'Established')
      .map(({ status }) => `${status.node} ${status.peer}`)
    assert.deepEqual(reported.sort(), Object.keys(wire.sessions).sort())
    return wire
  })

export interface Round {
  readonly wire: Wire
  /** Each begins with the effect. */
  readonly effects: readonly string[]
}

export async function playEdit(
  site: PredictionSite,
  edit: Edit,
  before: { readonly draws: Draws; readonly wire: Wire },
): Promise<Round> {
  const asked = await previewOf(site, objectsOf(edit.draws))
  const ofWebhook = await compareWebhook(site, [before.draws, edit.draws], asked.preview)
  // If the preview admits that it cannot know the network, the edit must end like one that lists the addresses.
  const isUnsure = asked.preview.warnings.some(({ code }) => code === 'unknown-network')
  const placed = isUnsure ? placedHosts(edit.draws) : undefined
  const { preview, exitCode } = placed
    ? await previewOf(site, objectsOf(edit.draws, placed))
    : asked
  const unlisted = placed ? servicesWithHostParts(placed) : []
  const isComparable = (text: string) => !unlisted.some((service) => text.includes(service))
  const effects = predictedEffects(preview).filter(isComparable)
  // A late effect of the last round shows here.
  await eventually(async () => assert.deepEqual(await site.readWire(), before.wire))
  await site.write(edit.draws)
  let wire = await steadyWire(site, (now) =>
    assert.deepEqual(seenEffects(before.wire, now).filter(isComparable), effects),
  )
  const unreached = reachable(before.wire).difference(reachable(wire))
  if (unreached.values().some(isComparable)) assert.equal(exitCode, 1)
  if (preview.services.every(({ effect }) => effect.startsWith('gains'))) assert.equal(exitCode, 0)
  const uncompared = seenEffects(before.wire, wire).filter((text) => !isComparable(text))
  if (edit.isReverted) {
    await site.write(before.draws)
    wire = await steadyWire(site, ({ services, sessions }) => {
      assert.deepEqual(services, before.wire.services)
      assert.deepEqual(Object.keys(sessions), Object.keys(before.wire.sessions))
    })
  }
  const ofNetwork = placed ? ['networkIsNew', ...uncompared] : []
  return { wire, effects: [...effects, ...ofWebhook, ...ofNetwork] }
}

/**
 * A list of addresses has no host parts. `both-host` names one. `both-a` requires two IP families, so a list
 * without IPv4 gives it no new address, while `nodeNetwork` moves the one that it has.
 */
const servicesWithHostParts = (placed: readonly string[]): string[] =>
  placed.some((range) => familyOf(range) === 'IPv4') ? ['both-host'] : ['both-host', 'both-a']

async function previewOf(site: PredictionSite, objects: readonly object[]) {
  const args = ['apply', '-f', '-', '--prune', '--dry-run', '-o', 'json']
  const { stdout, exitCode } = await site.ferrule(args, listText(objects))
  const preview: ApplyPreview = JSON.parse(stdout)
  assert.deepEqual(preview.problems, [])
  return { preview, exitCode }
}

const reachable = ({ services }: Wire): ReadonlySet<string> =>
  new Set(
    Object.entries(services).flatMap(([service, addresses]) =>
      Object.entries(addresses).flatMap(([address, { bgp, layer2 }]) =>
        bgp.length + layer2.length > 0 ? `${service} ${address}` : [],
      ),
    ),
  )

/** The controller prefers an address that a Service had earlier, and no command knows that. So only the family counts. */
const familyOf = (address: string) => (address.includes(':') ? 'IPv6' : 'IPv4')

function predictedEffects({ services, sessions }: ApplyPreview): string[] {
  const ofServices = services
    .filter(({ isLatent }) => !isLatent)
    .map(({ effect, service, addresses }) => `${effect} ${service} ${addresses.map(familyOf)}`)
  const ofSessions = sessions.map(({ effect, node, neighbor }) => `${effect} ${node} ${neighbor}`)
  return [...ofServices, ...ofSessions].sort()
}

function seenEffects(before: Wire, after: Wire): string[] {
  const seen: string[] = []
  for (const [service, has] of Object.entries(after.services)) {
    const had = before.services[service]!
    const note = (effect: string, addresses: string[]) =>
      seen.push(`${effect} ${service} ${addresses.map(familyOf)}`)
    const lost = Object.keys(had).filter((address) => !has[address])
    const gained = Object.keys(has).filter((address) => !had[address])
    if (lost.length > 0) note(gained.length > 0 ? 'changesAddress' : 'losesAddress', lost)
    else if (gained.length > 0) note('gainsAddress', gained)
    for (const address of Object.keys(has)) {
      for (const [protocol, noun] of [
        ['bgp', 'Route'],
        ['layer2', 'Answer'],
      ] as const) {
        const [was, is] = [had, has].map((side) => Boolean(side[address]?.[protocol].length))
        if (was !== is) note(`${is ? 'gains' : 'loses'}${noun}`, [address])
      }
    }
  }
  for (const session of Object.keys({ ...before.sessions, ...after.sessions })) {
    const [was, is] = [before.sessions[session], after.sessions[session]]
    if (was !== is) seen.push(`${!was ? 'starts' : !is ? 'ends' : 'restarts'} ${session}`)
  }
  return seen.sort()
}

const WARNED: Readonly<Record<string, string>> = {
  losesAddress: 'an address',
  changesAddress: 'an address',
  losesRoute: 'the last BGP route',
  losesAnswer: 'the answer',
}

/** If the edit is one write, kubectl must warn of as many Services as the preview lists, and name only those. */
async function compareWebhook(
  site: PredictionSite,
  sides: readonly [Draws, Draws],
  { objects, services }: ApplyPreview,
): Promise<string[]> {
  const [before, after] = sides.map((draws) => objectsOf(draws))
  const secrets = [before!, after!].map((all) => all.filter(({ kind }) => kind === 'Secret'))
  if (objects.length !== 1 || !isDeepStrictEqual(secrets[0], secrets[1])) return []
  const { verb, kind, name } = objects[0]!
  const object = [...after!, ...before!].find((it) => it.kind === kind && it.metadata.name === name)
  // The annotation turns the rejection of a lost address into a warning.
  const metadata = { ...object!.metadata, annotations: { 'ferrule.dev/change': 'confirmed' } }
  const warnings = await site.tryAtServer(
    verb === 'update' ? 'replace' : verb,
    JSON.stringify({ ...object, metadata }),
  )
  for (const loss of new Set(Object.values(WARNED))) {
    const losers = new Set(
      services.filter(({ effect }) => WARNED[effect] === loss).map((it) => it.service),
    )
    const lines = warnings.split('\n').filter((line) => line.includes(`would lose ${loss}`))
    const named = new Set(lines.join().match(/shop\/[a-z-]+/g))
    // A creation has no stored object, so its warnings only count the Services.
    const counts = verb === 'create' ? /(\d+) Services? would/g : /and (\d+) more/g
    const unnamed = lines
      .join()
      .matchAll(counts)
      .reduce((sum, [, count]) => sum + Number(count), 0)
    assert.ok(
      named.isSubsetOf(losers) && named.size + unnamed >= losers.size,
      `${loss}: ${warnings}`,
    )
  }
  return [warnings.includes('would lose') ? 'webhookWarns' : 'webhookIsSilent']
}

/** A router prefers any other node to a drained one, so a route stays only if no other node sends it. */
export async function playDrain(
  site: PredictionSite,
  node: NodeName,
  before: Wire,
): Promise<Round> {
  const { stdout, exitCode } = await site.ferrule(['drain', node, '--dry-run', '--strict'])
  const rows = [...stdout.matchAll(/^(shop\/\S+) +(moves|stays)/gm)]
  const effects = rows.map(([, service, effect]) => `${effect} ${service}`)
  assert.equal(exitCode, stdout.includes('stays') ? 1 : 0)
  const carried = Object.keys(before.services).filter((service) =>
    Object.values(before.services[service]!).some(({ bgp, layer2 }) =>
      [...bgp, ...layer2].includes(node),
    ),
  )
  const label = (text: string) => site.cluster.server.kubectl('label', 'node', node, text)
  await label('ferrule.dev/drain=true')
  await steadyWire(site, (now) => {
    assert.deepEqual(seenEffects(before, now), [])
    const stays = (service: string) =>
      Object.values(now.services[service]!).some(
        ({ bgp, layer2 }) => bgp.join() === node || layer2.includes(node),
      )
    assert.deepEqual(
      carried.map((service) => `${stays(service) ? 'stays' : 'moves'} ${service}`),
      effects,
    )
  })
  await label('ferrule.dev/drain-')
  return { effects, wire: await steadyWire(site, (now) => assert.deepEqual(now, before)) }
}
