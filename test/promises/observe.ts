// Observes the surface of a checkout, and its answers to some cases. This happens in a process without environment,
// so that neither a variable nor the vtysh of this machine changes an answer.
import { join } from 'node:path'
import { execaNode, getOneMessage, sendMessage } from 'execa'
import { answersFor, type CaseAnswers, type CaseInput } from './case-answers.ts'
import { readSurface, type Surface } from './surface.ts'

export interface Observation extends Surface {
  readonly answers: Readonly<Record<string, CaseAnswers>>
}

export type CaseInputs = Readonly<Record<string, CaseInput>>

export async function observe(root: string, inputs: CaseInputs): Promise<Observation> {
  const options = {
    env: { PATH: '', NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE },
    extendEnv: false,
    nodeOptions: [],
    ipcInput: { root, inputs },
  }
  const { ipcOutput } = await execaNode(import.meta.filename, options)
  return ipcOutput[0] as Observation
}

if (import.meta.main) {
  const { root, inputs } = (await getOneMessage()) as { root: string; inputs: CaseInputs }
  const { COMMANDS } = await import(join(root, 'src/cmd/commands.ts'))
  const answers: Record<string, CaseAnswers> = {}
  for (const [name, input] of Object.entries(inputs))
    answers[name] = await answersFor(COMMANDS, input)
  await sendMessage({ ...(await readSurface(root, COMMANDS)), answers })
}
