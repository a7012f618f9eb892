// Parses a case's `peers.yaml`: the routes that each neighbor must receive. People write it by hand from
// what a BGPPeer promises, never from Ferrule's output, so the parser rejects every unknown word.
import { existsSync, globSync, readFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { parse } from 'yaml'
import { z } from 'zod'
import { parseCidr } from '../../../src/net/prefix.ts'
import { ROOT } from '../../support/repository/source.ts'

export const CASES = join(ROOT, 'test/cases')

/** The networks that a case can choose; network.ts describes their machines. */
export const NETWORKS = ['one-hop', 'several-hops', 'unnumbered', 'ipv6-only'] as const
export type NetworkName = (typeof NETWORKS)[number]

const asn = z.number().int().min(1).max(4_294_967_295)
// The canonical form, which FRR and BIRD print too, so texts can be compared.
const prefix = z.string().refine((text) => parseCidr(text)?.text === text, 'not a masked prefix')
const tuple = (length: number) => z.string().regex(new RegExp(`^\\d+(:\\d+){${length - 1}}$`))

const Route = z.strictObject({
  prefix,
  /** The node's own address on the link to this neighbor, or any other address. */
  nextHop: z.union([z.enum(['node4', 'node6', 'link-local']), z.ipv4()]),
  asPath: z.array(asn),
  /** Only on internal sessions: an external neighbor never receives one. */
  localPref: z.number().int().optional(),
  /** FRR sends a MED to every neighbor, 0 where nothing sets it. */
  med: z.number().int().default(0),
  communities: z.array(tuple(2)).default([]),
  largeCommunities: z.array(tuple(3)).default([]),
})

const Router = z.strictObject({
  /** The router's own AS number. */
  asn,
  /** The node's side of the session, as the router sees it. An absent field may have any value. */
  sees: z.strictObject({
    asn,
    routerId: z.ipv4().optional(),
    holdTimeSeconds: z.number().int().optional(),
    gracefulRestart: z.boolean().optional(),
  }),
  /** The complete list. Any other route is an error, also when the list is empty. */
  hears: z.array(Route),
  /** BIRD always announces some routes: these, or a few usual ones. */
  announces: z.array(prefix).default(['0.0.0.0/0', '198.51.100.0/24', '::/0', '2001:db8:77::/64']),
  /** The node accepts only these of them. */
  nodeLearns: z.array(prefix).default([]),
})

const Peers = z
  .strictObject({
    network: z.enum(NETWORKS).default('one-hop'),
    /** A folder beside this file with objects that the case lacks. */
    with: z.enum(['one-service']).optional(),
    /**
     * `bird` where the case needs a real router: TCP MD5, router advertisements, or routes from the router.
     */
    witness: z.enum(['receiver', 'bird']).default('receiver'),
    /** By the name of the BGPPeer. */
    routers: z.record(z.string(), Router),
  })
  .superRefine((peers, context) => {
    if (peers.witness === 'bird') return
    for (const [name, { sees, nodeLearns }] of Object.entries(peers.routers)) {
      const onlyBird = Object.keys(sees).filter((key) => key !== 'asn')
      if (nodeLearns.length > 0) onlyBird.push('nodeLearns')
      for (const key of onlyBird) {
        const message = `"${key}" can only be checked with "witness: bird"`
        context.addIssue({ code: 'custom', path: ['routers', name], message })
      }
    }
  })

export type RouteExpectation = z.output<typeof Route>
export type RouterExpectation = z.output<typeof Router>
export type PeersExpectation = z.output<typeof Peers>

export interface Case extends PeersExpectation {
  readonly name: string
  /** The folders that contain its objects, its own one first. */
  readonly dirs: readonly [string, ...string[]]
}

export function parsePeers(text: string, path: string): PeersExpectation {
  const parsed = Peers.safeParse(parse(text))
  if (!parsed.success) throw new Error(`${path}: ${z.prettifyError(parsed.error)}`)
  return parsed.data
}

/** Every case that has a `peers.yaml`, sorted by name. */
export function casesWithPeers(): Case[] {
  return globSync('*/peers.yaml', { cwd: CASES })
    .sort()
    .map((file) => readCase(basename(dirname(file))))
}

export function readCase(name: string): Case {
  const dir = join(CASES, name)
  const path = join(dir, 'peers.yaml')
  if (!existsSync(path)) throw new Error(`case ${name} has no peers.yaml`)
  const peers = parsePeers(readFileSync(path, 'utf8'), path)
  const more = peers.with ? [join(import.meta.dirname, peers.with)] : []
  return { ...peers, name, dirs: [dir, ...more] }
}
