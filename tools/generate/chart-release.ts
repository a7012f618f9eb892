// Pure. An upgrade deletes each object of the release that the new chart lacks. These templates reject an upgrade that would delete
// the user's objects or all speakers, and keep the objects that MetalLB's remaining speakers need.
import { DESCRIPTORS } from '../../src/api/kinds.ts'
import { APPLIED_KINDS } from '../../src/apply/steps.ts'

const PARENT_ANNOTATION = 'ferrule.dev/parent-chart'
const RBAC = 'rbac.authorization.k8s.io/v1'

export const RELEASE_TEMPLATES = `{{/* Not empty if the object belongs to this release. */}}
{{- define "ferrule.isOfRelease" -}}
{{- $release := (index . 0).Release }}{{ $annotations := dig "metadata" "annotations" dict (index . 1) }}
{{- if and (eq (get $annotations "meta.helm.sh/release-name") $release.Name) (eq (get $annotations "meta.helm.sh/release-namespace") $release.Namespace) }}true{{ end }}
{{- end -}}

{{/* The annotation that names the chart of which this one is a dependency, as JSON. Empty without such a chart. */}}
{{- define "ferrule.parentMark" -}}
{{- $path := splitList "/" .Template.BasePath }}
{{- ternary (dict "${PARENT_ANNOTATION}" (first $path)) (dict) (gt (len $path) 2) | toJson }}
{{- end -}}
`

const KINDS_OF_USERS = [
  ...[...APPLIED_KINDS, 'FRRConfiguration' as const].map((kind) => [
    DESCRIPTORS[kind].apiVersion,
    kind,
  ]),
  ...['Deployment', 'DaemonSet', 'StatefulSet'].map((kind) => ['apps/v1', kind]),
]

/** Helm's statements, which add one sentence to `$problems` if the upgrade would take Services down, or fail halfway. */
export const HARMFUL_UPGRADES = `{{- $daemonSet := $speakerName | default "speaker" }}
{{- if and .Release.IsUpgrade (not $parentMark) }}
  {{- $installed := include "ferrule.workload" (list . "controller") | fromJson }}
  {{- with dig "metadata" "annotations" "${PARENT_ANNOTATION}" "" $installed }}
    {{- $problems = append $problems (printf "Ferrule is a dependency of your chart %s, whose objects and values this upgrade would delete; upgrade that chart instead. To give it up, first remove the annotation ${PARENT_ANNOTATION} from the Deployment %s" . $installed.metadata.name) }}
  {{- end }}
  {{- if $controllerOfMetallb }}
    {{- $deleted := list }}
    {{- range $kind := list
${KINDS_OF_USERS.map(([apiVersion, kind]) => `      (list "${apiVersion}" "${kind}")`).join('\n')}
    }}
      {{- if $.Capabilities.APIVersions.Has (join "/" $kind) }}
        {{- range (lookup (first $kind) (last $kind) $.Release.Namespace "").items }}
          {{- $isOfFrrK8s := contains "frr-k8s" (cat .metadata.name (dig "labels" "helm.sh/chart" "" .metadata)) }}
          {{- $isOfMetallb := and (eq (first $kind) "apps/v1") (or $isOfFrrK8s (has .metadata.name (list $installed.metadata.name $daemonSet))) }}
          {{- $stays := eq (dig "annotations" "helm.sh/resource-policy" "" .metadata) "keep" }}
          {{- if and (include "ferrule.isOfRelease" (list $ .)) (not $isOfMetallb) (not $stays) }}
            {{- $deleted = append $deleted (cat (last $kind) .metadata.name) }}
          {{- end }}
        {{- end }}
      {{- end }}
    {{- end }}
    {{- with $deleted }}
      {{- $problems = append $problems (printf "The release has more than MetalLB, and this upgrade would delete %s; keep your own chart, and replace its dependency with {name: ferrule, alias: metallb} (docs/from-metallb.md)" (join ", " .)) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- /* Helm 3 patches the parent's pools after it has stopped MetalLB's controller, and before it changes the webhook. */}}
{{- if and $parentMark $controllerOfMetallb }}
  {{- $webhooks := lookup "admissionregistration.k8s.io/v1" "ValidatingWebhookConfiguration" "" "metallb-webhook-configuration" }}
  {{- if and $webhooks.webhooks (eq (first $webhooks.webhooks).failurePolicy "Fail") }}
    {{- range (lookup "metallb.io/v1beta1" "IPAddressPool" .Release.Namespace "").items }}
      {{- if include "ferrule.isOfRelease" (list $ .) }}
        {{- $problems = append $problems "crds.validationFailurePolicy: MetalLB's webhook would reject your chart's pools while the controllers change; first upgrade MetalLB with the value Ignore" }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}
{{- if and .Release.IsUpgrade .Values.speaker.enabled (ne (include "ferrule.allowsLoss" .) "true") (not (include "ferrule.workload" (list . "speaker") | fromJson)) }}
  {{- $confirmation := include "ferrule.confirmation" . }}
  {{- range (lookup "apps/v1" "DaemonSet" .Release.Namespace "").items }}
    {{- if and (include "ferrule.isOfRelease" (list $ .)) (eq (dig "labels" "app.kubernetes.io/component" "" .spec.template.metadata) "speaker") }}
      {{- $problems = append $problems (printf "fullnameOverride, nameOverride and metallbNames: the DaemonSet %s would become %s, which stops all speakers at once; keep these values as they were, or confirm this one change with allowServiceLoss=%s" .metadata.name $daemonSet $confirmation) }}
    {{- end }}
  {{- end }}
{{- end }}`

