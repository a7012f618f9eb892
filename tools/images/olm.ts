// Pure. Renders what the Operator Lifecycle Manager (OLM) installs from: a bundle with the objects of operator.yaml, a
// catalogue that offers this bundle, and the objects that subscribe a cluster to it.
import assert from 'node:assert/strict'
import type {
  V1CustomResourceDefinition,
  V1Deployment,
  V1RoleBinding,
} from '@kubernetes/client-node'
import { parse, stringify } from 'yaml'
import { CUSTOM_KINDS } from '../../src/api/kinds.ts'
import { parseImage, printImage } from '../../src/operator/image.ts'
import { installKey, type KubeObject } from '../../src/operator/kube-object.ts'
import { NAMESPACE } from '../../src/operator/settings.ts'
import { EXAMPLES } from '../generate/examples.ts'
import type { PushedImage, PushedImages } from './push.ts'

export const OLM_PACKAGE = 'ferrule-operator'
const CHANNEL = 'stable'
const CATALOG_DIR = 'configs'
const ABOUT = 'A load balancer for bare-metal Kubernetes, API compatible with MetalLB.'

export interface BundleSource {
  /** The objects of operator.yaml, with the pushed images. */
  readonly objects: readonly KubeObject[]
  readonly images: PushedImages
  readonly version: string
  /** SVG. */
  readonly icon: string
}

/** An image that has only files, and no program. */
export interface FileImage {
  readonly files: Readonly<Record<string, string>>
  readonly labels: Readonly<Record<string, string>>
}

/** In the format registry+v1. */
export function renderBundle(source: BundleSource): FileImage {
  const labels = {
    'operators.operatorframework.io.bundle.mediatype.v1': 'registry+v1',
    'operators.operatorframework.io.bundle.manifests.v1': 'manifests/',
    'operators.operatorframework.io.bundle.metadata.v1': 'metadata/',
    'operators.operatorframework.io.bundle.package.v1': OLM_PACKAGE,
    'operators.operatorframework.io.bundle.channels.v1': CHANNEL,
    'operators.operatorframework.io.bundle.channel.default.v1': CHANNEL,
  }
  const manifests = [buildCsv(source), ...splitObjects(source.objects).others].map((object) => {
    const { namespace: _, ...metadata } = object.metadata
    // The names become keys of a ConfigMap, which have no colons.
    const name = `${metadata.name}.${object.kind}`.toLowerCase().replaceAll(':', '-')
    return [`manifests/${name}.yaml`, printObjects([{ ...object, metadata }])]
  })
  const metadata = printObjects([{ annotations: labels }])
  const files = { ...Object.fromEntries(manifests), 'metadata/annotations.yaml': metadata }
  return { files, labels }
}

/**
 * OLM creates the operator's Deployment, account and permissions from the ClusterServiceVersion. Controller and speaker
 * keep their own objects: an account that OLM creates would mount its token into the container of FRR, too.
 */
function splitObjects(objects: readonly KubeObject[]) {
  const ofKind = (kind: string) => objects.filter((object) => object.kind === kind)
  const [namespace] = ofKind('Namespace')
  const [deployment] = ofKind('Deployment')
  assert(namespace && deployment, 'operator.yaml has a namespace and a Deployment')
  const { serviceAccountName } = (deployment as V1Deployment).spec!.template.spec!
  const taken = new Set([namespace, deployment].map(installKey))
  taken.add(`ServiceAccount/${serviceAccountName}`)
  const [permissions, clusterPermissions] = ['Role', 'ClusterRole'].map((kind) =>
    ofKind(`${kind}Binding`).flatMap((binding) => {
      const { subjects = [], roleRef } = binding as unknown as V1RoleBinding
      if (subjects.some(({ name }) => name !== serviceAccountName)) return []
      const role = ofKind(kind).find(({ metadata }) => metadata.name === roleRef.name)
      assert(role, `operator.yaml has the ${kind} ${roleRef.name}`)
      taken.add(installKey(binding)).add(installKey(role))
      return [{ serviceAccountName, rules: role.rules }]
    }),
  )
  const { name, labels: label } = deployment.metadata
  const deployments = [{ name, label, spec: deployment.spec }]
  return {
    namespace,
    install: { deployments, permissions, clusterPermissions },
    others: objects.filter((object) => !taken.has(installKey(object))),
  }
}

