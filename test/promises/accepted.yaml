# The differences from earlier releases that promises.test.ts accepts. Each entry repeats lines of that test, and says why
# they break nothing. CONTRIBUTING.md lists the kinds.

- version: 0.6.0
  kind: corrected
  why: 'A Service with the policy Local also gets a host route inside its aggregate, so the warning is needless.'
  lines:
    - 'changed: frr.conf has the new line "network X route-map class-cc877f", in aggregation-local-policy'
    - 'lost: explain[] .remarks[].code, in aggregation-local-policy'
    - 'lost: explain[] .remarks[].kind, in aggregation-local-policy'
    - 'lost: explain[] .remarks[].name, in aggregation-local-policy'
    - 'lost: explain[] .remarks[].namespace, in aggregation-local-policy'
    - 'lost: explain[] .remarks[].path, in aggregation-local-policy'
    - 'lost: explain[] .remarks[].severity, in aggregation-local-policy'

- version: 0.6.0
  kind: corrected
  why: 'The controller gives out no address of a node, a router, a ClusterIP or a Service of another class, and does not count it as available.'
  lines:
    - 'changed: plan .controller.pools.pool.availableIPv4, in address-large-pools: 16646142 → 16646139'
    - 'changed: plan .controller.pools.pool.availableIPv4, in address-large-pools and 1 more: 16646142 → 16646139'

- version: 0.6.0
  kind: corrected
  why: '`render` and plans hide passwords, and the comments of custom FRR configuration. `render --show-secrets` prints the former text.'
  lines:
    - 'changed: frr.conf has the new line "# ***", in bgp-extras-comment'
    - 'changed: frr.conf has the new line "neighbor X password ***", in bgp-ebgp-multihop and 8 more'
    - 'changed: frr.conf has the new line "neighbor X password ***", in bgp-ebgp-multihop and 10 more'
    - 'changed: plan .speaker.frr.extras, in bgp-extras-comment: "# hello from the network team\n" → "# ***\n"'
    - 'lost: frr.conf line "# hello from the network team", in bgp-extras-comment'
    - 'lost: frr.conf line "neighbor X password s3cret", in bgp-ebgp-multihop and 6 more'
    - 'lost: frr.conf line "neighbor X password secret-word", in frrconfig-password-of-peer and 1 more'
    - 'lost: frr.conf line "neighbor X password your-secure-password", in guide-bgp-peer-authenticated and 1 more'

- version: 0.6.0
  kind: optionalPermissions
  why: 'The controller may create the Secret `ferrule-hide-names`. Without that, port 7472 shows names as before. Since 0.5.0 it may read and write the ConfigMap `ferrule-history`, and without that it keeps no history.'
  lines:
    - 'permissions: install.yaml Role controller: create configmaps ferrule-history, create secrets ferrule-hide-names, get configmaps ferrule-history, list bgpsessionstates, list pods, list servicel2statuses, patch configmaps ferrule-history, patch secrets ferrule-hide-names, watch bgpsessionstates, watch pods, watch servicebgpstatuses, watch servicel2statuses'
    - 'permissions: install.yaml Role controller: create configmaps ferrule-history, create secrets ferrule-hide-names, get configmaps ferrule-history, patch configmaps ferrule-history, patch secrets ferrule-hide-names'
    - 'permissions: install.yaml Role controller: create configmaps ferrule-history, delete servicebgpstatuses, get configmaps ferrule-history, get configurationstates, list bgpsessionstates, list frrconfigurations, list pods, list servicebgpstatuses, list servicel2statuses, patch configmaps ferrule-history, patch secrets ferrule-hide-names, patch secrets memberlist, watch bgpsessionstates, watch frrconfigurations, watch pods, watch servicebgpstatuses, watch servicel2statuses'
    - 'permissions: install.yaml Role controller: create secrets ferrule-hide-names, patch secrets ferrule-hide-names'
    - 'permissions: operator.yaml Role controller: create configmaps ferrule-history, create secrets ferrule-hide-names, get configmaps ferrule-history, list bgpsessionstates, list pods, list servicel2statuses, patch configmaps ferrule-history, patch secrets ferrule-hide-names, watch bgpsessionstates, watch pods, watch servicebgpstatuses, watch servicel2statuses'
    - 'permissions: operator.yaml Role controller: create configmaps ferrule-history, create secrets ferrule-hide-names, get configmaps ferrule-history, patch configmaps ferrule-history, patch secrets ferrule-hide-names'
    - 'permissions: operator.yaml Role controller: create configmaps ferrule-history, delete servicebgpstatuses, get configmaps ferrule-history, get configurationstates, list bgpsessionstates, list frrconfigurations, list pods, list servicebgpstatuses, list servicel2statuses, patch configmaps ferrule-history, patch secrets ferrule-hide-names, patch secrets memberlist, watch bgpsessionstates, watch frrconfigurations, watch pods, watch servicebgpstatuses, watch servicel2statuses'
    - 'permissions: operator.yaml Role controller: create secrets ferrule-hide-names, patch secrets ferrule-hide-names'

