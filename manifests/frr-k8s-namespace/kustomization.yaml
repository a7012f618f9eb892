# For clusters with FRRConfigurations in a namespace of their own: kubectl apply -k manifests/frr-k8s-namespace
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - role.yaml
