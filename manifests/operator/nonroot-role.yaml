# Has no effect outside OpenShift.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: ferrule-nonroot
  namespace: metallb-system
  labels:
    app.kubernetes.io/name: metallb-operator
rules:
  # Both Pods run as user 65534. The default constraints admit only users from a range that OpenShift chooses.
  - apiGroups: [security.openshift.io]
    resources: [securitycontextconstraints]
    resourceNames: [nonroot-v2]
    verbs: [use]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: ferrule-nonroot
  namespace: metallb-system
  labels:
    app.kubernetes.io/name: metallb-operator
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: ferrule-nonroot
subjects:
  - kind: ServiceAccount
    name: metallb-operator
    namespace: metallb-system
  - kind: ServiceAccount
    name: controller
    namespace: metallb-system
