// Every valid set of objects can be reached from every other one through the webhook, in any order of the writes, by a user who
// does only what the rejections say. The objects in force then equal those of a fresh start.
import assert from 'node:assert/strict'
import test from 'node:test'
import { isDeepStrictEqual } from 'node:util'
import * as fc from 'fast-check'
import type { KindName, RawObject } from '../src/api/kinds.ts'
import type { OwnKind } from '../src/config/objects.ts'
import { parseObject, refOf } from '../src/config/parse.ts'
import { printProblem, refKey } from '../src/config/problem.ts'
import type { World } from '../src/config/world.ts'
import type { ObjectChange } from '../src/kube/source.ts'
import { HeldDeletions } from '../src/process/held-deletions.ts'
import { WorldSnapshot } from '../src/process/snapshot.ts'
import { type AdmissionResponse, reviewWrite } from '../src/webhook/review.ts'
import { runCount } from './support/harness/seed.ts'
import { NAMESPACE, raw } from './support/objects/build.ts'

const GRACE_MS = 10_000
const RUNS = Number(process.env.RUNS ?? runCount({ usual: 20, all: 150 }))

interface Written extends RawObject {
  readonly metadata: { name: string; namespace: string; annotations?: Record<string, string> }
  readonly spec: object
}

const keyOf = (object: RawObject): string => refKey(refOf(object, NAMESPACE))
const changeOf = (object: RawObject): ObjectChange => ({
  ref: refOf(object, NAMESPACE),
  ...parseObject(object, NAMESPACE),
})
const NODES = ['1', '2'].map((rack) => raw('Node', `n${rack}`, {}, { labels: { rack } }))

function freshWorld(objects: readonly RawObject[]): World {
  const snapshot = new WorldSnapshot({ namespace: NAMESPACE, lbClass: '' })
  snapshot.update([...NODES, ...objects].map(changeOf))
  return snapshot.world(0)
}

const any = fc.constantFrom
/** A field that is left out in about half of the objects. */
const maybe = <T>(...values: T[]) => fc.option(any(...values), { nil: undefined, freq: 2 })
const rack = (value: string) => ({ matchLabels: { rack: value } })
const RANGES = ['192.0.2.0/24', '192.0.2.0/25', '192.0.2.128/25', '198.51.100.0/28', 'fd00::/120']
const ROUTERS = ['10.0.0.1', '10.0.0.2', '10.0.0.3']

const anyObjects = (kind: KindName, names: string[], spec: fc.Arbitrary<object>) =>
  fc.tuple(
    ...names.map((name) =>
      spec.map((spec) =>
        raw(kind, name, JSON.parse(JSON.stringify({ spec })), { namespace: NAMESPACE }),
      ),
    ),
  )

/** All objects of a set agree on these values, so a change of one concerns several objects. */
const anyAgreement = fc.record({
  asn: any(64500, 64600),
  routerID: maybe('10.9.9.9'),
  localPref: maybe(200),
  med: maybe(5),
  password: maybe('one', 'two'),
})

const anyValidSet = anyAgreement
  .chain(({ asn, routerID, localPref, med, password }) => {
    const addresses = fc.subarray(RANGES, { minLength: 1, maxLength: 2 })
    const reserving = {
      addresses: ['192.0.2.0/25'],
      reservations: [{ addresses: ['192.0.2.7'], namespace: 'shop', serviceName: 'web' }],
    }
    const pool = fc.oneof(
      { arbitrary: fc.record({ addresses }), weight: 5 },
      fc.constant(reserving),
    )
    const alias = fc.record({ name: any('blue', 'red'), value: any('64500:1', '64500:2') })
    const peer = fc.record({
      myASN: any(asn),
      routerID: any(routerID),
      peerASN: any(64501),
      peerAddress: any(...ROUTERS),
      password: maybe(password),
      bfdProfile: maybe('fast', 'slow'),
      nodeSelectors: maybe([rack('1')], [rack('2')]),
    })
    const ad = fc.record({
      localPref: any(localPref),
      med: any(med),
      aggregationLength: any(32, 32, 25),
      communities: maybe(['blue'], ['red']),
      peers: maybe(['tor1'], ['tor2']),
      ipAddressPools: maybe(['lan'], ['home', 'edge']),
    })
    const neighbor = fc.record({
      asn: any(64501),
      address: any(...ROUTERS),
      password: maybe(password),
    })
    const part = fc.record({
      nodeSelector: maybe(rack('1')),
      bgp: neighbor.map((one) => ({ routers: [{ asn, id: routerID, neighbors: [one] }] })),
    })
    return fc.tuple(
      anyObjects('BFDProfile', ['fast', 'slow'], fc.record({ echoMode: fc.boolean() })),
      anyObjects('Community', ['ours', 'theirs'], fc.record({ communities: fc.tuple(alias) })),
      anyObjects('IPAddressPool', ['lan', 'home', 'edge'], pool),
      anyObjects('AddressPool', ['lan'], fc.record({ protocol: any('bgp', 'layer2'), addresses })),
      anyObjects('BGPPeer', ['tor1', 'tor2', 'tor3'], peer),
      anyObjects('BGPAdvertisement', ['ad1', 'ad2', 'ad3'], ad),
      anyObjects('FRRConfiguration', ['part1', 'part2'], part),
    )
  })
  .chain((lists) => fc.shuffledSubarray(lists.flat() as Written[], { minLength: 10 }))
  .map(withoutInvalid)

