// Pure. The kinds in which controller and speakers report: ConfigurationState, ServiceL2Status, ServiceBGPStatus,
// BGPSessionState and FRRNodeState. Ferrule writes them, users and their tools read them, and they have no spec.
import * as z from 'zod'
import { Condition } from './fields/condition.ts'

/** The type of the condition that the controller reports. */
export const CONTROLLER_CONDITION = 'poolReconcilerValid'
/** The type of the condition that a speaker reports. */
export const SPEAKER_CONDITION = 'configReconcilerValid'

/** A speaker has this condition while its node is avoided. */
export const DRAIN_CONDITION = 'TrafficDrained'
/** A speaker has this condition with `--handover`. */
export const HANDOVER_CONDITION = 'HandoverReady'
/** A speaker has this condition while the rules of `--answer-ping` fail. */
export const PING_CONDITION = 'PingReady'

/** By type of the condition: the field manager that applies it. MetalLB's names, so that each can take over from the other. */
export const CONDITION_MANAGERS: ReadonlyMap<string, string> = new Map([
  [CONTROLLER_CONDITION, 'poolReconciler'],
  [SPEAKER_CONDITION, 'configReconciler'],
])

const text = (description: string) => z.string().meta({ description })
const texts = (description: string) => z.array(z.string()).meta({ description })
const flag = (description: string) => z.boolean().optional().meta({ description })

export type ConflictCause = 'otherCluster' | 'waitingCluster' | 'deafSpeaker' | 'noApiServer'

export const ReportedConflict = z.strictObject({
  address: text('The address of the Service.'),
  interface: text('The interface of this node on which the other machine answers.'),
  mac: text('Hardware address of the other machine.'),
  ip: text('Its own IPv4 address, if this node knows it.').optional(),
  otherNode: text('Its name, if it is a node.').optional(),
  isSpeaker: flag(
    'The other machine runs a speaker of this cluster. Without `cause`, the gossip (memberlist) between the two is blocked.',
  ),
  // No enum: this CRD would reject the whole status of a later speaker that knows one more cause.
  cause: (
    text(
      '`otherCluster`: it belongs to another cluster. `deafSpeaker`: its speaker sends, but does not receive. `noApiServer`: this node has lost the API server.',
    ) as z.ZodType<ConflictCause>
  ).optional(),
  isSilent: flag('This node does not answer on that interface.'),
  answersOn: texts('Other interfaces on which this node still answers.').optional(),
})
export type ReportedConflict = z.output<typeof ReportedConflict>

const DeliveryFault = z.strictObject({
  // No enum, for the same reason.
  reason: text(
    '`NoForwarding`, `ReversePathFilter`, `NoWayBack`, `OtherWayBack`, `LanElsewhere`, `ProxyUnhealthy` or `ProxyStopped`.',
  ),
  isProven: flag(
    'True if this is certainly a fault, which commands show as a warning. Otherwise the setting may be intended, and only `explain --probe` names it when connections fail.',
  ),
  family: z.int().optional().meta({ description: 'The IP family: 4 or 6. Absent: both.' }),
  pools: texts('The pools whose addresses it concerns. Absent: all.').optional(),
  interface: text('The interface on which packets of clients arrive.').optional(),
  via: text('The interface through which the answers leave.').optional(),
  subnet: text('The LAN that the node routes elsewhere.').optional(),
})
export type DeliveryFault = z.output<typeof DeliveryFault>

export const ReportedNetwork = z.strictObject({
  network: text('The subnet, or the IPv6 prefix.'),
  interface: text('The interface.'),
})
export type ReportedNetwork = z.output<typeof ReportedNetwork>

const ReportedDrain = z.strictObject({
  reason: text('The reason of the condition. The two differ until the speaker has written both.'),
  // No enum, as for the cause of a conflict.
  causes: texts('Each cause as one word, such as `drainLabel`, `cordon` or `notReady`.'),
  why: text('The causes in words.'),
  progress: text('What the drain waits for, or how it has ended.'),
})
export type ReportedDrain = z.output<typeof ReportedDrain>

