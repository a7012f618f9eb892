// Builds one command from a go.mod of the tests into the user's cache directory, which all checkouts share. A lock
// allows one build at a time, and a finished command appears in one step.
import { readFileSync } from 'node:fs'
import { mkdir, mkdtemp, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { execa } from 'execa'
import { anyExists } from '../../../src/lab/packages.ts'
import { holdLock } from '../../../src/lab/process.ts'

type Env = Readonly<Record<string, string | undefined>>

/** Each project has its own go.mod, because their dependencies may conflict. */
export interface GoModule {
  readonly dir: string
  readonly version: string
  /** The name of the cache directory. It contains the version, so that a new version never uses an old build. */
  readonly cache: string
  readonly packageOf: (command: string) => string
  /** String variables of Go packages that the linker sets. */
  readonly variables: Readonly<Record<string, string>>
  /** More flags of `go build`. */
  readonly flags?: readonly string[]
}

const KUBE = join(import.meta.dirname, '../apiserver')
export const KUBE_VERSION = versionIn(KUBE, 'k8s.io/kubernetes')

/** Values of TEST_KUBE: the first and the last version of the API server that Ferrule supports. */
export const KUBE_EDGES = ['oldest', 'newest'] as const

/** The runner starts a test file that calls this once more for each of `KUBE_EDGES`. */
export const apiServerVersion = (env: Env = process.env): string =>
  kubernetes('kube-apiserver', env).version

/** TEST_KUBE selects the API server. The other commands have one version. */
function kubernetes(command: string, { TEST_KUBE }: Env): GoModule {
  const modFile = TEST_KUBE && command === 'kube-apiserver' ? `${TEST_KUBE}.mod` : 'go.mod'
  const version = versionIn(KUBE, 'k8s.io/kubernetes', modFile)
  return {
    dir: KUBE,
    version,
    cache: `kube-${version}`,
    packageOf: (name) => `k8s.io/kubernetes/cmd/${name}`,
    variables: kubernetesVersion(version),
    // Old versions have clients of cloud providers, which take longer to build than the rest.
    flags: [`-modfile=${modFile}`, '-tags=providerless'],
  }
}

/** The version of `module` that the go.mod in `dir` requires. */
export function versionIn(dir: string, module: string, modFile = 'go.mod'): string {
  const required = new RegExp(`^(?:require |\\t)${module.replaceAll('.', '\\.')} (v\\S+)`, 'm')
  const version = required.exec(readFileSync(join(dir, modFile), 'utf8'))?.[1]
  if (version === undefined) throw new Error(`${dir}/${modFile} does not require ${module}`)
  return version
}

function cacheDir(env: Env, { cache }: GoModule): string {
  return join(env.XDG_CACHE_HOME || join(env.HOME || '/root', '.cache'), 'ferrule', cache)
}

/** The path that the command has after it is built. */
export const builtPath = (command: string, env: Env, module = kubernetes(command, env)): string =>
  join(cacheDir(env, module), command)

export async function buildCommand(
  command: string,
  say: (line: string) => void,
  env: Env,
  module = kubernetes(command, env),
): Promise<string> {
  const path = builtPath(command, env, module)
  if (await anyExists([path])) return path
  const dir = cacheDir(env, module)
  await mkdir(dir, { recursive: true })
  await using _ = await holdLock(join(dir, 'lock'))
  // The previous owner of the lock may have built the command.
  if (await anyExists([path])) return path

  say(`building ${command} ${module.version}, once: some minutes`)
  const work = await mkdtemp(`${path}.new-`)
  await using _work = { [Symbol.asyncDispose]: () => rm(work, { recursive: true, force: true }) }
  const fresh = join(work, command)
  const { flags = [] } = module
  const all = [...flags, '-mod=readonly', '-trimpath', '-ldflags', linkerFlags(module), '-o', fresh]
  // Not with `nice`: beside other tests, such a build gets so little CPU time that its own test runs out of time.
  const argv = ['build', ...all, module.packageOf(command)]
  await execa('go', argv, { cwd: module.dir, env: { CGO_ENABLED: '0' } })
  await rename(fresh, path)
  say(`${path} is ready`)
  return path
}

/** Strips the binary and sets its version, as in a release: clients read the version and may depend on it. */
function linkerFlags({ variables }: GoModule): string {
  const set = Object.entries(variables).map(([name, value]) => `-X ${name}=${value}`)
  return ['-s', '-w', ...set].join(' ')
}

function kubernetesVersion(version: string): Record<string, string> {
  const [, major = '', minor = ''] = /^v(\d+)\.(\d+)/.exec(version) ?? []
  const parts = { gitVersion: version, gitMajor: major, gitMinor: minor }
  const packages = ['k8s.io/component-base/version', 'k8s.io/client-go/pkg/version']
  return Object.fromEntries(
    packages.flatMap((one) =>
      Object.entries(parts).map(([name, value]) => [`${one}.${name}`, value]),
    ),
  )
}
