// `ferrule speaker`: announces the addresses of Services from this node. When the speaker ends, FRR keeps its
// configuration, so that an upgrade costs no route. On layer 2 another node takes over.
import { hadEarlierSpeaker } from '../kube/earlier-speaker.ts'
import { Metrics } from '../metrics/record.ts'
import { AcceptedFile } from '../process/accepted-file.ts'
import { onlyFlags, UsageError } from '../process/flags.ts'
import { tlsOf } from '../process/listening.ts'
import { openLog } from '../process/log.ts'
import { openSource } from '../process/object-source.ts'
import { runRoles } from '../process/role.ts'
import { listeningFlags, sharedFlags, unusedSpeakerFlags } from '../process/role-flags.ts'
import { checkOwnership, l2Ownership } from '../reconciler/speaker/layer2-ownership.ts'
import { openSpeaker, speakerFlags } from '../reconciler/speaker/open-speaker.ts'
import type { CommandHelp } from './help.ts'

const FLAGS = {
  ...sharedFlags,
  ...listeningFlags,
  ...speakerFlags,
  l2Ownership,
  ...unusedSpeakerFlags,
}

export const help: CommandHelp = {
  usage: 'speaker [--objects DIR] --node-name NAME [flags]',
  about:
    'Announces the addresses of Services from this node. Configures FRR through its sockets, answers ARP and NDP where this node is elected, and reports which peers receive each Service. FRR may start later, or restart, at any time.',
  flags: FLAGS,
}

export async function run(args: string[], signal: AbortSignal): Promise<number> {
  const flags = onlyFlags(FLAGS, args)
  const node = flags.nodeName
  if (node === '') throw new UsageError('say which node this is: --node-name NAME')
  checkOwnership(flags)
  const tls = tlsOf(flags)
  const log = openLog(flags.logLevel)
  await using opened = await openSource({ flags, log, role: 'speaker', host: node, signal })
  const { source, client, traffic } = opened
  const metrics = new Metrics({ speaker: true })
  if (traffic) metrics.observeApi(traffic)
  const own = client && { client, ...flags }
  const hadSpeaker = own && (() => hadEarlierSpeaker(own))
  await using accepted = await AcceptedFile.open({ ...flags, log, hadSpeaker })
  await using speaker = await openSpeaker({ flags, node, opened, log, metrics, signal })
  const roles = [speaker.role]
  const { livez } = speaker
  const cluster = client && { client, flags, tls, role: 'speaker' as const }
  return await runRoles({ source, flags, log, metrics, roles, signal, livez, accepted, cluster })
}