/** MetalLB writes none of these fields. */
const stateFacts = {
  errors: z
    .array(
      z.strictObject({
        kind: text('Kind of the object.'),
        namespace: text('Its namespace.'),
        name: text('Its name.'),
        path: text('The field. Empty for the whole object.'),
        code: text('The rule, as in `ferrule check --json`.'),
        message: text('The error in words.'),
      }),
    )
    .optional()
    .meta({ description: 'The first 100 errors, without those of `conflicts` and `unanswered`.' }),
  moreErrors: z.int().optional().meta({ description: 'The number of further errors.' }),
  node: text(
    'The node of a speaker. Only a speaker writes this field and the next ones.',
  ).optional(),
  conflicts: z.array(ReportedConflict).optional().meta({
    description: 'Other machines that answer for an address of this node, at most 1,000.',
  }),
  unanswered: z
    .array(
      z.strictObject({
        reason: z
          .enum(['noInterface', 'noWorkingInterface', 'addressOfGateway'])
          .meta({ description: 'The cause as one word.' }),
        detail: text('The interfaces, and their state.'),
        addresses: texts('The addresses with this cause.'),
      }),
    )
    .optional()
    .meta({
      description:
        'Addresses that this node is elected for and does not answer for, at most 10,000.',
    }),
  waitingClusters: z
    .array(ReportedConflict.pick({ address: true, mac: true, ip: true }))
    .optional()
    .meta({
      description:
        'Nodes of other clusters that wait for an address of this node, and do not answer. At most 1,000.',
    }),
  withoutApiServer: z
    .strictObject({
      nodes: texts('Their names, at most 1,000.'),
      since: text('When this speaker began to report these names. The newest report counts.'),
    })
    .optional()
    .meta({
      description:
        'Other nodes whose speakers have lost the API server, so that their statuses are old. At most three speakers report them.',
    }),
  unheard: z
    .array(
      z.strictObject({
        node: text('Its name.'),
        since: text('When this speaker lost contact with it.'),
      }),
    )
    .optional()
    .meta({
      description:
        'Other nodes whose speakers have left the gossip, at most 1,000. At most three speakers report them.',
    }),
  drain: ReportedDrain.optional().meta({ description: `The facts of \`${DRAIN_CONDITION}\`.` }),
  delivery: z.array(DeliveryFault).optional().meta({
    description: 'What may keep this node from delivering the packets of Services.',
  }),
  hasProxy: flag('kube-proxy, or a replacement, has answered on port 10256 of the node.'),
  macs: texts('The hardware addresses of `interfaces`.').optional(),
  subnets: texts("The subnets of the node's interfaces, at most 100.").optional(),
  networks: z.array(ReportedNetwork).optional().meta({
    description:
      'The networks in which the node has an address that is not deprecated, at most 100. Only while a pool has `nodeNetwork`.',
  }),
  interfaces: texts(
    'The interfaces that can answer on layer 2. Only with an L2Advertisement, and absent if there are more than 32.',
  ).optional(),
  routedInterfaces: z
    .array(
      z.strictObject({
        name: text('The interface that answers.'),
        insteadOf: text('The interface that answers for all other addresses in that LAN.'),
        subnets: texts('The networks that the kernel routes through `name`, at most 64.'),
      }),
    )
    .optional()
    .meta({
      description:
        'Interfaces that share a LAN with another one, and answer for their own networks.',
    }),
  gateways: texts(
    'Its default gateways. Without layer 2, only the best one of each IP family.',
  ).optional(),
  version: text("The speaker's version of Ferrule.").optional(),
  lbClass: text('The flag `--lb-class` of the speaker.').optional(),
  ignoreExcludeLB: flag('The speaker has the flag `--ignore-exclude-lb`.'),
  displacedSessions: z
    .array(z.strictObject({ peer: text('The router.'), address: text('The address of the node.') }))
    .optional()
    .meta({ description: 'Another program on the node had these BGP sessions before FRR.' }),
  withoutGossip: flag(
    'The speaker has no gossip, so it assumes on layer 2 that every node is alive.',
  ),
  omitsServiceBGPStatuses: flag(
    'The speaker writes no ServiceBGPStatus, because of `--service-bgp-status-max`.',
  ),
}

/** Whether one process, the controller or a speaker, accepts the configuration. */
export const ConfigurationStateStatus = z.strictObject({
  result: z.enum(['Valid', 'Invalid', 'Unknown']).optional().meta({
    description:
      'Whether all objects that concern this process are in use. `Unknown` when they could not be read.',
  }),
  errorSummary: z.string().optional().meta({
    description: 'The errors of the configuration, one per line.',
  }),
  conditions: z
    .array(Condition)
    .optional()
    .meta({
      description: `\`${CONTROLLER_CONDITION}\` of the controller, \`${SPEAKER_CONDITION}\` of a speaker. A speaker also has \`${DRAIN_CONDITION}\` while its node is drained or unhealthy, \`${HANDOVER_CONDITION}\` with the hand-over, and \`${PING_CONDITION}\` while it cannot load the rules that answer ping.`,
      'x-kubernetes-list-type': 'map',
      'x-kubernetes-list-map-keys': ['type'],
    }),
  ...stateFacts,
})
export type ConfigurationStateStatus = z.output<typeof ConfigurationStateStatus>

/** When another node takes over a Service, its speaker creates a new object instead of changing this one. */
const immutable = z.string().meta({
  'x-kubernetes-validations': [{ message: 'Value is immutable', rule: 'self == oldSelf' }],
})

/** The node that answers ARP and NDP for a Service. There is one object for each Service. */
export const ServiceL2StatusStatus = z.strictObject({
  node: immutable.optional().meta({ description: 'The node that answers.' }),
  serviceName: immutable.optional().meta({ description: 'Name of the Service.' }),
  serviceNamespace: immutable.optional().meta({ description: 'Namespace of the Service.' }),
  interfaces: z
    .array(
      z.strictObject({
        name: z.string().optional().meta({ description: 'Name of the interface.' }),
      }),
    )
    .optional()
    .meta({ description: 'Interfaces that answer. Absent when all do.' }),
  addresses: z.array(z.string()).optional().meta({
    description:
      'The addresses that this node answers for. Absent if it answers for all addresses of a Service that has one of each IP family.',
  }),
})
export type ServiceL2StatusStatus = z.output<typeof ServiceL2StatusStatus>

