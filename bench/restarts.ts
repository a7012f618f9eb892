// Measures how long the neighbor lacks the right routes after bgpd was killed while 300 Services changed.

import { restartUnderChange } from '../test/net/support/restarts.ts'
import { imageFrr } from '../test/support/site/frr-versions.ts'
import type { Bench } from './measure.ts'

export const bench: Bench = {
  about: 'from a new bgpd to the right routes at the neighbour',
  whyNot: async () => (await imageFrr()).missing,
  run: async ({ quick }) => {
    const samples = await restartUnderChange(await imageFrr(), quick ? 10 : 100)
    return [{ what: 'bgpd was killed while Services changed', unit: 'ms', samples }]
  },
}
