// The two ways in which tests build a node with a real FRR: with a receiver as its neighbor, which records
// every update, or with the speaker in the test's own process.

import assert from 'node:assert/strict'
import { openFolder } from '../../../src/folder/folder.ts'
import { openFrr } from '../../../src/frr/apply/apply.ts'
import { Observer } from '../../../src/frr/sessions/observer.ts'
import { Metrics } from '../../../src/metrics/record.ts'
import type { Log } from '../../../src/program/log.ts'
import { Speaker, type SpeakerEdges } from '../../../src/speaker/speaker.ts'
import type { LabFrr } from '../../../tools/lab/frr.ts'
import { Hearing } from '../../support/lab/hearing.ts'
import type { WitnessOptions } from '../../support/lab/witness.ts'
import { PLAN_FLAGS } from '../../support/objects/build.ts'
import type { Neighbor } from '../../support/objects/many-services.ts'
import { FakeLayer2 } from '../../support/processes/start-speaker.ts'
import type { Site } from '../../support/site/site.ts'

export interface FrrPairOptions extends Pick<WitnessOptions, 'habit'> {
  readonly neighbor: Pick<Neighbor, 'nodeAddress' | 'address' | 'asn'>
  /** The configuration with which FRR starts. */
  readonly config?: string
}

/** An FRR and its neighbor, joined by a link. */
export type FrrPair = Awaited<ReturnType<typeof addFrrPair>>

export async function addFrrPair(site: Site, { neighbor, config, habit }: FrrPairOptions) {
  const { nodeAddress, address, asn } = neighbor
  const pair = await site.addPair({ node: [`${nodeAddress}/24`], router: [`${address}/24`] })
  const witness = await site.startWitness({ netns: pair.router, asn, habit })
  const frr = await site.startFrr(pair.netns, { config })
  return { ...pair, frr, hearing: new Hearing(witness, nodeAddress) }
}

interface SpeakerOverFrrOptions extends Pick<SpeakerEdges, 'record'> {
  readonly frr: LabFrr
  readonly log: Log
}

/** The speaker of the node `n1`. It writes its statuses below the site's folder of objects. */
export async function addSpeakerOverFrr(site: Site, options: SpeakerOverFrrOptions) {
  const { log, record } = options
  const { runDir, configDir } = options.frr
  const folder = { dir: site.objectsDir, namespace: 'm', onError: assert.fail, watch: false }
  const source = site.use(openFolder(folder))
  const observer = site.use(new Observer({ runDir, log }))
  const frr = site.use(await openFrr({ runDir, configDir, log }))
  const metrics = new Metrics({ speaker: true })
  const edges = { source, frr, observer, l2: new FakeLayer2(), log, metrics, record }
  const settings = { node: 'n1', namespace: 'm', serviceBgpStatusMax: 100_000, ...PLAN_FLAGS }
  const component = new Speaker(settings, edges)
  site.defer(() => component.finish())
  return { component, metrics }
}
