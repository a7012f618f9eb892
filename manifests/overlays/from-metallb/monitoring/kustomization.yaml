# Scrapes Ferrule for the alerts that you had with MetalLB's chart. They select job=~"metallb.*", and the chart's
# monitors do not select Ferrule's Pods. docs/from-metallb.md describes the steps.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../../monitoring
patches:
  # The jobs are metallb-controller and metallb-speaker. The label `app` leaves out the Services of the chart, which
  # its own monitors scrape.
  - target:
      kind: ServiceMonitor
    patch: |-
      - op: add
        path: /spec/selector/matchLabels/app
        value: metallb
      - op: add
        path: /spec/endpoints/0/relabelings
        value:
          - sourceLabels: [__meta_kubernetes_service_label_component]
            targetLabel: job
            replacement: metallb-$1
  # The chart's PrometheusRule has the same name, and must stay.
  - patch: |-
      $patch: delete
      apiVersion: monitoring.coreos.com/v1
      kind: PrometheusRule
      metadata:
        name: metallb
        namespace: metallb-system
