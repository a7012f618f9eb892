// Pure. Gives a prediction the evidence of a verdict: a node without a speaker, or a session that is down, replaces no other.

import { isLost } from '../../api/core.ts'
import type { World } from '../../config/world.ts'
import type { ClusterFacts } from '../../reconciler/prediction/effects.ts'
import { flagsOfSpeakers, readStates } from '../reported-states.ts'
import { evidenceIn, evidenceOn, type SpeakerReports } from './evidence.ts'

export function nodeFactsIn(
  reports: SpeakerReports,
  world: Pick<World, 'config' | 'nodes'>,
): Omit<ClusterFacts, 'slicesOf'> {
  const { speakers, states = [] } = reports
  const evidence = evidenceIn(reports, world)
  const interfaces = new Map(
    readStates(states).map(({ node, interfaces: names }) => [node, names && new Set(names)]),
  )
  return {
    ignoreExcludeLb: flagsOfSpeakers(speakers, states).ignoreExcludeLb ?? false,
    lacksSpeaker(node) {
      const { speaker } = evidenceOn(evidence, node)
      // Without any report, the speakers have yet to start.
      if (speaker === 'none') return evidence.nodes.size > 0
      return speaker === 'doubtful' && isLost(world.nodes.get(node))
    },
    lacksSession(node, { name }, family) {
      const session = evidenceOn(evidence, node).sessions.get(name)
      if (!session) return false
      const { state, sent } = session
      if (state === 'Unknown') return sent[family] === undefined
      return state !== 'Established' || (sent[family] ?? 'None') === 'None'
    },
    interfacesOn: (node) => interfaces.get(node),
  }
}