/** The neighbors to which a node announces a Service. There is one object for each pair of Service and node. */
export const ServiceBgpStatusStatus = z.strictObject({
  node: immutable.optional().meta({ description: 'The node that announces.' }),
  serviceName: immutable.optional().meta({ description: 'Name of the Service.' }),
  serviceNamespace: immutable.optional().meta({ description: 'Namespace of the Service.' }),
  peers: z.array(z.string()).optional().meta({
    description:
      'Names of the BGPPeers, sorted, to which the node is configured to announce the Service, whether their sessions are up or not.',
  }),
  receivedBy: z.array(z.string()).optional().meta({
    description:
      'Names of those BGPPeers, sorted, whose sessions are up and to which FRR has sent the routes of the Service. A router may still reject them.',
  }),
})
export type ServiceBgpStatusStatus = z.output<typeof ServiceBgpStatusStatus>

/** The group of the kinds that frr-k8s defined. Tools of MetalLB's users look for them there. */
export const FRR_K8S_GROUP = 'frrk8s.metallb.io'

/** `bfdStatus` of a session without BFD. */
export const NO_BFD = 'N/A'

const SentRoutes = z.enum(['All', 'Some', 'None'])
export type SentRoutes = z.output<typeof SentRoutes>

/** One BGP session of a node, in FRR's words. */
export const BgpSessionStateStatus = z.strictObject({
  bgpStatus: z.string().optional().meta({
    description:
      'State of the session, such as `Established`. `Unknown` while FRR does not answer.',
  }),
  bfdStatus: z
    .string()
    .optional()
    .meta({
      description: `State of the BFD session, such as \`up\`. \`${NO_BFD}\` when there is none.`,
    }),
  node: z.string().optional().meta({ description: 'The node.' }),
  peer: z.string().optional().meta({
    description:
      'Address of the neighbor (IPv6 with dashes), or the interface of an unnumbered session.',
  }),
  vrf: z.string().optional().meta({ description: 'The VRF. Empty for the default VRF.' }),
  bgpPeer: z.string().optional().meta({
    description: 'Name of the BGPPeer. frr-k8s does not write this field.',
  }),
  sentRoutes: z
    .strictObject({
      ipv4: SentRoutes.optional().meta({ description: 'Of the IPv4 routes.' }),
      ipv6: SentRoutes.optional().meta({ description: 'Of the IPv6 routes.' }),
    })
    .optional()
    .meta({
      description:
        'For each IP family that the session carries: how many of the planned routes FRR sends. `All` unless the session is down, or routes are missing for 10 s. frr-k8s does not write this field.',
    }),
  holdTime: z.string().optional().meta({
    description:
      'The hold time in use, such as `30s`: the smaller one of both sides. Absent while the session is down. frr-k8s does not write this field.',
  }),
  pendingSettings: z
    .array(
      z.strictObject({
        setting: z.string().meta({
          description:
            'Field of the BGPPeer, or a line of the custom configuration in `bgpextras`.',
        }),
        inUse: z.string().meta({ description: 'The value that the session uses.' }),
        configured: z.string().meta({ description: 'The value of the next session.' }),
      }),
    )
    .optional()
    .meta({
      description:
        'Changed settings that take effect when the session restarts (`ferrule clear`). frr-k8s does not write this field.',
    }),
  downSince: z.string().optional().meta({
    format: 'date-time',
    description:
      'When the session went down. If it was never up, when FRR got the neighbor. Absent while it is up. frr-k8s does not write this field.',
  }),
  lastReset: z.string().optional().meta({
    description:
      "Why the session went down last, in FRR's words. It may be older than the present failure. Absent while the session is up. frr-k8s does not write this field.",
  }),
  cause: z.string().optional().meta({
    description:
      'The likely cause why the session is down at present, or why its BFD or its prefixes are missing. Absent for the first seconds of a failure. frr-k8s does not write this field and the next two.',
  }),
  remedy: z.string().optional().meta({ description: 'What to do about the cause.' }),
  reason: z.string().optional().meta({
    description: 'The cause as one word, such as `WrongPeerASN`.',
  }),
})
export type BgpSessionStateStatus = z.output<typeof BgpSessionStateStatus>

/** What FRR runs on one node. The object has the name of the node. */
export const FrrNodeStateStatus = z.strictObject({
  lastConversionResult: z.string().optional().meta({
    description:
      '`success` if all FRRConfigurations that select the node are in use as written. Otherwise `failed: ` and the errors.',
  }),
  lastReloadResult: z.string().optional().meta({
    description: '`success` if FRR accepted everything. Otherwise `failed: ` and its answers.',
  }),
  runningConfig: z.string().optional().meta({
    description:
      "FRR's running configuration without passwords. A long one is cut, and the last line says so.",
  }),
})
export type FrrNodeStateStatus = z.output<typeof FrrNodeStateStatus>
