// Pure. Settings that only the speaker has: gossip, excluded interfaces and FRR.
import * as z from 'zod'
import { ResourceRequirements } from '../api/fields/pod-placement.ts'
import { flagNumber, StateVolume } from '../api/specs/metallb.ts'
import {
  CONTAINER,
  CP_FRR_FILES,
  FRR_CONTAINER,
  imageAt,
  insertAt,
  itemNamed,
  type Json,
  keepAt,
  PERMISSIONS,
  POD_SPEC,
  SPEAKER_OBJECTS,
  setAt,
  spot,
  WORKLOAD,
  within,
} from './places.ts'
import { anyMap, defaultImage, ImageSetting, portNumber, setting, settingGroup } from './setting.ts'

const speaker = CONTAINER.speaker
const env = (name: string) => within(speaker, 'env', itemNamed(name))
const arg = (flag: string) => insertAt(within(speaker, 'args'), () => flag)
const number = (value: string): Json => Number(value)
const GOSSIP_PORTS = ['memberlist-tcp', 'memberlist-udp'].map((name) =>
  within(speaker, 'ports', itemNamed(name)),
)
const ADD_NET_ADMIN = insertAt(
  within(speaker, 'securityContext', 'capabilities', 'add'),
  () => 'NET_ADMIN',
)
const KEY = '/etc/ml_secret_key'

