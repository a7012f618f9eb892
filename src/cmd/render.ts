// `ferrule render`: prints the frr.conf that a node would get.

import { confWithoutSecrets } from '../frr/raw/split.ts'
import { askedNode, readWorld } from '../inspect/asked-world.ts'
import { openReader } from '../inspect/object-reader.ts'
import { filenameFlag, OBJECTS_USAGE, objectsFlags, strictFlag } from '../inspect/objects-flags.ts'
import { nodeFlags, planFlags, RUNNING_FLAGS_HELP } from '../program/component-flags.ts'
import { booleanFlag, onlyFlags } from '../program/flags.ts'
import type { CommandHelp } from '../program/help.ts'
import { withoutControls } from '../program/print.ts'
import { planSpeaker } from '../reconciler/speaker/plan.ts'
import { numberClasses } from '../render/classes.ts'
import { renderFrrConf } from '../render/templates.ts'

const { nodeName } = nodeFlags
const flags = {
  ...objectsFlags,
  filename: filenameFlag,
  nodeName,
  strict: strictFlag,
  showSecrets: booleanFlag(
    'Print everything as FRR gets it, with passwords. A password that you may not read is printed as <not-readable>.',
  ),
  ...planFlags,
}

export const help: CommandHelp = {
  usage: `render ${OBJECTS_USAGE} --node NAME`,
  about: [
    'Prints the FRR configuration that a node would get. *** stands for each password, and in custom FRR configuration also for comments and for words that Ferrule does not know to be harmless.',
    'Services in a folder get the addresses that the controller would give. A running speaker may use other numbers for its route-maps. Standard error names each object that is left out.',
    RUNNING_FLAGS_HELP,
  ],
  examples: { 'render --objects config/ --node n1': 'Print the frr.conf for a folder' },
  flags,
}

export async function run(args: string[], signal: AbortSignal): Promise<number> {
  const given = onlyFlags(flags, args)
  using reader = await openReader(given, signal)
  const read = await readWorld(reader, given)
  const { name, world, isIncomplete } = askedNode(read.world, given.nodeName)
  const { frr } = planSpeaker({ ...world, ...given, ...read.running, node: name, hostname: name })
  const conf = renderFrrConf(frr, numberClasses(frr))
  const text = given.showSecrets ? conf : confWithoutSecrets(conf)
  // A file gets every byte.
  process.stdout.write(process.stdout.isTTY ? withoutControls(text) : text)
  return given.strict && isIncomplete ? 1 : 0
}
