// Runs Helm for the tests. It sees only the settings that a test passes, none of this machine.
import { join } from 'node:path'
import { execa } from 'execa'
import { programPath } from './programs.ts'

export interface Helm {
  /** The path of the program. */
  readonly program: string
  /** Resolves with Helm's output, or throws an error that contains its messages. */
  readonly run: (args: readonly string[], input?: string) => Promise<string>
}

/** Helm keeps its cache and its settings in `dir`. */
export async function openHelm(dir: string, kubeconfig?: string): Promise<Helm> {
  const program = await programPath('helm')
  const env = {
    PATH: process.env.PATH,
    // Below HOME, Helm caches the list of kinds that the API server has.
    HOME: dir,
    HELM_CACHE_HOME: join(dir, 'cache'),
    HELM_CONFIG_HOME: join(dir, 'config'),
    HELM_DATA_HOME: join(dir, 'data'),
    KUBECONFIG: kubeconfig ?? join(dir, 'no-cluster'),
  }
  return {
    program,
    run: async (args, input = '') => {
      const options = { env, extendEnv: false, input, reject: false } as const
      const { failed, stdout, stderr } = await execa(program, args, options)
      if (failed) throw new Error(`helm ${args.join(' ')}: ${stderr}\n${stdout}`)
      return stdout
    },
  }
}
