// Pure. Turns the MetalLB object and the operator's own flags into settings of an installation, and lists
// the fields of the object that Ferrule does not serve or that have no effect.
import { parseDuration } from '../api/fields/duration.ts'
import { type Component, flagNumber, type MetalLbSpec } from '../api/specs/metallb.ts'
import { DURATION_MAX_SECONDS } from '../program/flags.ts'
import { type ImageReference, parseImage } from './image.ts'
import { hasOperatorLabel, type InstalledObject } from './kube-object.ts'
import type { FormerSpeakers } from './predecessor.ts'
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
  /** OLM has installed the operator, and has created the accounts of controller and speaker. */
  readonly olm: boolean
}

/**
 * `spec.logLevel` is left out: controller and speaker watch it in the MetalLB object themselves. As a flag
 * it would restart all Pods. `speakers` is the DaemonSet that the cluster has.
 */
export function settingsOf(
  spec: MetalLbSpec,
  given: OperatorEnvironment,
  speakers?: InstalledObject,
): InstallSettings {
  const probe = { port: given.healthPort }
  const intervalSeconds = Math.ceil(parseDuration(spec.speakerGratuitousARPInterval ?? '0')!)
  const handoverSeconds = Math.ceil(parseDuration(spec.speakerHandover ?? '0')!)
  return {
    namespace: given.namespace,
    imagePullSecrets: given.pullSecrets.map((name) => ({ name })),
    loadBalancerClass: spec.loadBalancerClass ?? '',
    gracePeriodMs: spec.gracePeriodMs ?? null,
    ignoreFRRConfigurations: spec.ignoreFRRConfigurations ?? false,
    layer2Only: spec.layer2Only ?? false,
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
      serviceConditions: spec.controllerServiceConditions ?? false,
    },
    speaker: {
      image: imageOf(given.speakerImage),
      ...podSettingsOf(spec.speakerConfig),
      nodeSelector: spec.nodeSelector ?? {},
      tolerations: spec.speakerTolerations ?? [],
      livenessProbe: probe,
      memberlist: { mlBindPort: given.memberlistPort },
      alwaysBlock: spec.frrk8sConfig?.alwaysBlock?.join(',') ?? '',
      gratuitousARPInterval: Math.min(intervalSeconds, flagNumber.maxValue!),
      l2SkipProbe: spec.speakerL2SkipProbe ?? false,
      drainOn: spec.speakerDrainOn?.join(',') ?? '',
      handover: handoverSeconds > 0 ? `${Math.min(handoverSeconds, DURATION_MAX_SECONDS)}s` : '',
      healthGate: spec.speakerHealthGate ?? false,
      answerPing: spec.speakerAnswerPing ?? false,
      stateVolume: spec.speakerStateVolume ?? stateVolumeOf(speakers),
      frr: { image: imageOf(given.frrImage) },
    },
    frrk8s: { namespace: spec.frrk8sConfig?.namespace ?? '' },
  }
}

/** An upgrade adds no hostPath, because a policy may forbid it. Replacing MetalLB's speakers is a new installation. */
function stateVolumeOf(speakers: InstalledObject | undefined): 'hostPath' | 'emptyDir' {
  if (!speakers || !hasOperatorLabel(speakers)) return 'hostPath'
  const { template } = speakers.spec as { template: { spec: { volumes?: { name: string }[] } } }
  return template.spec.volumes?.some(({ name }) => name === 'state') ? 'hostPath' : 'emptyDir'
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

/** Why a Pod could not start with the ports of the operator's variables, or undefined. The chart has the same rule. */
export function portConflict(
  given: OperatorEnvironment,
  former?: FormerSpeakers,
): string | undefined {
  const gossipPort = former?.memberlistPort ?? `${given.memberlistPort}`
  if (gossipPort !== `${given.memberlistPort}`) {
    return `the running speakers gossip on port ${gossipPort}, and new ones on port ${given.memberlistPort} would not find them. Nothing was changed. Set MEMBER_LIST_BIND_PORT to ${gossipPort} in the Deployment of the operator, or in its Subscription`
  }
  const metrics = { METRICS_PORT: given.metricsPort, 'the port of plain metrics': 7472 }
  const controller = {
    ...metrics,
    OPERAND_LIVENESS_PORT: given.healthPort,
    'the port of the webhook': 9443,
  }
  // The speaker serves its probes on another address, loopback.
  const speaker = { ...metrics, MEMBER_LIST_BIND_PORT: given.memberlistPort }
  for (const ports of [controller, speaker]) {
    for (const [port, users] of Map.groupBy(Object.entries(ports), ([, port]) => port)) {
      if (users.length === 1) continue
      const names = users.map(([name]) => name).join(' and ')
      return `${names} are ${port}, and a Pod cannot open a port twice. Nothing was changed. Set another port in the Deployment of the operator`
    }
  }
  return undefined
}

/**
 * Why Ferrule cannot install for a valid object, or undefined. An empty `bgpBackend` means the default of the former
 * operator, and only its speakers show which one that was. Red Hat's default is an external frr-k8s.
 */
export function unservedBackend(
  { bgpBackend, frrk8sConfig }: MetalLbSpec,
  { namespace }: Pick<OperatorEnvironment, 'namespace'>,
  former?: FormerSpeakers,
): string | undefined {
  const used = former?.frrK8sNamespace || namespace
  const isExternal = bgpBackend ? bgpBackend === 'frr-k8s-external' : used !== namespace
  if (!isExternal) return undefined
  const where = `the frr-k8s in namespace ${(bgpBackend && frrk8sConfig?.namespace) || used}`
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
