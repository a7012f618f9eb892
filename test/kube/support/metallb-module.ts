// MetalLB and frr-k8s as Go modules: their sources with manifests and charts, and their commands. The tests of a
// migration use both unchanged.
import { join } from 'node:path'
import { execa } from 'execa'
import { buildCommand, versionIn } from './go-build.ts'

const DIR = join(import.meta.dirname, '../metallb')

export const METALLB = 'go.universe.tf/metallb'
export const FRR_K8S = 'github.com/metallb/frr-k8s'
export type Module = typeof METALLB | typeof FRR_K8S

export const versionOf = (module: Module): string => versionIn(DIR, module)

/** Resolves with the path of a command, which is given by its folder in the module. The first build takes minutes. */
export async function buildOf(module: Module, folder: string): Promise<string> {
  const version = versionOf(module)
  const say = (line: string) => process.stderr.write(`metallb: ${line}\n`)
  return await buildCommand(folder.split('/').at(-1)!, say, process.env, {
    dir: DIR,
    version,
    cache: `${module.split('/').at(-1)}-${version}`,
    packageOf: () => `${module}/${folder}`,
    variables: {},
  })
}

/** The path of a file or folder in the sources of a module. */
export async function sourceOf(module: Module, path: string): Promise<string> {
  const { stdout } = await execa('go', ['mod', 'download', '-json', module], { cwd: DIR })
  return join((JSON.parse(stdout) as { Dir: string }).Dir, path)
}

/** MetalLB's Helm chart, which contains that of frr-k8s. */
export const metallbChart = (): Promise<string> => sourceOf(METALLB, 'charts/metallb')
