// Installs the programs of Kubernetes and Helm that this machine lacks. The runner and the benchmarks do this
// first, so that nothing appears to be slow because of it. TEST_KUBE selects the API server.
import { installProgram } from './support/programs.ts'
import { PROGRAM_NAMES } from './support/releases.ts'

for (const name of PROGRAM_NAMES) await installProgram(name)