function withoutInvalid(objects: readonly Written[]): readonly Written[] {
  const wrong = new Set(freshWorld(objects).problems.map(refKey))
  const last = objects.findLast((object) => wrong.has(keyOf(object)))
  return last ? withoutInvalid(objects.filter((object) => object !== last)) : objects
}

/** An API server with the webhook, and the memory that controller and speakers have alike. */
class Cluster {
  readonly stored = new Map<string, Written>()
  readonly #snapshot = new WorldSnapshot({ namespace: NAMESPACE, lbClass: '' })
  readonly #deletions = new HeldDeletions(GRACE_MS)
  #now = 0
  #created = 0

  constructor(objects: readonly Written[]) {
    this.#take([
      ...NODES.map(changeOf),
      ...objects.map((object) => this.#store(this.#withIdentity(object))),
    ])
  }

  get world(): World {
    return this.#snapshot.world(this.#now)
  }

  wait(ms: number): void {
    this.#now += ms
    this.#take([])
  }

  /** Without `written`, the write is a deletion. */
  write(key: string, written?: Written): AdmissionResponse {
    const object = written && this.#withIdentity(written)
    const oldObject = this.stored.get(key)
    const { apiVersion, kind, metadata } = (object ?? oldObject)!
    const [group, version] = apiVersion.split('/')
    const operation = !object ? 'DELETE' : oldObject ? 'UPDATE' : 'CREATE'
    const request = {
      ...metadata,
      uid: '1',
      kind: { group, version, kind },
      operation,
      object,
      oldObject,
    }
    const body = { apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', request }
    const review = reviewWrite(body, this.#snapshot.admissionContext())
    assert.ok('response' in review)
    if (!review.response.allowed) return review.response
    if (!object) this.stored.delete(key)
    this.#take([object ? this.#store(object) : { ref: refOf(oldObject!) }])
    return review.response
  }

  /** The API server adds these fields before it asks the webhook. */
  #withIdentity(object: Written): Written {
    const creationTimestamp = new Date(1000 * ++this.#created).toISOString()
    const { annotations: _, ...kept } = this.stored.get(keyOf(object))?.metadata ?? {}
    const metadata = { uid: `${this.#created}`, creationTimestamp, ...kept, ...object.metadata }
    return { ...object, metadata }
  }

  #store(object: Written): ObjectChange {
    this.stored.set(keyOf(object), object)
    return changeOf(object)
  }

  #take(changes: readonly ObjectChange[]): void {
    const isInForce = this.#snapshot.isInForce.bind(this.#snapshot)
    const counting = this.#deletions.take(changes, this.#now, { isInForce })
    this.#snapshot.update(counting, [], this.#deletions.keys)
    this.#snapshot.world(this.#now)
  }
}

const annotated = (object: Written, key: string, value: string): Written => ({
  ...object,
  metadata: { ...object.metadata, annotations: { [key]: value } },
})

interface Write {
  readonly key: string
  readonly object: Written | undefined
  /** Undefined for a tool that cannot change the objects that it writes, as in a rollback. */
  readonly value: string | undefined
}

