// Pure. Every reason why a Service has no address, has fewer than it asked for, or lost one. Events, status
// page, log and `explain` all take their sentences from this list.
import { ADDRESS_COUNT } from '../api/annotations.ts'

export const CONTROLLER_REASONS = {
  notLoadBalancer: 'the Service is not of type LoadBalancer',
  noPools: 'there is no address pool; create an IPAddressPool',
  poolRefused: 'its pool is invalid at the moment; the Service keeps its address',
  poolInvalid: 'the pool is invalid',
  poolDeleted: 'the pool is deleted, and gives no new address',
  poolDisabled: 'the pool is disabled, and gives no new address',
  gracePeriod: 'the Service keeps its address for the grace period',
  noClusterIP: 'the Service has no ClusterIP yet',
  notEnoughClusterIPs:
    'ipFamilyPolicy is RequireDualStack, but the Service does not have two ClusterIPs',
  unknownFamily: 'the ClusterIPs of the Service do not show its IP family',
  invalidStatus: 'its status must have one address, or one of each IP family',
  otherFamily: 'its address is not of the IP family of the Service',
  needsBothFamilies:
    'ipFamilyPolicy is RequireDualStack, and its pool has no second address for it',
  otherAddressWanted: 'the Service asks for another address',
  otherPoolWanted: 'the Service asks for another pool',
  invalidRequest: 'the requested address is not valid',
  invalidCount: `the annotation ${ADDRESS_COUNT} is not valid`,
  tooManyAddresses:
    'the Service asks for more addresses than maxAddressesPerService of the pool allows',
  requestedTwice: 'the Service requests its address in two places',
  requestedFamily: 'the requested addresses are not of the IP families of the Service',
  addressNotInPool: 'no pool contains the address',
  addressExcluded: 'the pool leaves the address out',
  addressesOfTwoPools: 'the two addresses belong to different pools',
  addressInUse: 'the address is in use',
  addressOfApiServer: '"ferrule vip" holds the address for the API server',
  addressOfNetwork: 'the network or the cluster needs the address',
  addressOfMachine: 'another machine answers for the address, and the Service never did',
  addressReserved: 'the address is reserved for another Service',
  addressRetained: 'the address is retained for a Service of another namespace',
  reservationInUse: 'too few addresses of its reservation are free',
  sharedPortInUse: 'Services with a common port cannot share the address',
  sharedPolicyDiffers: 'Services whose traffic goes to different nodes cannot share the address',
  unknownPool: 'the pool that the annotation names does not exist',
  otherPool: 'the address does not belong to the pool that the annotation names',
  noPoolFits: 'no pool has an address for the Service',
  networkUnknown: "the pool does not know the nodes' network yet; its status says why",
  networkChanged: "the nodes' network has changed, and the Service keeps its host part",
  statusOfOtherProgram:
    'another program has written its status, which Ferrule never replaces, and no pool has these addresses',
  classNotSelected: 'extraClasses of the pool lacks the loadBalancerClass of the Service',
  namespaceNotSelected: 'the pool is for other namespaces',
  serviceNotSelected: 'the pool is for other Services; its selectors do not match the labels',
  notAutomatic: 'autoAssign is off, so only Services that name the pool can use it',
  noSuchFamily: 'the pool has no addresses of the IP family',
  onlyOneFamily: 'the pool cannot give an address of both IP families',
  exhausted: 'all addresses of the pool are in use',
  tooFewAddresses: 'the pool has fewer available addresses than the Service asks for',
  onlySetAside: 'all unused addresses of the pool are reserved or retained',
  namespaceLimit:
    'the namespace has all addresses that maxAddressesPerNamespace of the pool allows',
  allExcluded: 'avoidBuggyIPs excludes every address of the pool',
} as const satisfies Record<string, string>

export type ControllerReason = keyof typeof CONTROLLER_REASONS

/** With these reasons a Service loses its address because it asks for another one, or has that one already. */
export const ASKED_FOR: ReadonlySet<ControllerReason> = new Set([
  'otherAddressWanted',
  'otherPoolWanted',
  'otherFamily',
  'networkChanged',
])

/** A reason as it applies to one Service. */
export interface AddressCause {
  readonly because: ControllerReason
  /** Names and numbers, to complete the reason's sentence. */
  readonly detail: string
  /** Identifies the cause where `detail` may change without a new cause. Default: `detail`. */
  readonly subject?: string
}

/** The sentence of a reason, with names and numbers after a colon. */
export function controllerSentence(because: ControllerReason, detail = ''): string {
  const words = CONTROLLER_REASONS[because]
  return detail === '' ? words : `${words}: ${detail}`
}
