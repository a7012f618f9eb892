// Pure. Values of the chart that are valid one by one, but cannot work together. A rule belongs here only if a Pod
// cannot start with these values or one of them is new, so that it stops no installation that works.

/** Helm's statements, which add one sentence to `$problems` for each conflict. */
export const CONFLICTS = `{{- $prometheus := .Values.prometheus }}{{ $controller := .Values.controller }}{{ $speaker := .Values.speaker }}
{{- $metricsPort := toString $prometheusMetricsPort }}
{{- if and (include "ferrule.hasOldMetricsPort" .) (not (has $metricsPort (list "9120" "0"))) }}
  {{- $problems = append $problems "prometheus.metricsPort: in MetalLB 0.13 to 0.15 this is the port without HTTPS; set prometheus.plainMetricsPort to it too, or remove prometheus.rbacProxy and speaker.frr.metricsPort to use it for HTTPS" }}
{{- end }}
{{- if and $prometheus.serviceMonitor.enabled (eq $metricsPort "0") }}
  {{- $problems = append $problems "prometheus.serviceMonitor.enabled and prometheus.metricsPort: the ServiceMonitor scrapes this port, which is 0; use prometheus.podMonitor.enabled" }}
{{- end }}
{{- if and ($prometheus.podMonitor).enabled (not $prometheus.plainMetricsPort) }}
  {{- $problems = append $problems "prometheus.podMonitor.enabled and prometheus.plainMetricsPort: the PodMonitor scrapes this port, which is 0; use prometheus.serviceMonitor.enabled" }}
{{- end }}
{{- if .Values.layer2Only }}
  {{- $peers := keys (.Values.bgpPeers | default dict) }}
  {{- if .Capabilities.APIVersions.Has "metallb.io/v1beta2/BGPPeer" }}
    {{- range (lookup "metallb.io/v1beta2" "BGPPeer" .Release.Namespace "").items }}{{ $peers = append $peers .metadata.name }}{{ end }}
  {{- end }}
  {{- with $peers }}
    {{- $problems = append $problems (printf "layer2Only: BGPPeer %s needs FRR; first remove it from the values and the cluster" (first (sortAlpha .))) }}
  {{- end }}
{{- end }}

{{- /* The ports that one Pod opens on one address. The speaker serves its probes on another one, loopback. */}}
{{- $metrics := list (list "prometheus.metricsPort" $metricsPort) (list "prometheus.plainMetricsPort" $prometheus.plainMetricsPort) }}
{{- $ofController := append $metrics (list "controller.livenessProbe.port" $controller.livenessProbe.port) }}
{{- if ne (toString $controller.webhookMode) "disabled" }}
  {{- $ofController = append $ofController (list "controller.webhookMode, with the port of the webhook" 9443) }}
{{- end }}
{{- $ofSpeaker := list }}
{{- if and $speaker.enabled $speaker.memberlist.enabled }}
  {{- $ofSpeaker = append $metrics (list "speaker.memberlist.mlBindPort" $speaker.memberlist.mlBindPort) }}
{{- end }}
{{- range list $ofController $ofSpeaker }}
  {{- $users := dict }}
  {{- range . }}
    {{- $port := toString (int (last .)) }}
    {{- if and (ne $port "0") (hasKey $users $port) }}
      {{- $problems = append $problems (printf "%s and %s: both are %s, and a Pod cannot open a port twice" (get $users $port) (first .) $port) }}
    {{- end }}
    {{- $_ := set $users $port (first .) }}
  {{- end }}
{{- end }}

{{- $tls := .Values.tls | default dict }}
{{- if and (trim (default "" $tls.cipherSuites)) (ne (toString $tls.minVersion) "VersionTLS12") (not (contains "tls-min-version" (toJson $controller.extraArgs))) }}
  {{- $problems = append $problems "tls.cipherSuites and tls.minVersion: TLS 1.3 chooses its suites itself; set tls.minVersion to VersionTLS12, or name no suites" }}
{{- end }}
{{- if and ($controller.securityContext).runAsNonRoot (eq (toString ($controller.securityContext).runAsUser) "0") }}
  {{- $problems = append $problems "controller.securityContext.runAsUser and controller.securityContext.runAsNonRoot: the kubelet does not start a container as user 0 while runAsNonRoot is true" }}
{{- end }}
{{- if and $speaker.enabled ($speaker.securityContext).runAsNonRoot }}
  {{- $problems = append $problems "speaker.securityContext.runAsNonRoot: the containers of the speaker run as root, because Kubernetes grants capabilities to no other user" }}
{{- end }}`
