// `ferrule standalone`: controller and speaker in one process over one folder, for a host that announces a few
// addresses without Kubernetes.
import { hostname } from 'node:os'
import { Controller } from '../controller/controller.ts'
import { NetworkWatch } from '../controller/network-reports.ts'
import { Metrics } from '../metrics/record.ts'
import { AcceptedFile } from '../process/accepted-file.ts'
import { openSource } from '../process/object-source.ts'
import { runComponents } from '../process/run.ts'
import { sharedFlags } from '../program/component-flags.ts'
import { onlyFlags, UsageError } from '../program/flags.ts'
import type { CommandHelp } from '../program/help.ts'
import { openLog } from '../program/log.ts'
import { openSpeaker, speakerFlags } from '../speaker/open-speaker.ts'

const FLAGS = { ...sharedFlags, ...speakerFlags }

export const help: CommandHelp = {
  usage: 'standalone --objects DIR [--node-name NAME] [flags]',
  about:
    'Runs controller and speaker in one process. Gives addresses to the Services in a folder and announces them from this host. Without --node-name the node has the name of the machine.',
  examples: { 'standalone --objects /etc/ferrule': 'Serve the Services of a folder' },
  flags: FLAGS,
}

export async function run(args: string[], signal: AbortSignal): Promise<number> {
  // The other modes need a cluster, where each node writes which addresses it answers for.
  const flags = { ...onlyFlags(FLAGS, args), l2Ownership: 'hash' as const }
  const log = openLog(flags.logLevel)
  if (flags.objects === '') throw new UsageError('say where the objects are: --objects DIR')
  await using opened = await openSource({ flags, log, component: 'speaker', signal })
  const { source } = opened
  const metrics = new Metrics({ controller: true, speaker: true })
  const node = flags.nodeName || hostname()
  await using accepted = await AcceptedFile.open({ ...flags, log })
  await using speaker = await openSpeaker({ flags, node, opened, log, metrics, signal })
  // With `--once` no later pass would move the address.
  const gracePeriodMs = flags.once ? 0 : flags.gracePeriodMs
  using networks = await NetworkWatch.open({ ...flags, log })
  const edges = { source, log, metrics, networks }
  const controller = new Controller({ ...edges, hasSpeaker: true, gracePeriodMs })
  const components = [controller, speaker.component]
  const { livez } = speaker
  return await runComponents({
    source,
    flags,
    log,
    metrics,
    components,
    signal,
    livez,
    accepted,
    node,
  })
}
