# values.yaml
frrk8s:
  namespace: openshift-frr-k8s
