# Installs Ferrule: kubectl apply --server-side -k manifests
# The apply must be server-side: the CRDs are too large for the annotation that kubectl stores otherwise, and
# a server-side apply keeps what the controller fills in (the webhook's keys and caBundle). Three folders
# are separate: monitoring/ needs the Prometheus Operator, network-policies/ a cluster that enforces them, and
# frr-k8s-namespace/ the namespace of frr-k8s.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - namespace.yaml
  - crds/frrk8s.metallb.io_bgpsessionstates.yaml
  - crds/frrk8s.metallb.io_frrconfigurations.yaml
  - crds/frrk8s.metallb.io_frrk8sconfigurations.yaml
  - crds/frrk8s.metallb.io_frrnodestates.yaml
  - crds/metallb.io_addresspools.yaml
  - crds/metallb.io_bfdprofiles.yaml
  - crds/metallb.io_bgpadvertisements.yaml
  - crds/metallb.io_bgppeers.yaml
  - crds/metallb.io_communities.yaml
  - crds/metallb.io_configurationstates.yaml
  - crds/metallb.io_ipaddresspools.yaml
  - crds/metallb.io_l2advertisements.yaml
  - crds/metallb.io_metallbs.yaml
  - crds/metallb.io_servicebgpstatuses.yaml
  - crds/metallb.io_servicel2statuses.yaml
  - controller
  - speaker
  - webhook
# Set your registry and version here, or in your own kustomization that lists this one.
images:
  - name: ferrule
    newName: ferrule
    newTag: dev
  - name: ferrule-frr
    newName: ferrule-frr
    newTag: dev