/**
 * A speaker of MetalLB that restarts without its permissions joins the gossip, and wins addresses that it never announces.
 * The first upgrade after the rollout removes these objects.
 */
export const METALLB_SPEAKER_TEMPLATE = `{{- with $prefix := include "ferrule.metallbPrefix" . }}
{{- $needed := list (list "v1" "ConfigMap" $.Release.Namespace (printf "%s-frr-startup" $prefix)) }}
{{- if $.Values.rbac.create }}
  {{- range list "Role" "RoleBinding" }}
    {{- $needed = append $needed (list "${RBAC}" . $.Release.Namespace (printf "%s-pod-lister" $prefix)) }}
    {{- $needed = append $needed (list "${RBAC}" (printf "Cluster%s" .) "" (printf "%s:speaker" $prefix)) }}
  {{- end }}
{{- end }}
{{- $found := list }}
{{- range $needed }}
  {{- $object := lookup (index . 0) (index . 1) (index . 2) (index . 3) }}
  {{- /* In a release named metallb-system, Ferrule's own ClusterRole has the name of MetalLB's. */}}
  {{- if and (include "ferrule.isOfRelease" (list $ $object)) (ne (last .) "metallb-system:speaker") }}{{ $found = append $found $object }}{{ end }}
{{- end }}
{{- $isRunning := include "ferrule.workloadOfMetallb" (list $ "speaker") | fromJson }}
{{- if and $found (not $isRunning) }}
  {{- range (lookup "v1" "Pod" $.Release.Namespace "").items }}
    {{- if and (hasPrefix (printf "%s-speaker-" $prefix) (.metadata.generateName | default "")) (not (has "speaker" ((first .spec.containers).args | default list))) }}
      {{- $isRunning = true }}
    {{- end }}
  {{- end }}
{{- end }}
{{- if $isRunning }}
{{- range $found }}
---
# MetalLB's remaining speakers need this object.
{{ set (omit . "metadata") "metadata" (pick .metadata "name" "namespace" "labels") | toYaml }}
{{- end }}
{{- end }}
{{- end }}
`

/** Helm renders the deepest file first. Other templates would fail on the missing defaults, with a message that helps nobody. */
export const REUSED_VALUES_TEMPLATE = `{{- $hasDefaults := or (.Values.controller).replicas (.Values.prometheus).plainMetricsPort }}
{{- if and (not $hasDefaults) (include "ferrule.workloadOfMetallb" (list . "controller") | fromJson) }}
{{- fail "--reuse-values replaces the defaults of Ferrule's chart with MetalLB's; use --reset-then-reuse-values" }}
{{- end }}
`
