// The programs of MetalLB and frr-k8s, compiled from the Go modules that test/kube/metallb/go.mod names.
import { basename, join } from 'node:path'
import { cacheDir } from '../../../tools/setup/cache-dir.ts'
import { buildCommand, versionIn } from '../repository/go-build.ts'

const MOD_FILE = join(import.meta.dirname, '../../kube/metallb/go.mod')
export const METALLB = 'go.universe.tf/metallb'
export const FRR_K8S = 'github.com/metallb/frr-k8s'

export const versionOf = (module: string): string => versionIn(MOD_FILE, module)

/** Resolves with the path of the command in this folder of a module. The first build takes minutes. */
export function buildOf(module: string, folder: string): Promise<string> {
  const dir = join(cacheDir(process.env), `${basename(module)}-${versionOf(module)}`)
  const path = join(dir, basename(folder))
  return buildCommand({ modFile: MOD_FILE, package: `${module}/${folder}`, path })
}
