# Installs the operator, and the RBAC objects of the controller and the speakers. The CRDs and the namespace
# need a command of their own, because kustomize reads no file above its own folder:
#   kubectl apply --server-side -f manifests/namespace.yaml -f manifests/crds
#   kubectl apply --server-side -k manifests/operator
# manifests/operator.yaml has all of these objects in one file.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - service-account.yaml
  - cluster-role.yaml
  - role.yaml
  - nonroot-role.yaml
  - deployment.yaml
  - ../controller
  - ../speaker
# Removes the objects that the operator creates itself.
patches:
  - target: {kind: Deployment, name: ^controller$}
    patch: |-
      $patch: delete
      apiVersion: v1
      kind: Deployment
      metadata:
        name: all
  - target: {kind: DaemonSet}
    patch: |-
      $patch: delete
      apiVersion: v1
      kind: DaemonSet
      metadata:
        name: all
  - target: {kind: ConfigMap}
    patch: |-
      $patch: delete
      apiVersion: v1
      kind: ConfigMap
      metadata:
        name: all
  - target: {kind: Service}
    patch: |-
      $patch: delete
      apiVersion: v1
      kind: Service
      metadata:
        name: all
  - target: {kind: PodDisruptionBudget}
    patch: |-
      $patch: delete
      apiVersion: v1
      kind: PodDisruptionBudget
      metadata:
        name: all
