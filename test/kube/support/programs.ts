// Provides the programs of Kubernetes and Helm: from this machine, else from conda-forge, else built with Go.
// Tests only look for them. The runner installs them first, and so does `node test/kube/install-programs.ts`.
// etcd comes from `npm run setup`.
import { existsSync } from 'node:fs'
import { mkdir, rm, writeFile } from 'node:fs/promises'
import { delimiter, join } from 'node:path'
import { execa } from 'execa'
import { holdLock } from '../../../tools/lab/process.ts'
import { cacheDir } from '../../../tools/setup/cache-dir.ts'
import { findEtcd, WANTED_ETCD } from '../../../tools/setup/etcd.ts'
import { whyNoGo } from '../../../tools/setup/packages.ts'
import { skipOutsideCi } from '../../support/harness/skip.ts'
import { buildCommand } from '../../support/repository/go-build.ts'
import { type Env, minorIn, type ProgramName, type Release, releaseOf } from './releases.ts'

type Name = ProgramName | 'etcd'

/** The path of a program. Throws an error that says how to get a missing one. */
export async function programPath(name: Name, env: Env = process.env): Promise<string> {
  const path = await findProgram(name, env)
  if (path === undefined) throw new Error(adviceFor(name, env))
  return path
}

async function skipWithout(...names: Name[]): Promise<string | false> {
  for (const name of names) {
    if (!(await findProgram(name, process.env))) return skipOutsideCi(adviceFor(name, process.env))
  }
  return false
}

export const skipWithoutKube = () => skipWithout('etcd', 'kube-apiserver', 'kubectl')
export const skipWithoutHelm = () => skipWithout('helm')
export const skipWithoutControllers = async () =>
  (await skipWithoutKube()) || (await skipWithout('kube-controller-manager', 'kube-scheduler'))
export const skipWithoutNodePrograms = async () =>
  (await skipWithoutControllers()) || (await skipWithout('kubelet', 'kube-proxy'))

function adviceFor(name: Name, env: Env): string {
  if (name === 'etcd') return `there is no ${WANTED_ETCD}: run npm run setup`
  const { minor } = releaseOf(name, env)
  return `there is no ${name} ${minor}: put it into PATH, or install micromamba or Go and run make test`
}

async function findProgram(name: Name, env: Env): Promise<string | undefined> {
  if (name === 'etcd') return await findEtcd(env)
  const dirs = [env.KUBEBUILDER_ASSETS, ...(env.PATH?.split(delimiter) ?? [])]
  const own = dirs.flatMap((dir) => (dir ? [join(dir, name)] : [])).filter(existsSync)
  const release = releaseOf(name, env)
  for (const path of own) {
    const { stdout } = await execa(path, release.versionArgs, { reject: false })
    if (minorIn(stdout ?? '') === release.minor) return path
  }
  const prefix = condaPrefix(release, env)
  if (existsSync(join(prefix, COMPLETE))) return join(prefix, 'bin', name)
  return existsSync(release.go.path) ? release.go.path : undefined
}

/** Does nothing when the program is there. Leaves it missing when the machine has neither micromamba nor Go. */
export async function installProgram(name: ProgramName, env: Env = process.env): Promise<void> {
  if (await findProgram(name, env)) return
  const release = releaseOf(name, env)
  const whyNotConda = await installFromConda(release, env)
  if (whyNotConda === undefined) return
  const whyNotGo = await whyNoGo(env)
  console.error(`${name} ${release.minor}: ${whyNotConda}${whyNotGo ? `, and ${whyNotGo}` : ''}`)
  if (whyNotGo === undefined) await buildCommand(release.go)
}

/** Installs a program that a single drill needs. Returns its path. */
export async function condaProgram(
  name: string,
  minor: string,
  condaPackage = name,
): Promise<string> {
  const wanted = { condaPackage, minor }
  const whyNot = await installFromConda(wanted, process.env)
  if (whyNot !== undefined) throw new Error(whyNot)
  return join(condaPrefix(wanted, process.env), 'bin', name)
}

export const helm4Program = (): Promise<string> => condaProgram('helm', '4.2', 'kubernetes-helm')

export async function skipWithoutConda(): Promise<string | false> {
  const { failed } = await execa('micromamba', ['--version'], { reject: false })
  return skipOutsideCi(failed && 'there is no micromamba in PATH')
}

type CondaPackage = Pick<Release, 'condaPackage' | 'minor'>

/** Marks an environment whose installation has ended. Environments contain their own path, so none can be renamed. */
const COMPLETE = 'complete'

const condaPrefix = ({ condaPackage, minor }: CondaPackage, env: Env): string =>
  join(cacheDir(env), 'conda', `${condaPackage}-${minor}`)

/** Returns why that failed. */
async function installFromConda(release: CondaPackage, env: Env): Promise<string | undefined> {
  const root = join(cacheDir(env), 'conda')
  const prefix = condaPrefix(release, env)
  await mkdir(root, { recursive: true })
  await using _ = await holdLock(join(root, 'lock'))
  if (existsSync(join(prefix, COMPLETE))) return undefined
  await rm(prefix, { recursive: true, force: true })
  const wanted = `${release.condaPackage}=${release.minor}`
  const place = [`--root-prefix=${root}`, `--prefix=${prefix}`]
  const argv = ['create', '--yes', ...place, '--override-channels', '-c', 'conda-forge']
  const result = await execa('micromamba', [...argv, wanted], { env, reject: false })
  if (result.code === 'ENOENT') return 'there is no micromamba in PATH'
  if (result.failed) return `micromamba cannot install ${wanted}: ${lastLine(result.stderr)}`
  await writeFile(join(prefix, COMPLETE), '')
  console.error(`installed ${wanted} from conda-forge`)
  return undefined
}

const lastLine = (text: string): string => text.trim().split('\n').at(-1)!.trim()
