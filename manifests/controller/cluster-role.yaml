# Permissions of the controller outside its own namespace. Each rule says what needs it. They are fewer than
# those of MetalLB's controller, which may also create, update and delete these CRDs and webhook
# configurations, replace the whole status of a Service, and use a PodSecurityPolicy.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: metallb-system:controller
  labels:
    app: metallb
    app.kubernetes.io/name: metallb
rules:
  # Finds Services that need an address, and the addresses in use. `list` reads all Services at the start,
  # `watch` follows changes.
  - apiGroups: [""]
    resources: [services]
    verbs: [list, watch]
  # Writes the address of a Service and the annotation that names its pool. Both go through the status, so the
  # controller can change nothing else of a Service.
  - apiGroups: [""]
    resources: [services/status]
    verbs: [patch]
  # Pools can select namespaces by label, and peers can select nodes by label.
  - apiGroups: [""]
    resources: [namespaces, nodes]
    verbs: [list, watch]
  # For the webhook's warnings, the history and --service-conditions: which nodes have a ready endpoint of a Service.
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list, watch]
  # Records an event at a Service when it gets an address, or why it gets none. `create` writes the first
  # event, `patch` counts repeats of it. An event is in the namespace of its Service, so this needs every
  # namespace.
  - apiGroups: [""]
    resources: [events]
    verbs: [create, patch]
  # The API server must trust the webhook's certificate. The controller reads the configuration (get), writes
  # caBundle (patch), and restores it when someone clears it (list, watch). RBAC cannot restrict a rule to one
  # field, but it can restrict it to one object; `list` and `watch` then need a field selector for that name.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingwebhookconfigurations]
    resourceNames: [metallb-webhook-configuration]
    verbs: [get, list, watch, patch]
  # The same for the two CRDs with two versions, which the webhook converts.
  - apiGroups: [apiextensions.k8s.io]
    resources: [customresourcedefinitions]
    resourceNames: [addresspools.metallb.io, bgppeers.metallb.io]
    verbs: [get, list, watch, patch]
  # Checks the bearer token of a client that asks for metrics on the TLS port (first question: whose token is
  # this?). The API server stores nothing and answers only about that token.
  - apiGroups: [authentication.k8s.io]
    resources: [tokenreviews]
    verbs: [create]
  # The second question: may that account read /metrics?
  - apiGroups: [authorization.k8s.io]
    resources: [subjectaccessreviews]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: metallb-system:controller
  labels:
    app: metallb
    app.kubernetes.io/name: metallb
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: metallb-system:controller
subjects:
  - kind: ServiceAccount
    name: controller
    namespace: metallb-system
