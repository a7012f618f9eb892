// Reads the state of a router in a container, with the commands of FRR or of BIRD.

import type { Docker } from '../../../tools/images/docker.ts'
import type { Netns } from '../../../tools/lab/netns.ts'
import {
  frrState,
  parseBirdRoutes,
  parseBirdSessions,
  type RouterState,
} from '../../../tools/lab/router-state.ts'
import type { RouterSpec } from '../../../tools/lab/topology.ts'

/** The number of updates that a router received from a neighbor, and of sessions they had. */
export interface SessionCounts {
  readonly updates: number
  readonly sessions: number
}

export interface RouterContainer extends RouterState {
  readonly spec: RouterSpec
  readonly netns: Netns
  /** Returns the output of a `show` command. */
  show(command: string): Promise<string>
  countsFor(peer: string): Promise<SessionCounts>
}

export function routerContainer(
  docker: Docker,
  container: string,
  { spec, netns }: Pick<RouterContainer, 'spec' | 'netns'>,
): RouterContainer {
  const run = (...argv: string[]) => docker.run(['exec', container, ...argv])
  return spec.implementation === 'frr'
    ? { spec, netns, ...frrRouter((command) => run('vtysh', '-c', command)) }
    : { spec, netns, ...birdRouter((command) => run('birdc', ...command.split(' '))) }
}

type ShowCommand = (command: string) => Promise<string>
type RouterQueries = Omit<RouterContainer, 'spec' | 'netns'>

interface FrrNeighbor {
  readonly messageStats: { readonly updatesRecv: number }
  readonly connectionsEstablished: number
}

function frrRouter(show: ShowCommand): RouterQueries {
  const json = async <T>(command: string) => JSON.parse(await show(`${command} json`)) as T
  return {
    show,
    ...frrState({ show: json }),
    async countsFor(peer) {
      const all = await json<Record<string, FrrNeighbor>>(`show bgp neighbors ${peer}`)
      const { messageStats, connectionsEstablished } = all[peer]!
      return { updates: messageStats.updatesRecv, sessions: connectionsEstablished }
    },
  }
}

/** BIRD derives the start of a session from a clock that the kernel adjusts, so the milliseconds vary. */
const SAME_MS = 500

function birdRouter(show: ShowCommand): RouterQueries {
  const seen = new Map<string, { begin: number; count: number }>()
  /** BIRD does not count sessions, so this counts those that existed when BIRD was asked. */
  const countOf = (peer: string, since: string): number => {
    const [hours = 0, minutes = 0, seconds = 0] = since.split(':').map(Number)
    const begin = ((hours * 60 + minutes) * 60 + seconds) * 1000
    const last = seen.get(peer)
    const isSame = last !== undefined && Math.abs(begin - last.begin) <= SAME_MS
    const count = (last?.count ?? 0) + (isSame ? 0 : 1)
    seen.set(peer, { begin, count })
    return count
  }
  return {
    show,
    paths: async () => parseBirdRoutes(await show('show route all')),
    rejected: async () => parseBirdRoutes(await show('show route filtered all')),
    sessions: async () =>
      parseBirdSessions(await show('show protocols all'), await show('show bfd sessions')),
    async countsFor(peer) {
      const blocks = (await show('show protocols all')).split(/\n(?=\S)/)
      const block = blocks.find((one) => one.includes(`Neighbor address: ${peer}\n`)) ?? ''
      const updates = /Import updates:\s+(\d+)/.exec(block)?.[1]
      const withdrawals = /Import withdraws:\s+(\d+)/.exec(block)?.[1]
      const [, since] = /^\S+\s+BGP\s+\S+\s+up\s+(\S+)/.exec(block) ?? []
      return {
        updates: Number(updates) + Number(withdrawals),
        sessions: since === undefined ? 0 : countOf(peer, since),
      }
    },
  }
}
