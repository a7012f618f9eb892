// Pure. Turns the MetalLB object and the operator's own flags into settings of an installation, and lists
// the fields of the object that Ferrule does not serve or that have no effect.
import type { Component, MetalLbSpec } from '../api/specs/metallb.ts'
import { type ImageReference, parseImage } from './image.ts'
import type { InstallSettings } from './settings.ts'

/** The flags and environment variables of `ferrule operator` that concern the installation. */
export interface OperatorEnvironment {
  readonly namespace: string
  readonly controllerImage: string
  readonly speakerImage: string
  readonly frrImage: string
  /** Names of Secrets for pulling the images. */
  readonly pullSecrets: readonly string[]
  readonly memberlistPort: number
  readonly metricsPort: number
  readonly healthPort: number
  readonly tlsMinVersion: string
  readonly tlsCipherSuites: string
  readonly tlsCurvePreferences: string
}

/**
 * `spec.logLevel` is left out: controller and speaker watch it in the MetalLB object themselves. As a flag
 * it would restart all Pods.
 */
export function settingsOf(spec: MetalLbSpec, given: OperatorEnvironment): InstallSettings {
  const probe = { port: given.healthPort }
  return {
    namespace: given.namespace,
    imagePullSecrets: given.pullSecrets.map((name) => ({ name })),
    loadBalancerClass: spec.loadBalancerClass ?? '',
    tls: {
      minVersion: given.tlsMinVersion as '',
      cipherSuites: given.tlsCipherSuites,
      curvePreferences: given.tlsCurvePreferences,
    },
    prometheus: { metricsPort: given.metricsPort },
    controller: {
      image: imageOf(given.controllerImage),
      ...podSettingsOf(spec.controllerConfig),
      nodeSelector: spec.controllerNodeSelector ?? {},
      tolerations: spec.controllerTolerations ?? [],
      livenessProbe: probe,
    },
    speaker: {
      image: imageOf(given.speakerImage),
      ...podSettingsOf(spec.speakerConfig),
      nodeSelector: spec.nodeSelector ?? {},
      tolerations: spec.speakerTolerations ?? [],
      livenessProbe: probe,
      memberlist: { mlBindPort: given.memberlistPort },
      alwaysBlock: spec.frrk8sConfig?.alwaysBlock?.join(',') ?? '',
      frr: { image: imageOf(given.frrImage) },
    },
    frrk8s: { namespace: spec.frrk8sConfig?.namespace ?? '' },
  }
}

/** `latest` is what an image without a tag means. Without it the tag in the manifests would apply. */
function imageOf(text: string): ImageReference {
  const image = parseImage(text)
  return image.tag || image.digest ? image : { ...image, tag: 'latest' }
}

/** An empty value leaves the manifest as it is. */
const podSettingsOf = (config: Component = {}) => ({
  affinity: config.affinity ?? {},
  resources: config.resources ?? {},
  priorityClassName: config.priorityClassName ?? '',
  runtimeClassName: config.runtimeClassName ?? '',
  podAnnotations: config.annotations ?? {},
})

/** Why Ferrule cannot install for a valid object, or undefined. */
export function unservedBackend({ bgpBackend, frrk8sConfig }: MetalLbSpec): string | undefined {
  if (bgpBackend !== 'frr-k8s-external') return undefined
  const where = `the frr-k8s in namespace ${frrk8sConfig?.namespace ?? ''}`
  return `Ferrule does not support bgpBackend frr-k8s-external: each speaker runs its own FRR, and ${where} would contend with it for the same sessions. Nothing was changed. Delete the FRRConfigurations that MetalLB created, and set bgpBackend to frr`
}

/** Fields of the object that have no effect, each with the reason. */
export function fieldsWithoutEffect({
  image,
  bgpBackend = '',
  frrk8sConfig = {},
}: MetalLbSpec): string[] {
  return [
    ...(image ? ['image (the operator knows its images)'] : []),
    ...(bgpBackend === 'native' ? ['bgpBackend native (FRR speaks BGP)'] : []),
    ...(bgpBackend === 'frr-k8s' ? ['bgpBackend frr-k8s (FRR runs beside each speaker)'] : []),
    ...(frrk8sConfig.secretPassthrough
      ? ['frrk8sConfig.secretPassthrough (no frr-k8s is asked)']
      : []),
  ]
}