/** Declares no webhooks: OLM would manage their certificates, which the controller does. */
function buildCsv({ objects, images, version, icon }: BundleSource) {
  const { namespace, install } = splitObjects(objects)
  const statuses = CUSTOM_KINDS.filter(({ role }) => role === 'status').map(({ kind }) => kind)
  const owned = ownedVersions(objects)
  const internal = owned.filter(({ kind }) => statuses.some((status) => status === kind))
  return {
    apiVersion: 'operators.coreos.com/v1alpha1',
    kind: 'ClusterServiceVersion',
    metadata: {
      name: `${OLM_PACKAGE}.v${version}`,
      labels: {
        'operatorframework.io/arch.amd64': 'supported',
        'operatorframework.io/arch.arm64': 'supported',
      },
      annotations: {
        'alm-examples': JSON.stringify(Object.values(EXAMPLES).map((text) => parse(text))),
        capabilities: 'Seamless Upgrades',
        categories: 'Networking',
        containerImage: byDigest(images.ferrule),
        description: ABOUT,
        // Each catalogue has one bundle, which replaces every earlier version.
        'olm.skipRange': `<${version}`,
        'operatorframework.io/suggested-namespace': NAMESPACE,
        'operatorframework.io/suggested-namespace-template': JSON.stringify(namespace),
        'operators.operatorframework.io/internal-objects': JSON.stringify(
          internal.map(({ name }) => name),
        ),
      },
    } as KubeObject['metadata'],
    spec: {
      displayName: 'Ferrule',
      description: `${ABOUT} Install the operator in the namespace ${NAMESPACE}, then create a MetalLB object named metallb.`,
      version,
      minKubeVersion: '1.28.0',
      provider: { name: 'Ferrule' },
      keywords: ['load balancer', 'BGP', 'MetalLB'],
      icon: [{ base64data: btoa(icon), mediatype: 'image/svg+xml' }],
      installModes: ['OwnNamespace', 'SingleNamespace', 'MultiNamespace', 'AllNamespaces'].map(
        (type) => ({ type, supported: type === 'OwnNamespace' }),
      ),
      install: { strategy: 'deployment', spec: install },
      customresourcedefinitions: { owned },
      relatedImages: Object.entries(images).map(([name, image]) => ({
        name,
        image: byDigest(image),
      })),
    },
  }
}

const ownedVersions = (objects: readonly KubeObject[]) =>
  objects
    .filter(({ kind }) => kind === 'CustomResourceDefinition')
    .flatMap((crd) => {
      const { names, versions } = (crd as unknown as V1CustomResourceDefinition).spec
      return versions.map(({ name: version, schema }) => ({
        name: crd.metadata.name,
        version,
        kind: names.kind,
        displayName: names.kind,
        description: schema?.openAPIV3Schema?.description,
      }))
    })

/** A file-based catalogue. OLM serves it with its own program, so the image needs no base. */
export function renderCatalog(source: BundleSource, bundle: PushedImage): FileImage {
  const { metadata, spec } = buildCsv(source)
  const { name, annotations = {} } = metadata
  const provided = spec.customresourcedefinitions.owned.map(({ name, kind, version }) => ({
    type: 'olm.gvk',
    value: { group: name.slice(name.indexOf('.') + 1), kind, version },
  }))
  const { displayName, description, installModes, keywords, minKubeVersion, provider } = spec
  // OperatorHub shows this before it has pulled the bundle.
  const shown = {
    annotations,
    labels: metadata.labels,
    crdDescriptions: spec.customresourcedefinitions,
    displayName,
    description,
    installModes,
    keywords,
    minKubeVersion,
    provider,
  }
  const entries = [
    { schema: 'olm.package', name: OLM_PACKAGE, defaultChannel: CHANNEL, icon: spec.icon[0] },
    {
      schema: 'olm.channel',
      package: OLM_PACKAGE,
      name: CHANNEL,
      entries: [{ name, skipRange: annotations['olm.skipRange'] }],
    },
    {
      schema: 'olm.bundle',
      package: OLM_PACKAGE,
      name,
      image: byDigest(bundle),
      properties: [
        { type: 'olm.package', value: { packageName: OLM_PACKAGE, version: spec.version } },
        ...provided,
        { type: 'olm.csv.metadata', value: shown },
      ],
      relatedImages: [{ name: 'bundle', image: byDigest(bundle) }, ...spec.relatedImages],
    },
  ]
  return {
    files: { [`${CATALOG_DIR}/${OLM_PACKAGE}/catalog.yaml`]: printObjects(entries) },
    labels: { 'operators.operatorframework.io.index.configs.v1': `/${CATALOG_DIR}` },
  }
}

/** The catalogue is in Ferrule's namespace, because OpenShift and other clusters have different ones for catalogues. */
export function renderSubscription({ objects }: BundleSource, catalog: PushedImage): string {
  const object = (version: string, kind: string, spec: object) => ({
    apiVersion: `operators.coreos.com/${version}`,
    kind,
    metadata: { name: OLM_PACKAGE, namespace: NAMESPACE },
    spec,
  })
  return `# \`ferrule images --push\` replaces this file. It installs the operator with OLM.\n${printObjects(
    [
      splitObjects(objects).namespace,
      object('v1alpha1', 'CatalogSource', {
        displayName: 'Ferrule',
        sourceType: 'grpc',
        image: byDigest(catalog),
        grpcPodConfig: {
          securityContextConfig: 'restricted',
          extractContent: { catalogDir: `/${CATALOG_DIR}` },
        },
      }),
      object('v1', 'OperatorGroup', { targetNamespaces: [NAMESPACE] }),
      object('v1alpha1', 'Subscription', {
        name: OLM_PACKAGE,
        channel: CHANNEL,
        source: OLM_PACKAGE,
        sourceNamespace: NAMESPACE,
      }),
    ],
  )}`
}

/** Without the tag: some tools that mirror a catalogue reject a name with both. */
const byDigest = ({ name, digest }: PushedImage): string =>
  printImage({ ...parseImage(name), digest })

/** Kubernetes reads YAML 1.1, in which a plain `on` is no text. */
const printObjects = (objects: readonly object[]): string =>
  objects
    .map((object) =>
      stringify(object, { compat: 'yaml-1.1', aliasDuplicateObjects: false, lineWidth: 0 }),
    )
    .join('---\n')
