// The second half of a case: the plan without the case's routes, and with one new Service, which a neighbor of a
// FRRConfiguration hears from there. BGP delivers in order, so when its route has arrived, every earlier update has, too.
import { join } from 'node:path'
import type { ResolvedSession } from '../../../src/config/config.ts'
import type { Family } from '../../../src/net/address.ts'
import { prefix } from '../../../src/net/prefix.ts'
import type { SpeakerPlan } from '../../../src/reconciler/speaker/plan.ts'
import { sessionFamilies } from '../../../src/render/neighbor.ts'
import { worldOfCase } from '../../support/objects/case-options.ts'
import type { Case } from './expectation.ts'
import { planOf } from './node.ts'

const DIR = join(import.meta.dirname, 'one-more')
const KEY = 'default/one-more'
const PREFIXES: Readonly<Record<Family, string>> = {
  4: '203.0.113.99/32',
  6: '2001:db8:99::99/128',
}

/** The prefixes of the new Service on a session with these families. */
export const oneMoreOn = (families: readonly Family[]): string[] =>
  families.map((family) => PREFIXES[family])

export function planAfterwards({ dirs: [dir, ...more] }: Case): SpeakerPlan {
  const world = worldOfCase(dir, ...more, DIR)
  const services = new Map([...world.services].filter(([key]) => key === KEY))
  const parts = world.config.frrConfigurations.map((part) => ({
    ...part,
    routers: part.routers.map((router) => ({
      ...router,
      sessions: router.sessions.map(withOneMore),
    })),
  }))
  return planOf({ ...world, services, config: { ...world.config, frrConfigurations: parts } })
}

const withOneMore = (session: ResolvedSession): ResolvedSession => ({
  ...session,
  routes: oneMoreOn(sessionFamilies(session.peer)).map((text) => ({
    prefix: prefix(text),
    communities: [],
  })),
})