- version: 0.5.0
  kind: corrected
  why: 'A Helm upgrade keeps `loadBalancerClass`, `layer2Only` and `--ml-key-bytes` if its values do not mention them. To remove one, set `""`, `false` or `--ml-key-bytes=32`.'
  lines:
    - 'changed: chart value .loadBalancerClass: "" → null'
    - 'changed: chart value .layer2Only: false → null'

- version: 0.5.0
  kind: corrected
  why: '`FerruleGossipIncomplete` does not fire for members of `ferrule vip`.'
  lines:
    - 'changed: alert FerruleGossipIncomplete: sum without (state) (ferrule_gossip_members{state=~"alive|suspect"}) < scalar(count(up{namespace="metallb-system", job="speaker"} == 1)) for 5m warning → sum without (state) (ferrule_gossip_members{state=~"alive|suspect"}) < scalar(count(up{namespace="metallb-system", job="speaker"} == 1)) unless ferrule_vip_healthy_bool for 5m warning'

- version: 0.4.0
  kind: corrected
  why: 'The default of `speaker.secretName` is empty, which still means `memberlist`.'
  lines:
    - 'changed: chart value .speaker.secretName: "memberlist" → ""'

- version: 0.4.0
  kind: optionalPermissions
  why: 'For a move from MetalLB''s operator, the operator may delete its two webhook configurations, copy its memberlist key, and write the NetworkPolicy `controller`.'
  lines:
    - 'permissions: operator.yaml ClusterRole metallb-system:operator: create securitycontextconstraints ferrule-speaker, delete securitycontextconstraints ferrule-speaker, delete validatingwebhookconfigurations frr-k8s-validating-webhook-configuration, delete validatingwebhookconfigurations metallb-operator-webhook-configuration, get validatingwebhookconfigurations frr-k8s-validating-webhook-configuration, get validatingwebhookconfigurations metallb-operator-webhook-configuration, patch securitycontextconstraints ferrule-speaker'
    - 'permissions: operator.yaml ClusterRole metallb-system:operator: delete validatingwebhookconfigurations frr-k8s-validating-webhook-configuration, delete validatingwebhookconfigurations metallb-operator-webhook-configuration, get validatingwebhookconfigurations frr-k8s-validating-webhook-configuration, get validatingwebhookconfigurations metallb-operator-webhook-configuration'
    - 'permissions: operator.yaml Role operator: create networkpolicies controller, create secrets memberlist, delete poddisruptionbudgets controller, delete secrets memberlist, delete secrets metallb-webhook-cert, get secrets metallb-memberlist, patch networkpolicies controller, patch secrets memberlist'
    - 'permissions: operator.yaml Role operator: create networkpolicies controller, create secrets memberlist, delete secrets memberlist, get secrets metallb-memberlist, patch networkpolicies controller, patch secrets memberlist'

- version: 0.3.0
  kind: corrected
  why: 'Nodes offer the restart time 0 from their next session on, so BIRD drops a dead node after the hold time. To keep routes while bgpd crashes, use graceful restart.'
  lines:
    - 'changed: frr.conf has the new line "bgp graceful-restart restart-time 0", in address-avoids-buggy and 167 more'
    - 'changed: frr.conf has the new line "bgp graceful-restart restart-time 0", in address-avoids-buggy and 215 more'

- version: 0.3.0
  kind: corrected
  why: 'Learned routes survive a network manager that deletes next hop objects, because zebra no longer uses them. `zebra nexthop kernel enable` in `bgpextras` brings them back.'
  lines:
    - 'changed: frr.conf has the new line "no zebra nexthop kernel enable", in address-avoids-buggy and 211 more'
    - 'changed: frr.conf has the new line "no zebra nexthop kernel enable", in address-avoids-buggy and 271 more'

