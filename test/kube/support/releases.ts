// The releases of Kubernetes and Helm that the tests run with. The go.mod files name them, for conda-forge too.
import { join } from 'node:path'
import { cacheDir } from '../../../tools/setup/cache-dir.ts'
import { type GoCommand, versionIn } from '../../support/repository/go-build.ts'

export type Env = Readonly<Record<string, string | undefined>>

/** Each program with its package at conda-forge, and the arguments that make it print its version. */
const PROGRAMS = {
  'kube-apiserver': ['kubernetes-server', '--version'],
  'kube-controller-manager': ['kubernetes-server', '--version'],
  'kube-scheduler': ['kubernetes-server', '--version'],
  kubelet: ['kubernetes-node', '--version'],
  'kube-proxy': ['kubernetes-node', '--version'],
  kubectl: ['kubernetes-client', 'version', '--client'],
  helm: ['kubernetes-helm', 'version', '--short'],
} as const
export type ProgramName = keyof typeof PROGRAMS
export const PROGRAM_NAMES = Object.keys(PROGRAMS) as readonly ProgramName[]

export interface Release {
  /** Such as `1.34`. Every patch release of it will do. */
  readonly minor: string
  readonly versionArgs: readonly string[]
  readonly condaPackage: string
  readonly go: GoCommand
}

/** TEST_KUBE selects the API server: `oldest` or `newest`. The other programs have one version. */
export function releaseOf(name: ProgramName, env: Env): Release {
  const [condaPackage, ...versionArgs] = PROGRAMS[name]
  const mod = (name === 'kube-apiserver' && env.TEST_KUBE) || 'go'
  const { version, folder, ...go } = name === 'helm' ? helm() : kubernetes(name, mod)
  const path = join(cacheDir(env), `${folder}-${version}`, name)
  return { minor: minorIn(version)!, versionArgs, condaPackage, go: { ...go, path } }
}

/** The drills run a test file that calls this with the oldest and the newest API server. */
export const apiServerVersion = (env: Env = process.env): string =>
  releaseOf('kube-apiserver', env).minor

export const minorIn = (text: string): string | undefined => /\bv(\d+\.\d+)\./.exec(text)?.[1]

interface Module extends Omit<GoCommand, 'path'> {
  readonly version: string
  readonly folder: string
}

/** Sets the version as a release does, because clients may depend on it. */
function kubernetes(name: ProgramName, mod: string): Module {
  const modFile = join(import.meta.dirname, `../apiserver/${mod}.mod`)
  const version = versionIn(modFile, 'k8s.io/kubernetes')
  const [gitMajor = '', gitMinor = ''] = minorIn(version)!.split('.')
  const packages = ['k8s.io/component-base/version', 'k8s.io/client-go/pkg/version']
  return {
    modFile,
    version,
    folder: 'kube',
    package: `k8s.io/kubernetes/cmd/${name}`,
    variables: variablesOf(packages, { gitVersion: version, gitMajor, gitMinor }),
    // Old versions have clients of cloud providers, which take longer to build than the rest.
    tags: 'providerless',
  }
}

/** Without a cluster, Helm renders for the Kubernetes version of its client. Its releases set that in the same way. */
function helm(): Module {
  const modFile = join(import.meta.dirname, '../helm/go.mod')
  const version = versionIn(modFile, 'helm.sh/helm/v3')
  const [, k8sVersionMinor = ''] = minorIn(versionIn(modFile, 'k8s.io/client-go'))!.split('.')
  const packages = ['helm.sh/helm/v3/pkg/lint/rules', 'helm.sh/helm/v3/pkg/chartutil']
  return {
    modFile,
    version,
    folder: 'helm',
    package: 'helm.sh/helm/v3/cmd/helm',
    variables: {
      'helm.sh/helm/v3/internal/version.version': version,
      ...variablesOf(packages, { k8sVersionMajor: '1', k8sVersionMinor }),
    },
  }
}

const variablesOf = (packages: readonly string[], values: Readonly<Record<string, string>>) =>
  Object.fromEntries(
    packages.flatMap((path) =>
      Object.entries(values).map(([name, value]) => [`${path}.${name}`, value]),
    ),
  )