export const speakerSettings = {
  enabled: setting(z.boolean(), {
    about: 'Install the speakers. If false, announce the addresses by other means.',
    initial: true,
    edits: [...SPEAKER_OBJECTS, ...PERMISSIONS.speaker].map((at) => keepAt(at)),
  }),
  tolerateMaster: setting(z.boolean(), {
    about: 'Run on control plane nodes, too.',
    initial: true,
    edits: ['control-plane', 'master'].map((name) =>
      keepAt(within(POD_SPEC.speaker, 'tolerations', itemNamed(`node-role.kubernetes.io/${name}`))),
    ),
  }),
  updateStrategy: setting(anyMap, {
    about: 'Update strategy of the DaemonSet. Empty: one node at a time.',
    initial: {},
    edits: [setAt(within(WORKLOAD.speaker, 'spec', 'updateStrategy'))],
  }),
  secretName: setting(z.string(), {
    about:
      'Secret with the key of the gossip (memberlist). The controller creates it if it is missing. Empty: memberlist, or the name that MetalLB has given it.',
    initial: '',
    edits: [
      setAt(within(POD_SPEC.speaker, 'volumes', itemNamed('memberlist'), 'secret', 'secretName')),
      setAt(within(CONTAINER.controller, 'env', itemNamed('METALLB_ML_SECRET_NAME'), 'value')),
      setAt(
        within(
          spot('Role/controller'),
          'rules',
          itemNamed('*'),
          'resourceNames',
          itemNamed('memberlist'),
        ),
      ),
    ],
  }),
  ignoreExcludeLB: setting(z.boolean(), {
    about:
      'Also announce from nodes with the label node.kubernetes.io/exclude-from-external-load-balancers.',
    initial: false,
    edits: [arg('--ignore-exclude-lb')],
  }),
  alwaysBlock: setting(z.string(), {
    about:
      'Never learn routes to these prefixes from a BGP neighbor, even if an FRRConfiguration allows them. List the Pod and Service networks, separated by commas.',
    initial: '',
    edits: [insertAt(within(speaker, 'args'), (value) => `--always-block=${value}`)],
  }),
  gratuitousARPInterval: setting(flagNumber, {
    about:
      'Repeat the gratuitous ARP or NDP announcement of each address after this many seconds. 0: a minute.',
    initial: 0,
    edits: [insertAt(within(speaker, 'args'), (value) => `--gratuitous-arp-interval=${value}`)],
  }),
  l2SkipProbe: setting(z.boolean(), {
    about: 'Announce a new address on layer 2 without asking whether another machine has it.',
    initial: false,
    edits: [arg('--l2-skip-probe')],
  }),
  drainOn: setting(z.string(), {
    about:
      'Drain a node automatically, as the label ferrule.dev/drain does. The value lists causes, separated by commas: cordon (the node is unschedulable), lifecycle (a condition of its Node announces maintenance), taint:KEY (it has this taint).',
    initial: '',
    edits: [insertAt(within(speaker, 'args'), (value) => `--drain-on=${value}`)],
  }),
  handover: setting(
    z.union([z.literal(0), z.string().regex(/^([1-9][0-9]*[hms]([0-9]+[ms]){0,2})?$/)]),
    {
      about:
        'Keep open connections alive when an address moves to another node (the hand-over). The value, such as 5m, is the longest time that "ferrule drain" waits for them to close. Empty or 0 turns it off. Gives the speaker the capability NET_ADMIN.',
      initial: '',
      edits: [insertAt(within(speaker, 'args'), (value) => `--handover=${value}`), ADD_NET_ADMIN],
    },
  ),
  healthGate: setting(z.boolean(), {
    about:
      'Move traffic to other nodes while a node is unhealthy (the health gate): it is not Ready, or its kube-proxy is not healthy.',
    initial: false,
    edits: [arg('--health-gate')],
  }),
  answerPing: setting(z.boolean(), {
    about: 'Answer ping for each announced address. Gives the speaker the capability NET_ADMIN.',
    initial: false,
    edits: [arg('--answer-ping'), ADD_NET_ADMIN],
  }),
  stateVolume: setting(z.enum(['', ...StateVolume.options]), {
    about:
      'Where the speaker keeps the last accepted objects: on the node (hostPath), or only as long as its Pod exists (emptyDir). The rollout gate needs hostPath. Empty: hostPath in a new installation, while an upgrade keeps the present volume.',
    initial: '',
    // Without the flag the speaker uses the folder of frr.conf, which is an emptyDir.
    edits: [
      within(speaker, 'args', itemNamed('--state-dir=')),
      within(speaker, 'volumeMounts', itemNamed('state')),
      within(POD_SPEC.speaker, 'volumes', itemNamed('state')),
    ].map((at) => keepAt(at, 'emptyDir')),
  }),
  wanConfig: setting(z.boolean(), {
    about: 'Use longer gossip timeouts, for nodes that are far apart.',
    initial: false,
    edits: [arg('--ml-wan-config')],
  }),
  memberlist: settingGroup({
    enabled: setting(z.boolean(), {
      about:
        'Let the speakers watch each other with gossip (memberlist), so that they take over from a dead node. If false, layer 2 assumes that every node is alive.',
      initial: true,
      edits: [
        ...['BIND_ADDR', 'BIND_PORT', 'LABELS', 'SECRET_KEY_PATH'].map((name) =>
          keepAt(env(`METALLB_ML_${name}`)),
        ),
        ...GOSSIP_PORTS.map((at) => keepAt(at)),
        keepAt(within(speaker, 'volumeMounts', itemNamed('memberlist'))),
        keepAt(within(POD_SPEC.speaker, 'volumes', itemNamed('memberlist'))),
      ],
    }),
    mlBindPort: setting(portNumber, {
      about: 'Port of the gossip, TCP and UDP.',
      initial: 7946,
      edits: [
        setAt(within(env('METALLB_ML_BIND_PORT'), 'value'), (value) => value),
        ...GOSSIP_PORTS.map((at) => setAt(within(at, 'containerPort'), number)),
      ],
    }),
    mlBindAddrOverride: setting(z.string(), {
      about:
        'Address for the gossip. Empty: the address of the Pod, which is the address of the node.',
      initial: '',
      edits: [
        setAt(env('METALLB_ML_BIND_ADDR'), (value) => ({ name: 'METALLB_ML_BIND_ADDR', value })),
      ],
    }),
    mlSecretKeyPath: setting(z.string().regex(/^\/[\w./-]+$/), {
      about: 'Path at which the key is mounted.',
      initial: KEY,
      edits: [
        setAt(within(env('METALLB_ML_SECRET_KEY_PATH'), 'value')),
        setAt(within(speaker, 'volumeMounts', itemNamed('memberlist'), 'mountPath')),
      ],
    }),
    mlLabels: setting(z.string(), {
      about:
        'Labels by which speakers find each other. While Ferrule replaces MetalLB, give the selectors of both, separated by a semicolon.',
      initial: 'app=metallb,component=speaker',
      edits: [setAt(within(env('METALLB_ML_LABELS'), 'value'))],
    }),
  }),
  excludeInterfaces: settingGroup({
    enabled: setting(z.boolean(), {
      about:
        'Never answer ARP and NDP on interfaces that CNI plugins and container runtimes create.',
      initial: true,
      edits: [
        keepAt(spot('ConfigMap/metallb-excludel2')),
        keepAt(within(speaker, 'volumeMounts', itemNamed('metallb-excludel2'))),
        keepAt(within(POD_SPEC.speaker, 'volumes', itemNamed('metallb-excludel2'))),
      ],
    }),
  }),
  frr: settingGroup({
    image: setting(ImageSetting, {
      about: 'Image of FRR.',
      initial: defaultImage('ferrule-frr'),
      edits: [
        imageAt(FRR_CONTAINER),
        imageAt(CP_FRR_FILES),
        imageAt(within(CONTAINER.controller, 'env', itemNamed('FRR_IMAGE'))),
      ],
    }),
    resources: setting(ResourceRequirements, {
      about: 'Resources of the container frr.',
      initial: {},
      edits: [setAt(within(FRR_CONTAINER, 'resources'))],
    }),
  }),
  initContainers: settingGroup({
    cpFrrFiles: settingGroup({
      resources: setting(ResourceRequirements, {
        about: 'Resources of the container cp-frr-files, which prepares the files of FRR.',
        initial: {},
        edits: [setAt(within(CP_FRR_FILES, 'resources'))],
      }),
    }),
  }),
}
