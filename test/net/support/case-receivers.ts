// Plays the routers of a case with the project's own BGP receivers. Each listens at the address that the case
// names, and stays as long as the next case wants the same router there.
import assert from 'node:assert/strict'
import { isDeepStrictEqual } from 'node:util'
import { eventually } from '../../support/harness/eventually.ts'
import type { Announced } from '../../support/lab/bgp.ts'
import type { ReceiverEvent } from '../../support/lab/receiver.ts'
import { startWitness, type Witness } from '../../support/lab/witness.ts'
import { type CaseRouter, nextHopAt } from './case-routers.ts'
import type { RouterExpectation } from './expectation.ts'
import type { Place } from './network.ts'

interface Listening {
  readonly identity: string
  readonly witness: Witness
  router: CaseRouter
}

export class CaseReceivers implements AsyncDisposable {
  /** By address. */
  readonly #listening = new Map<string, Listening>()

  /** True when one of these routers needs an address where a different router listens now. */
  mustReplace(routers: readonly CaseRouter[]): boolean {
    return routers.some((router) => {
      const present = this.#listening.get(router.neighbor)
      return present !== undefined && present.identity !== identityOf(router)
    })
  }

  async open(router: CaseRouter): Promise<CaseReceiver> {
    const { expected, place, neighbor, port } = router
    const identity = identityOf(router)
    const present = this.#listening.get(neighbor)
    if (present?.identity === identity) {
      const isKept = isDeepStrictEqual(present.router.session, router.session)
      present.router = router
      return new CaseReceiver(present.witness, router, isKept)
    }
    await present?.witness[Symbol.asyncDispose]()
    const options = { netns: place.netns, asn: expected.asn, listen: neighbor, port }
    const witness = await startWitness(options)
    this.#listening.set(neighbor, { identity, witness, router })
    return new CaseReceiver(witness, router, false)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { witness } of this.#listening.values()) await witness[Symbol.asyncDispose]()
  }
}

const identityOf = ({ port, expected, routerId }: CaseRouter) =>
  `AS ${expected.asn} on port ${port}, for the node ${routerId}`

/** One router during one case. */
export class CaseReceiver {
  readonly #witness: Witness
  readonly #router: CaseRouter
  readonly #from: number
  readonly #isKept: boolean

  /** `isKept`: the previous case had the same session, so the session must stay up all the time. */
  constructor(witness: Witness, router: CaseRouter, isKept: boolean) {
    this.#witness = witness
    this.#router = router
    this.#isKept = isKept
    this.#from = witness.events.length
  }

  /** Waits until the session is up and the table contains exactly the expected routes. */
  async hasExpectedRoutes(): Promise<void> {
    const { expected, name } = this.#router
    await eventually(() =>
      assert.equal(this.#asnOfSession(), expected.sees.asn, `${name}: AS number of the node`),
    )
    const wanted = sorted(expectedRoutes(this.#router))
    await eventually(() => assert.deepEqual(this.#table(), wanted, `${name}: table`))
  }

  /** Waits until the table contains exactly these prefixes. */
  async hasOnly(prefixes: readonly string[]): Promise<void> {
    await eventually(() => {
      const present = this.#table().map(({ prefix }) => prefix)
      assert.deepEqual(present.sort(), [...prefixes].sort(), this.#router.name)
    })
  }

  /** Looks back over the case: the node sent no wrong route at any moment, and the session stayed up. */
  assertNoWrongUpdate(allowed: readonly string[]): void {
    const { name } = this.#router
    const expected = new Map(expectedRoutes(this.#router).map((route) => [route.prefix, route]))
    const events = this.#eventsOfSession()
    for (const event of events) {
      if (event.event !== 'update') continue
      for (const route of event.announced) {
        if (allowed.includes(route.prefix)) continue
        const message = `${name} received a wrong route for a moment`
        assert.deepEqual(inOrder(route), expected.get(route.prefix), message)
      }
    }
    const firstUpdate = events.findIndex(({ event }) => event === 'update')
    const later = events.slice(firstUpdate).map(({ event }) => event)
    assert.ok(!later.includes('closed'), `${name}: the session went down`)
  }

  /**
   * FRR applies one line after the other. Until it reaches the line that ends the session of the previous case,
   * it may send routes of this case over that session.
   */
  #eventsOfSession(): ReceiverEvent[] {
    const events = this.#events()
    const established = events.findIndex(({ event }) => event === 'established')
    return this.#isKept || established < 0 ? events : events.slice(established)
  }

  #events(): ReceiverEvent[] {
    return this.#witness.events.slice(this.#from).filter((event) => this.#isFromNode(event))
  }

  /** Undefined while there is no session. */
  #asnOfSession(): number | undefined {
    const last = this.#witness.events.findLast(
      (event) =>
        this.#isFromNode(event) && (event.event === 'established' || event.event === 'closed'),
    )
    return last?.event === 'established' ? last.asn : undefined
  }

  #isFromNode(event: ReceiverEvent): boolean {
    return 'peer' in event && event.peer === this.#router.source
  }

  #table(): Announced[] {
    return sorted([...this.#witness.table(this.#router.source).values()].map(inOrder))
  }
}

/** FRR sends ORIGIN IGP for routes of `network` statements. No other attribute may be present. */
function expectedRoutes({ expected, place }: { expected: RouterExpectation; place: Place }) {
  return expected.hears.map(
    ({ nextHop, ...route }): Announced =>
      inOrder({
        ...route,
        nextHop: nextHopAt(place, nextHop),
        origin: 0,
      } as Announced),
  )
}

/** Communities are a set, so their order does not matter. */
const inOrder = ({ communities, largeCommunities, ...route }: Announced): Announced => ({
  ...route,
  communities: [...communities].sort(),
  largeCommunities: [...largeCommunities].sort(),
})

const sorted = (routes: Announced[]): Announced[] =>
  routes.sort((a, b) => (a.prefix < b.prefix ? -1 : a.prefix > b.prefix ? 1 : 0))
