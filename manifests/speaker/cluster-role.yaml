# Permissions of the speaker outside its own namespace. Each rule says what needs it.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: metallb-system:speaker
  labels:
    app: metallb
    app.kubernetes.io/name: metallb
rules:
  # Finds the addresses to announce. `list` reads all Services at the start, `watch` follows changes. The
  # speaker never writes to a Service.
  - apiGroups: [""]
    resources: [services]
    verbs: [list, watch]
  # Finds out whether a Service has a ready endpoint, and whether one is on this node.
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list, watch]
  # Labels of nodes decide which advertisements and peers apply, and which nodes could announce. Labels of
  # namespaces decide which pools apply.
  - apiGroups: [""]
    resources: [nodes, namespaces]
    verbs: [list, watch]
  # Records an event at a Service when this node announces it. `create` writes the first event, `patch` counts
  # repeats of it. An event is in the namespace of its Service, so this needs every namespace.
  - apiGroups: [""]
    resources: [events]
    verbs: [create, patch]
  # In a cluster with FRRConfigurations, reports what FRR runs on this node. The kind has no namespace. The speaker
  # creates the object of its node, restores it, and deletes it with the last FRRConfiguration for the node.
  - apiGroups: [frrk8s.metallb.io]
    resources: [frrnodestates]
    verbs: [get, list, watch, create, patch, delete]
  # The content of that report.
  - apiGroups: [frrk8s.metallb.io]
    resources: [frrnodestates/status]
    verbs: [patch]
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
  name: metallb-system:speaker
  labels:
    app: metallb
    app.kubernetes.io/name: metallb
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: metallb-system:speaker
subjects:
  - kind: ServiceAccount
    name: speaker
    namespace: metallb-system