- version: 0.3.0
  kind: corrected
  why: 'Raw text has the effect that FRR gives it in a file, or is rejected whole. A `permit` entry of `NEIGHBOR-out` without a `match` leaked all routes: give it `on-match next` and a number below 10.'
  lines:
    - 'changed: frr.conf has the new line "line vty", in frrconfig-raw'

- version: 0.3.0
  kind: corrected
  why: 'New reasons for a missing address: `addressExcluded` (was `addressNotInPool`), `requestedTwice` (`invalidRequest`), `poolInvalid` (`noPools`, `unknownPool`), `sharedPortInUse` and `sharedPolicyDiffers` (`addressInUse`), `otherPoolWanted` (`otherPool`), `needsBothFamilies` (`otherFamily`), and `poolDeleted`.'
  lines:
    - 'changed: explain[] .allocation.because, in address-avoids-buggy and 4 more: "addressNotInPool" → "addressExcluded"'
    - 'changed: plan .controller.decisions[].because, in address-avoids-buggy and 4 more: "addressNotInPool" → "addressExcluded"'

- version: 0.3.0
  kind: corrected
  why: 'New reasons for a missing announcement: `nodeNotInAdvertisement` (was `notOwner`, `noMatchingAdvertisement`), `ownersUnknown` (`speakerNotAlive`), `noWorkingInterface` and `waitingForFrr`. Policy `Local` without any endpoint has `noEndpoints`.'
  lines:
    - 'changed: explain[] .layer2.nodes[].because, in layer2-node-selectors and 1 more: "notOwner" → "nodeNotInAdvertisement"'
    - 'changed: explain[] .nodes[].because, in advertisement-not-here: "notOwner" → "nodeNotInAdvertisement"'
    - 'changed: plan .speaker.services[].bgp.because, in advertisement-not-here: "notOwner" → "nodeNotInAdvertisement"'
    - 'changed: plan .speaker.services[].l2.because, in layer2-not-this-node: "notOwner" → "nodeNotInAdvertisement"'

- version: 0.3.0
  kind: corrected
  why: 'In a folder, `check` only warns of files that only an API server would reject, such as `protocol: tcp`.'
  lines:
    - 'changed: check exit code, in folder-configuration-before-0.13 and 1 more: 1 → 0'
    - 'changed: check problems, in folder-configuration-before-0.13 and 2 more: File line 2 invalid-word → '
    - 'lost: plan .controller.problems[].code, in folder-configuration-before-0.13 and 2 more'
    - 'lost: plan .controller.problems[].kind, in folder-configuration-before-0.13 and 2 more'
    - 'lost: plan .controller.problems[].name, in folder-configuration-before-0.13 and 2 more'
    - 'lost: plan .controller.problems[].namespace, in folder-configuration-before-0.13 and 2 more'
    - 'lost: plan .controller.problems[].path, in folder-configuration-before-0.13 and 2 more'
    - 'lost: plan .speaker.problems[].code, in folder-configuration-before-0.13 and 2 more'
    - 'lost: plan .speaker.problems[].kind, in folder-configuration-before-0.13 and 2 more'
    - 'lost: plan .speaker.problems[].name, in folder-configuration-before-0.13 and 2 more'
    - 'lost: plan .speaker.problems[].namespace, in folder-configuration-before-0.13 and 2 more'
    - 'lost: plan .speaker.problems[].path, in folder-configuration-before-0.13 and 2 more'

- version: 0.3.0
  kind: optionalPermissions
  why: 'With `--service-conditions`, the controller reads EndpointSlices, its namespace''s Pods and the speakers'' reports.'
  lines:
    - 'permissions: install.yaml ClusterRole metallb-system:controller: list endpointslices, watch endpointslices'
    - 'permissions: operator.yaml ClusterRole metallb-system:controller: list endpointslices, watch endpointslices'

- version: 0.2.0
  kind: breaking
  why: 'The Role of the controller names the Secrets that it may create. If you changed `METALLB_ML_SECRET_NAME` in your own manifests, name your Secret there.'
  lines:
    - 'lost: install.yaml Role controller may create secrets *'
    - 'lost: operator.yaml Role controller may create secrets *'

