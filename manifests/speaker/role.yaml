# Permissions of the speaker in its own namespace. Each rule says what needs it.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: speaker
  namespace: metallb-system
  labels:
    app: metallb
    app.kubernetes.io/name: metallb
rules:
  # The configuration: what to announce, to which peers, and how.
  - apiGroups: [metallb.io]
    resources:
      - addresspools
      - bfdprofiles
      - bgpadvertisements
      - bgppeers
      - communities
      - ipaddresspools
      - l2advertisements
    verbs: [list, watch]
  # Sessions, prefixes and filters in the form of frr-k8s.
  - apiGroups: [frrk8s.metallb.io]
    resources: [frrconfigurations]
    verbs: [list, watch]
  # The log level.
  - apiGroups: [metallb.io]
    resources: [metallbs]
    resourceNames: [metallb]
    verbs: [list, watch]
  # The log level, as clusters with frr-k8s set it.
  - apiGroups: [frrk8s.metallb.io]
    resources: [frrk8sconfigurations]
    resourceNames: [config]
    verbs: [list, watch]
  # The speaker reports what this node announces and what is wrong with its configuration in objects that it
  # owns. It creates them, restores them when someone edits them, and deletes them when they no longer apply.
  - apiGroups: [metallb.io]
    resources: [configurationstates, servicebgpstatuses, servicel2statuses]
    verbs: [get, list, watch, create, patch, delete]
  # The content of those reports.
  - apiGroups: [metallb.io]
    resources: [configurationstates/status, servicebgpstatuses/status, servicel2statuses/status]
    verbs: [patch]
  # The state of this node's BGP sessions, reported in the same way. The kind belongs to frr-k8s, because
  # tools of MetalLB users read it.
  - apiGroups: [frrk8s.metallb.io]
    resources: [bgpsessionstates]
    verbs: [get, list, watch, create, patch, delete]
  # The content of those reports.
  - apiGroups: [frrk8s.metallb.io]
    resources: [bgpsessionstates/status]
    verbs: [patch]
  # Passwords of BGP peers.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [list, watch]
  # Extra FRR configuration that users write themselves. The speaker reads no other ConfigMap.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [bgpextras]
    verbs: [list, watch]
  # The addresses of the other speakers, for the gossip protocol. `get` reads the speaker's own Pod, which
  # owns the reports above.
  - apiGroups: [""]
    resources: [pods]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: speaker
  namespace: metallb-system
  labels:
    app: metallb
    app.kubernetes.io/name: metallb
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: speaker
subjects:
  - kind: ServiceAccount
    name: speaker
    namespace: metallb-system
