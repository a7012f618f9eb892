// Pure. The configuration files of a node's container runtime, network plugin, kubelet and kube-proxy.
import { stringify } from 'yaml'
import { bothOf, POD_NETWORKS } from './network.ts'
import type { NodePlace } from './node.ts'

export type ProxyMode = 'iptables' | 'nftables' | 'ipvs'

/** Holds the namespaces of each Pod. Contains nothing that the image of FRR does not have. */
export const PAUSE_IMAGE = 'ferrule-pause:test'

/** File names below /node, with their content. */
export function nodeFiles(place: Pick<NodePlace, 'name' | 'podSubnets'>, proxyMode: ProxyMode) {
  return {
    'containerd.toml': CONTAINERD,
    'cni/10-pods.conflist': JSON.stringify(cni(place.podSubnets)),
    'kubelet.yaml': stringify(KUBELET),
    'kube-proxy.yaml': stringify(kubeProxyConfig(place, proxyMode)),
  } as const
}

export const CONTAINERD = `version = 2
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "docker.io/library/${PAUSE_IMAGE}"
  disable_hugetlb_controller = true
  tolerate_missing_hugetlb_controller = true
  # Lowering the score takes a capability that the node may lack.
  restrict_oom_score_adj = true
[plugins."io.containerd.grpc.v1.cri".cni]
  bin_dir = "/usr/lib/cni"
  conf_dir = "/etc/cni/net.d"
`

const cni = (podSubnets: readonly string[]) => ({
  cniVersion: '1.0.0',
  name: 'pods',
  plugins: [
    {
      type: 'bridge',
      bridge: 'cni0',
      isGateway: true,
      isDefaultGateway: true,
      hairpinMode: true,
      ipam: {
        type: 'host-local',
        ranges: podSubnets.map((subnet) => [{ subnet }]),
      },
    },
  ],
})

export const KUBELET_IN_CONTAINER = {
  apiVersion: 'kubelet.config.k8s.io/v1beta1',
  kind: 'KubeletConfiguration',
  cgroupDriver: 'cgroupfs',
  containerRuntimeEndpoint: 'unix:///run/containerd/containerd.sock',
  failSwapOn: false,
  failCgroupV1: false,
  oomScoreAdj: 0,
  maxOpenFiles: 20_000,
  // There is no DNS in this cluster.
  resolvConf: '',
  // The disk belongs to the machine that runs the tests, so the kubelet must not evict Pods when it is full.
  imageGCHighThresholdPercent: 100,
  evictionHard: {
    'nodefs.available': '0%',
    'nodefs.inodesFree': '0%',
    'imagefs.available': '0%',
    'memory.available': '0%',
  },
}

const KUBELET = {
  ...KUBELET_IN_CONTAINER,
  // The API server of the tests has no certificate for the kubelets. They listen on the test's LAN only.
  authentication: { anonymous: { enabled: true }, webhook: { enabled: false } },
  authorization: { mode: 'AlwaysAllow' },
  staticPodPath: '/etc/kubernetes/manifests',
}

export const kubeProxyConfig = (
  { name, podSubnets }: Pick<NodePlace, 'name' | 'podSubnets'>,
  mode: ProxyMode,
) => ({
  apiVersion: 'kubeproxy.config.k8s.io/v1alpha1',
  kind: 'KubeProxyConfiguration',
  mode,
  hostnameOverride: name,
  // A node without IPv6 has only the first.
  clusterCIDR: bothOf(POD_NETWORKS).slice(0, podSubnets.length).join(),
  clientConnection: { kubeconfig: '/node/kubeconfig' },
  // These settings belong to the whole machine, not to the node.
  conntrack: {
    maxPerCore: 0,
    min: 0,
    tcpEstablishedTimeout: '0s',
    tcpCloseWaitTimeout: '0s',
  },
  // Ferrule answers ARP for the addresses, so the kernel must not.
  ipvs: { strictARP: true },
})
