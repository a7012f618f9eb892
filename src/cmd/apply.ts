// `ferrule apply`: writes a set of pools, advertisements and peers as one change. The chart runs it for the objects in its values.
import type { RawObject } from '../api/kinds.ts'
import { type ApplyRejection, applyObjects, printRejection, readForApply } from '../apply/apply.ts'
import {
  type ApplyPreview,
  isDisruptive,
  previewApply,
  previewOfErrors,
  printPreview,
} from '../apply/preview.ts'
import { APPLIED_LABEL, type AppliedObject, problemsOfGiven } from '../apply/steps.ts'
import { printProblem } from '../config/problem.ts'
import { readNamedFiles } from '../folder/named-files.ts'
import { accessFlags, accessTo, filenameFlag, objectsFlags } from '../inspect/objects-flags.ts'
import { printAs } from '../inspect/output.ts'
import { openClient } from '../kube/client/client.ts'
import { NO_FENCE } from '../kube/write/write.ts'
import { planFlags } from '../program/component-flags.ts'
import {
  booleanFlag,
  choiceFlag,
  durationFlag,
  type FlagValues,
  onlyFlags,
  UsageError,
} from '../program/flags.ts'
import type { CommandHelp } from '../program/help.ts'
import { oneLine, print } from '../program/print.ts'

const flags = {
  filename: {
    ...filenameFlag,
    about: 'File with all objects; - is standard input. You can repeat the flag.',
  },
  prune: booleanFlag(
    'Delete the objects that this command or the chart has written earlier, and that are not in the files.',
  ),
  allowServiceLoss: booleanFlag(
    'Apply the objects even if a Service would lose an address, its last BGP route, or the node that answers for it on layer 2.',
  ),
  dryRun: booleanFlag(
    'Change nothing, and list the effects: each Service whose address, BGP route or answer on layer 2 would come, change or go, and each BGP session that would start, end or restart. The files may also contain Secrets, to preview a new password.',
  ),
  strict: booleanFlag(
    'With --dry-run: exit with 1 if a Service would lose anything, or a session would end or restart.',
  ),
  output: {
    ...choiceFlag('With --dry-run: format of the output.', ['text', 'json', 'yaml'], 'text'),
    short: 'o',
  },
  timeout: durationFlag(
    'How long to try again while the API server or the webhook rejects a request.',
    180,
  ),
  ...accessFlags,
  lbClass: planFlags.lbClass,
  frrk8sNamespace: objectsFlags.frrk8sNamespace,
}

export const help: CommandHelp = {
  usage:
    'apply -f FILE [--prune] [--dry-run [--strict] [-o json]] [--allow-service-loss] [--lb-class CLASS] [--kubeconfig FILE]',
  about: [
    `Writes pools, advertisements, peers, BFD profiles and communities to the cluster as one change. It gives them the label ${APPLIED_LABEL}=true, and only with --prune deletes the objects with this label that are not in the files. The Helm chart runs it with --prune for the objects in its values.`,
    'If the result would have an error, or a Service would stop working, the command changes nothing and exits with 1. A dry run has the same exit code.',
    'Without --lb-class, the command takes the class from the running speakers.',
  ],
  examples: {
    'apply -f network.yaml --dry-run': 'List what the change would do',
    'apply -f network.yaml': 'Make the change',
    'apply -f network.yaml --prune': 'Also delete the objects that the file no longer has',
  },
  flags,
}

const SHOWN_MAX = 20

const say = (line: string): void => print(oneLine(line))

export async function run(args: string[], signal: AbortSignal): Promise<number> {
  const asked = onlyFlags(flags, args)
  const { filename, namespace, frrk8sNamespace, lbClass, dryRun } = asked
  if (filename.length === 0) throw new UsageError('name the objects: -f FILE')
  if (!dryRun && (asked.strict || asked.output !== 'text')) {
    throw new UsageError('--strict and -o need --dry-run')
  }
  const read = readNamedFiles(filename, namespace)
  const isSecret = ({ kind }: RawObject) => dryRun && kind === 'Secret'
  const given = read.written.filter((object) => !isSecret(object)) as AppliedObject[]
  const errors = [
    ...read.problems.filter(({ severity }) => !severity),
    ...given.flatMap((object) => problemsOfGiven(object, namespace)),
  ]
  if (errors.length > 0) {
    if (dryRun) return show(previewOfErrors(errors), asked)
    return reject({ objections: errors.map(printProblem), isLoss: false, hasBegun: false })
  }
  if (read.written.length === 0) throw new UsageError('-f: the files have no object')
  using client = openClient(await accessTo(asked))
  const place = { client, namespace, frrk8sNamespace, signal }
  const change = {
    ...place,
    lbClass,
    given,
    prunes: asked.prune,
    allowsLosses: asked.allowServiceLoss,
  }
  if (dryRun) {
    const cluster = await readForApply(place)
    const secrets = read.written.filter(isSecret)
    return show(previewApply({ ...change, ...cluster, secrets, now: Date.now() }), asked)
  }
  const patienceMs = asked.timeout.ms
  const rejection = await applyObjects({ ...change, fence: NO_FENCE, patienceMs, say })
  return rejection ? reject(rejection) : 0
}

function show(preview: ApplyPreview, { output, strict }: FlagValues<typeof flags>): number {
  if (output === 'text') printPreview(preview).forEach(say)
  else printAs(output, JSON.stringify(preview, undefined, 2))
  return preview.isRejected || (strict && isDisruptive(preview)) ? 1 : 0
}

function reject(rejection: ApplyRejection): number {
  // The chart sets it for its Job.
  const wording = { shownMax: SHOWN_MAX, confirmation: process.env.FERRULE_CONFIRMATION ?? '' }
  process.stderr.write(`${printRejection(rejection, wording).join('\n')}\n`)
  return 1
}
