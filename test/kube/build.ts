// Builds Kubernetes' programs and Helm before `npm run test:kube` starts the tests. The first build takes minutes,
// so it shows its progress, and no test appears to be slow because of it. Its arguments are values of TEST_KUBE
// whose API servers the run needs as well.
import { COMMANDS_BESIDE, commandBeside, kubeCommands, whyNoKube } from './support/commands.ts'
import { buildHelm, whyNoHelm } from './support/helm.ts'

const say = (line: string) => process.stderr.write(`kube: ${line}\n`)

// When a program cannot be built, each test gives the reason itself.
if ((await whyNoKube()) === undefined) {
  await kubeCommands(say)
  for (const edge of process.argv.slice(2)) {
    await kubeCommands(say, { ...process.env, TEST_KUBE: edge })
  }
  for (const name of COMMANDS_BESIDE) await commandBeside(name, say)
}
if ((await whyNoHelm()) === undefined) await buildHelm(say)
