// Pure. The parts of `make drills`. A test file joins a part with a first line that starts with `// Drill: PART.`
import type { TestFile } from './tiers.ts'

export interface Drill {
  readonly about: string
  /** Each job keeps a processor busy, so no more of them run at once. */
  readonly isBusy?: true
  /** Files of `make test` that run here again, once with each of these environments. */
  readonly repeats?: {
    readonly when: (file: TestFile) => boolean
    readonly envs: readonly Readonly<Record<string, string>>[]
  }
}

const withApiServer = (TEST_KUBE: string): Drill => ({
  about: `manifests, admission, watches and routes with the ${TEST_KUBE} API server`,
  repeats: { when: (file) => file.hasKubeVersions, envs: [{ TEST_KUBE }] },
})

/** These parts repeat their own files with the other versions of FRR, because `frr` would take too long with them. */
const LONG_WITH_FRR = ['frr-raw', 'edits', 'answers']

const withOtherFrr = (part: string, about: string, others = ['installed', 'trixie']): Drill => ({
  about,
  repeats: {
    when: ({ hasFrrVersions, drill = '' }) =>
      hasFrrVersions && part === (LONG_WITH_FRR.includes(drill) ? drill : 'frr'),
    envs: others.map((TEST_FRR) => ({ TEST_FRR })),
  },
})

export const DRILLS: ReadonlyMap<string, Drill> = new Map(
  Object.entries<Drill>({
    frr: withOtherFrr('frr', 'the tests of FRR with the installed version and with 10.3'),
    'frr-raw': withOtherFrr('frr-raw', 'every raw text with three versions of FRR'),
    // A fresh FRR 10.3 is no measure: without a speaker, it leaves some sessions with BFD down.
    edits: withOtherFrr('edits', 'edits of running sessions, compared with a fresh FRR', [
      'installed',
    ]),
    'kube-oldest': withApiServer('oldest'),
    'kube-newest': withApiServer('newest'),
    clients: {
      about: 'commands, Helm, kustomize and readers of metrics as clients of an API server',
    },
    images: { about: 'content, permissions, SBOM and push of both images' },
    'docker-build': { about: 'plain docker build on a kubelet, and the development container' },
    install: {
      about: 'install, upgrade and remove with kubectl, kustomize, Helm and the operator',
    },
    helm: { about: 'the three commands of the README, and from MetalLB by helm upgrade and back' },
    'tools-helm3': { about: 'from install to the way back with Helm 3' },
    'tools-helm4': { about: 'the same steps with Helm 4, and the rollout gate under --wait' },
    'tools-rendered': { about: 'the same steps with helm template and Kustomize' },
    'tools-gitops': { about: 'the same steps with the rules of Argo CD and Flux' },
    'tools-wrapped': { about: 'the same steps in a parent chart, and in a HelmChart of k3s' },
    release: { about: 'a release to a registry on this machine, and its OLM bundle' },
    topologies: { about: 'networks of several routers, the production guide and the lab' },
    kernel: {
      about: 'VLANs, bonds, VRFs, IPVS, lossy links and arm64, on user-mode Linux',
      isBusy: true,
    },
    maintenance: { about: 'restarts, drains and failures under traffic, and modes of kube-proxy' },
    handover: { about: 'the hand-over in the kernel: UDP, failures, forged packets and floods' },
    'handover-on-off': { about: 'drawn traffic, moves and deaths, with the hand-over and without' },
    'handover-iptables': { about: 'open connections in two racks, kube-proxy with iptables' },
    'handover-nftables': { about: 'the same with nftables' },
    'handover-upgrade': { about: 'open connections during the upgrade from 0.4.0, and back' },
    'handover-oldest': { about: 'the same from 0.3.0' },
    'small-cluster': { about: 'a new prefix, Gateways, ping and Local sharing on kubelets' },
    vip: { about: 'the address of three API servers in every failure, and its Pod on kubelets' },
    'vip-moves': { about: '100 moves of that address in each family, beside busy cores' },
    'vip-keepalived': { about: '50 drawn faults beside keepalived, and the way from it' },
    'vip-kubeadm': { about: 'kubeadm init, join and reset, with the Pod and the systemd unit' },
    faults: { about: 'outages of the API server, invalid objects, and who owns an address' },
    layer2: { about: 'drawn faults on layer 2: a client ends up at a node that can serve it' },
    answers: withOtherFrr(
      'answers',
      '26 everyday faults, and what commands, log and page say about each',
    ),
    verdicts: {
      about: 'drawn failures: no command, page, condition or metric contradicts the wire',
    },
    'probes-more': { about: 'what the probe says about 15 more faults' },
    history: { about: 'drawn failures: ferrule events agrees with a client and the router' },
    probes: { about: 'what the probe and the status say about faults and about healthy set-ups' },
    predictions: {
      about: 'drawn edits and drains: each preview equals what routers and a client then show',
    },
    migration: { about: 'from MetalLB and back, and one gossip ring with memberlist' },
    manual: { about: 'the commands of the pages at an API server, and the status page' },
    random: {
      about: 'random steps and property tests from new seeds, and the simulations with all seeds',
      repeats: {
        when: (file) => file.tier === 'sim' || file.hasProperties,
        envs: [{ SIM: 'all', PROPERTIES: 'random' }],
      },
    },
  }),
)