/** Returns the number of rejections. */
function writeAsTold(cluster: Cluster, { key, object, value }: Write): number {
  const { allowed, status } = cluster.write(key, object)
  if (allowed) return 0
  const { message } = status!
  const [, own] = /give the annotation (\S+) a new value in the same write/.exec(message) ?? []
  if (own && object && value) {
    assert.ok(cluster.write(key, annotated(object, own, value)).allowed, message)
    return 1
  }
  const [, whom, name, mark] =
    /annotate the (other object|profile) with (\S+)=(\w+)/.exec(message) ?? []
  const isMeant = (other: Written) =>
    (keyOf(other) === key) === (whom === 'profile') &&
    other.metadata.annotations?.[name!] !== mark &&
    message.includes(`"${other.metadata.name}`)
  const other = cluster.stored.values().find(isMeant)
  assert.ok(whom && other, `no way is left for ${key}: ${message}`)
  assert.ok(cluster.write(keyOf(other), annotated(other, name!, mark!)).allowed)
  return 1 + writeAsTold(cluster, { key, object, value })
}

/** A FRRConfiguration that waited without an annotation of its own may still need one to change the session of a BGPPeer. */
function confirmAsTold(cluster: Cluster, value: string): number {
  const asked = cluster.world.problems.flatMap((problem) => {
    const [, name] =
      /confirm that with a new value of the annotation ([^\s,]+)/.exec(problem.message) ?? []
    const key = refKey(problem)
    const { annotations } = cluster.stored.get(key)!.metadata
    return name && annotations?.[name] !== value ? [{ key, name }] : []
  })
  for (const { key, name } of asked)
    cluster.write(key, annotated(cluster.stored.get(key)!, name, value))
  return asked.length
}

const anyChange = fc.record({
  to: anyValidSet,
  /** One for each write: its place in the order, and the pause after it. */
  steps: fc.iterator(fc.record({ place: fc.nat(99), pauseMs: any(0, 0, 0, 0, 4_000, GRACE_MS) }), {
    minLength: Infinity,
  }),
  canAnnotate: any(true, true, false),
})

test('every valid state can be reached through the webhook, and equals a fresh start', async (t) => {
  const seen = { changes: 0, writes: 0, rejections: 0, confirmations: 0 }
  const changes = fc.array(anyChange, { minLength: 1, maxLength: 3 })
  const property = fc.property(anyValidSet, changes, (first, changes) => {
    const cluster = new Cluster(first)
    for (const [at, { to, steps, canAnnotate }] of changes.entries()) {
      const wanted = new Map(to.map((object) => [keyOf(object), object]))
      const staying = to.filter((object) => cluster.stored.has(keyOf(object)))
      const writes = [...new Set([...cluster.stored.keys(), ...wanted.keys()])]
        .filter((key) => !isDeepStrictEqual(cluster.stored.get(key)?.spec, wanted.get(key)?.spec))
        .map((key) => ({ key, ...steps.next().value! }))
        .sort((a, b) => a.place - b.place)
      for (const { key, pauseMs } of writes) {
        // The annotation of the last change stays in Git.
        const { annotations } = cluster.stored.get(key)?.metadata ?? {}
        const plain = wanted.get(key)
        const object =
          plain && canAnnotate && annotations
            ? { ...plain, metadata: { ...plain.metadata, annotations } }
            : plain
        const value = canAnnotate ? `change ${at}` : undefined
        seen.rejections += writeAsTold(cluster, { key, object, value })
        cluster.wait(pauseMs)
        const { objects } = cluster.world.accepted
        const lost = staying.filter(
          ({ kind, metadata }) => !objects[kind as OwnKind].has(metadata.name),
        )
        assert.deepEqual(lost.map(keyOf), [], `out of force after the write of ${key}`)
      }
      cluster.wait(GRACE_MS)
      seen.confirmations += confirmAsTold(cluster, `change ${at}`)
      assert.deepEqual(cluster.world.problems.map(printProblem), [])
      assert.deepEqual(cluster.world.config, freshWorld([...cluster.stored.values()]).config)
      seen.changes++
      seen.writes += writes.length
    }
  })
  await fc.assert(property, { numRuns: RUNS, endOnFailure: true })
  t.diagnostic(JSON.stringify(seen))
  assert.ok(seen.rejections > seen.changes, 'the drawn changes need the annotation')
})
