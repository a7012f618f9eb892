// The list of commands. Each command is a module that is loaded only when it runs, so that `ferrule --help` does not load
// FRR's grammar, and a speaker does not load the lab.
import type { CommandHelp } from './help.ts'

export interface Command {
  readonly help: string | CommandHelp
  /** Returns the exit code. */
  readonly run: (args: string[], signal: AbortSignal) => Promise<number>
}

export interface CommandEntry {
  readonly about: string
  readonly load: () => Promise<Command>
}

const entry = (about: string, load: CommandEntry['load']): CommandEntry => ({ about, load })

export const COMMANDS: ReadonlyMap<string, CommandEntry> = new Map([
  ['controller', entry('give addresses to Services', () => import('./controller.ts'))],
  ['speaker', entry('announce the addresses from this node', () => import('./speaker.ts'))],
  ['standalone', entry('run both in one process, for one host', () => import('./standalone.ts'))],
  ['operator', entry('install from a MetalLB object', () => import('./operator.ts'))],
  ['check', entry('find every problem in a folder or cluster', () => import('./check.ts'))],
  [
    'convert',
    entry('print the objects that replace an old ConfigMap', () => import('./convert.ts')),
  ],
  ['plan', entry('show what a node would announce, and why not', () => import('./plan.ts'))],
  ['render', entry('print the frr.conf of a node', () => import('./render.ts'))],
  [
    'explain',
    entry('follow one Service from its pool to the routers', () => import('./explain.ts')),
  ],
  ['status', entry('show the state of this node: sessions, layer 2', () => import('./status.ts'))],
  ['clear', entry('restart one BGP session of this node', () => import('./clear.ts'))],
  [
    'rotate-key',
    entry('change the memberlist key while speakers run', () => import('./rotate-key.ts')),
  ],
  [
    'must-gather',
    entry('collect everything that helps to find a fault', () => import('./must-gather.ts')),
  ],
  ['lab', entry('run routers and nodes in network namespaces', () => import('./lab.ts'))],
  ['images', entry('build the container images', () => import('./images.ts'))],
  ['setup', entry('install what the lab and the tests need', () => import('./setup.ts'))],
  ['generate', entry('write the generated files of the repository', () => import('./generate.ts'))],
])
