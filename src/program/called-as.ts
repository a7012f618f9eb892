// The name under which the user started this program. The package installs one file under three names.
import { basename } from 'node:path'

/** `bin/ferrule.js` passes the name in `argv0` when it starts another Node.js. */
const isCalled = (name: string): boolean =>
  [process.argv[1] ?? '', process.argv0].some((path) => basename(path) === name)

export const isKubectlPlugin = isCalled('kubectl-ferrule')

/** kubectl runs the program under this name to complete a command line. */
export const isKubectlCompletion = isCalled('kubectl_complete-ferrule')

export const PROGRAM = isKubectlPlugin ? 'kubectl ferrule' : 'ferrule'
