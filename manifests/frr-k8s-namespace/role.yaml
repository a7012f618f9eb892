# Permissions in the namespace that --frrk8s-namespace names. If yours is not frr-k8s-system, replace the name in
# this file.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: ferrule-controller
  namespace: frr-k8s-system
  labels:
    app: metallb
    app.kubernetes.io/name: metallb
rules:
  # Sessions, prefixes and filters in the form of frr-k8s.
  - apiGroups: [frrk8s.metallb.io]
    resources: [frrconfigurations]
    verbs: [list, watch]
  # Passwords of these sessions: a missing one is reported as a problem. RBAC cannot restrict a rule to the
  # Secrets that FRRConfigurations name.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: ferrule-controller
  namespace: frr-k8s-system
  labels:
    app: metallb
    app.kubernetes.io/name: metallb
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: ferrule-controller
subjects:
  - kind: ServiceAccount
    name: controller
    namespace: metallb-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: ferrule-speaker
  namespace: frr-k8s-system
  labels:
    app: metallb
    app.kubernetes.io/name: metallb
rules:
  # Sessions, prefixes and filters in the form of frr-k8s.
  - apiGroups: [frrk8s.metallb.io]
    resources: [frrconfigurations]
    verbs: [list, watch]
  # The log level.
  - apiGroups: [frrk8s.metallb.io]
    resources: [frrk8sconfigurations]
    resourceNames: [config]
    verbs: [list, watch]
  # Passwords of these sessions. RBAC cannot restrict a rule to the Secrets that FRRConfigurations name.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: ferrule-speaker
  namespace: frr-k8s-system
  labels:
    app: metallb
    app.kubernetes.io/name: metallb
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: ferrule-speaker
subjects:
  - kind: ServiceAccount
    name: speaker
    namespace: metallb-system
