// A bundle for tests, and the objects that its installation consists of. OLM itself runs in no test.
import { parse, parseAllDocuments } from 'yaml'
import type { KubeObject } from '../../../src/operator/kube-object.ts'
import type { BundleSource, FileImage } from '../../../tools/images/olm.ts'
import type { PushedImage } from '../../../tools/images/push.ts'
import { read } from '../repository/source.ts'

export const pushedAs = (repository: string, digit: string): PushedImage => ({
  name: `registry.example:5000/${repository}:v1`,
  digest: `sha256:${digit.repeat(64)}`,
})

export const documentsIn = <T = KubeObject>(text: string): T[] =>
  parseAllDocuments(text, { version: '1.1' }).map((document) => document.toJS())

export const bundleSource = (operatorYaml = read('manifests/operator.yaml')): BundleSource => ({
  objects: documentsIn(operatorYaml),
  images: { ferrule: pushedAs('ferrule', 'a'), frr: pushedAs('ferrule-frr', 'b') },
  version: '1.2.3',
  icon: read('src/status/page/icon.svg'),
})

// biome-ignore lint/suspicious/noExplicitAny: each kind has a shape of its own.
export const manifestsOf = ({ files }: FileImage): any[] =>
  Object.entries(files).flatMap(([path, text]) =>
    path.startsWith('manifests/') ? [parse(text, { version: '1.1' })] : [],
  )

export const isCsv = ({ kind }: KubeObject): boolean => kind === 'ClusterServiceVersion'

const RBAC = 'rbac.authorization.k8s.io'

/** Replaces the ClusterServiceVersion with the accounts, permissions and Deployments that it describes. */
export function unpackBundle(bundle: FileImage, namespace = 'metallb-system'): KubeObject[] {
  const manifests = manifestsOf(bundle)
  const { metadata, spec } = manifests.find(isCsv)
  const { deployments, permissions, clusterPermissions } = spec.install.spec
  const granted = Object.entries({ Role: permissions, ClusterRole: clusterPermissions }).flatMap(
    ([kind, grants]) =>
      grants.flatMap(({ serviceAccountName, rules }: Grant) => {
        const name = `${metadata.name}-${serviceAccountName}`
        const head = { apiVersion: `${RBAC}/v1`, metadata: { name } }
        const subjects = [{ kind: 'ServiceAccount', name: serviceAccountName, namespace }]
        return [
          { ...head, kind, rules },
          { ...head, kind: `${kind}Binding`, roleRef: { apiGroup: RBAC, kind, name }, subjects },
        ]
      }),
  )
  return [
    ...manifests.filter((object) => !isCsv(object)),
    ...permissions.map(({ serviceAccountName: name }: Grant) => ({
      apiVersion: 'v1',
      kind: 'ServiceAccount',
      metadata: { name },
    })),
    ...granted,
    ...deployments.map(({ name, label: labels, spec }: Record<string, unknown>) => ({
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name, labels },
      spec,
    })),
  ]
}

interface Grant {
  readonly serviceAccountName: string
  readonly rules: unknown
}

/** As kubectl reads several objects. */
export const listOf = (items: readonly unknown[]): string =>
  JSON.stringify({ apiVersion: 'v1', kind: 'List', items })
