# Permissions of the controller in its own namespace. Each rule says what needs it. They are fewer than those
# of MetalLB's controller, which may change and delete every Secret here.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: controller
  namespace: metallb-system
  labels:
    app: metallb
    app.kubernetes.io/name: metallb
rules:
  # The configuration: pools provide the addresses; the webhook checks a change of any kind against all other
  # objects.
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
  # Writes how many addresses of a pool are assigned and how many are free.
  - apiGroups: [metallb.io]
    resources: [ipaddresspools/status]
    verbs: [patch]
  # The controller reports what is wrong with the configuration in an object that it owns. It creates this
  # object, restores it when someone edits it, and deletes those of earlier Pods.
  - apiGroups: [metallb.io]
    resources: [configurationstates]
    verbs: [get, list, watch, create, patch, delete]
  # The content of that report.
  - apiGroups: [metallb.io]
    resources: [configurationstates/status]
    verbs: [patch]
  # Extra FRR configuration that users write themselves.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [bgpextras]
    verbs: [list, watch]
  # The history for `ferrule events`. The controller applies it (`patch`), so the rule can name it.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [ferrule-history]
    verbs: [get, create, patch]
  # Passwords of BGP peers (a missing one is reported as a problem), the webhook's keys, and whether the
  # memberlist key exists.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [list, watch]
  # Creates the memberlist key, and the webhook's keys if someone deleted them. The controller
  # applies these Secrets (`patch`), so the rule can name them: an account that may create any Secret can get
  # the token of every account in this namespace.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [memberlist, metallb-webhook-cert]
    verbs: [create, patch]
  # Marks a new installation, whose metrics show no names to clients without a token.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [ferrule-hide-names]
    verbs: [create, patch]
  # Renews the webhook's keys. The controller reads the latest version and patches exactly that version, so
  # that only one of two controllers succeeds.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [metallb-webhook-cert]
    verbs: [get]
  # The Deployment owns the memberlist key, so that both are deleted together.
  - apiGroups: [apps]
    resources: [deployments]
    resourceNames: [controller]
    verbs: [get]
  # The controller's own Pod owns its ConfigurationState.
  - apiGroups: [""]
    resources: [pods]
    verbs: [get]
  # The lease decides which controller leads. The first controller creates it. RBAC cannot restrict `create`
  # to a name.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  # The waiting controller reads the lease; the leader renews it.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [controller]
    verbs: [get, update]
  # Removes what the speaker of a node has reported when that speaker is gone for good.
  - apiGroups: [metallb.io]
    resources: [servicebgpstatuses]
    verbs: [list, delete]
  # With --service-conditions: whether a speaker confirms that it announces a Service.
  - apiGroups: [metallb.io]
    resources: [servicebgpstatuses]
    verbs: [watch]
  # The same for layer 2, and for the history.
  - apiGroups: [metallb.io]
    resources: [servicel2statuses]
    verbs: [list, watch]
  # For the webhook's warnings, the history and --service-conditions: whether the sessions for a Service are down.
  - apiGroups: [frrk8s.metallb.io]
    resources: [bgpsessionstates]
    verbs: [list, watch]
  # The Pods of `ferrule vip` name an address that no Service may get.
  # For the webhook's warnings, the history and --service-conditions: the reports of a speaker count only while its Pod is ready.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: controller
  namespace: metallb-system
  labels:
    app: metallb
    app.kubernetes.io/name: metallb
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: controller
subjects:
  - kind: ServiceAccount
    name: controller
    namespace: metallb-system