- version: 0.2.0
  kind: breaking
  why: 'The default hold time is 30 s instead of 180 s. If a router demands more, set `holdTime` before you upgrade.'
  lines:
    - 'changed: frr.conf has the new line "neighbor X timers 10 30", in address-avoids-buggy and 151 more'

- version: 0.2.0
  kind: breaking
  why: 'Speakers mount the folder `/var/lib/ferrule` of their node. A policy that forbids such volumes rejects the upgrade.'
  lines:
    - 'demanded: install.yaml DaemonSet speaker: hostPath /var/lib/ferrule'

- version: 0.2.0
  kind: breaking
  why: 'Liveness probes wait 6 × 10 s instead of 3 × 3 s, so a hung process restarts later.'
  lines:
    - 'changed: chart value .controller.livenessProbe.failureThreshold: 3 → 6'
    - 'changed: chart value .controller.livenessProbe.timeoutSeconds: 3 → 10'
    - 'changed: chart value .speaker.livenessProbe.failureThreshold: 3 → 6'
    - 'changed: chart value .speaker.livenessProbe.timeoutSeconds: 3 → 10'

- version: 0.2.0
  kind: breaking
  why: 'The MetalLB object takes at most 10,000 tolerations for each workload.'
  lines:
    - 'demanded: crd MetalLB v1beta1 object.spec.controllerTolerations: maxItems 10000'
    - 'demanded: crd MetalLB v1beta1 object.spec.speakerTolerations: maxItems 10000'

- version: 0.2.0
  kind: breaking
  why: 'In a plan, the `subject` of an address that `avoidBuggyIPs` excludes has the reason after the address.'
  lines:
    - 'changed: explain[] .allocation.subject, in address-avoids-buggy: "172.16.1.255" → "172.16.1.255; avoidBuggyIPs of pool \"pool\" excludes 172.16.1.255"'
    - 'changed: plan .controller.decisions[].subject, in address-avoids-buggy: "172.16.1.255" → "172.16.1.255; avoidBuggyIPs of pool \"pool\" excludes 172.16.1.255"'

- version: 0.2.0
  kind: corrected
  why: '`ferrule explain` answers for all nodes, also in a Pod: it ignores `METALLB_NODE_NAME`.'
  lines:
    - 'lost: flag explain --node variable METALLB_NODE_NAME'
    - 'lost: flag explain --node-name variable METALLB_NODE_NAME'

- version: 0.2.0
  kind: corrected
  why: 'A new FRR takes the node''s InternalIP as its router ID, not its highest address. Set `routerID` if you rely on the old one.'
  lines:
    - 'changed: frr.conf has the new line "bgp router-id X", in advertisement-conflict-by-selector and 30 more'

- version: 0.2.0
  kind: corrected
  why: '`status.peers` of a ServiceBGPStatus also lists sessions that are down, as in MetalLB. Scripts that wait for a route must read `receivedBy`, which needs the new CRD.'
  lines:
    - 'lost: plan .speaker.bgpStatuses, in bgp-family-not-on-session'

- version: 0.2.0
  kind: optionalPermissions
  why: 'Controller and speakers may read the objects of frr-k8s, write FRRNodeStates, and remove the statuses of departed nodes. With the permissions of 0.1.0, Ferrule runs without these features.'
  lines:
    - 'permissions: install.yaml ClusterRole metallb-system:speaker: create frrnodestates, delete frrnodestates, get frrnodestates, list frrnodestates, patch frrnodestates, patch frrnodestates/status, watch frrnodestates'
    - 'permissions: install.yaml Role speaker: get bgpsessionstates, get configurationstates, get servicebgpstatuses, get servicel2statuses, list frrconfigurations, list frrk8sconfigurations config, watch frrconfigurations, watch frrk8sconfigurations config'
    - 'permissions: operator.yaml ClusterRole metallb-system:speaker: create frrnodestates, delete frrnodestates, get frrnodestates, list frrnodestates, patch frrnodestates, patch frrnodestates/status, watch frrnodestates'
    - 'permissions: operator.yaml Role speaker: get bgpsessionstates, get configurationstates, get servicebgpstatuses, get servicel2statuses, list frrconfigurations, list frrk8sconfigurations config, watch frrconfigurations, watch frrk8sconfigurations config'
