// Pure. Lets the chart keep the names and selectors of a release of MetalLB. With Ferrule's own names, `helm upgrade` would
// delete all speakers at once. With MetalLB's, Kubernetes replaces one speaker after the other, and so does `helm rollback`.
import * as z from 'zod'
import {
  CONTAINER,
  type ComponentName,
  insertAt,
  itemNamed,
  mergeAt,
  type ObjectEdit,
  POD_TEMPLATE,
  setAt,
  spot,
  WORKLOAD,
  within,
} from '../../src/operator/places.ts'
import type { InstallSetting } from '../../src/operator/setting.ts'

const COMPONENTS: readonly ComponentName[] = ['controller', 'speaker']

const override = (key: string, about: string): InstallSetting => ({
  path: [key],
  schema: z.string().regex(/^([a-z0-9][-a-z0-9.]*)?$/),
  about: `As in MetalLB's chart: ${about}. Turns metallbNames on.`,
  initial: '',
  edits: [],
})

export const NAME_SETTINGS: readonly InstallSetting[] = [
  {
    path: ['metallbNames'],
    schema: z.boolean(),
    about:
      "Give workloads, accounts and the memberlist key the names that MetalLB's chart gives them, such as metallb-speaker. Helm and Flux turn this on when the release has such a Deployment; for Argo CD, set it.",
    initial: false,
    edits: [],
  },
  override('nameOverride', 'replaces metallb in these names'),
  override('fullnameOverride', 'the beginning of these names'),
]

/** No user sets these: `COMPLETED_VALUES` gives them their values, which are empty in a plain installation. */
const derived = (
  name: string,
  initial: '' | object,
  edits: readonly ObjectEdit[],
): InstallSetting => ({
  path: [name],
  schema: z.unknown(),
  about: '',
  initial,
  edits,
})

export const DERIVED_SETTINGS: readonly InstallSetting[] = [
  ...COMPONENTS.flatMap((component) => [
    derived(`${component}Name`, '', [setAt(within(WORKLOAD[component], 'metadata', 'name'))]),
    derived(`${component}Selector`, {}, [
      setAt(within(WORKLOAD[component], 'spec', 'selector', 'matchLabels')),
      mergeAt(within(POD_TEMPLATE[component], 'metadata', 'labels')),
    ]),
  ]),
  // The Deployment owns the memberlist key.
  derived('controllerName', '', [
    setAt(within(CONTAINER.controller, 'env', itemNamed('METALLB_DEPLOYMENT'), 'value')),
    insertAt(spot('Role/controller', 'rules'), (name) => ({
      apiGroups: ['apps'],
      resources: ['deployments'],
      resourceNames: [name],
      verbs: ['get'],
    })),
  ]),
  derived('parentMark', {}, [mergeAt(within(WORKLOAD.controller, 'metadata', 'annotations'))]),
  // Not a flag, because only the chart sets it.
  derived('objectsSecret', '', [
    insertAt(within(CONTAINER.controller, 'env'), (value) => ({
      name: 'FERRULE_OBJECTS_SECRET',
      value,
    })),
  ]),
]

const nameOf = (part: string): string => `include "ferrule.metallbName" (list . "${part}")`

export const VALUES_WITH_NAMES: readonly (readonly [path: string, value: string])[] = [
  ...COMPONENTS.flatMap((component): [string, string][] => [
    [`${component}Name`, nameOf(component)],
    [
      `${component}Selector`,
      `include "ferrule.metallbSelector" (list . "${component}") | fromYaml`,
    ],
    [
      `${component}.serviceAccount.name`,
      `.Values.${component}.serviceAccount.name | default $${component}Name`,
    ],
    [
      `${component}OfMetallb`,
      `include "ferrule.workloadOfMetallb" (list . "${component}") | fromJson`,
    ],
  ]),
  ['speaker.secretName', `.Values.speaker.secretName | default (${nameOf('memberlist')})`],
  ['speaker.memberlist.mlLabels', 'include "ferrule.gossipLabels" .'],
  ['controller.strategy', 'include "ferrule.controllerStrategy" . | fromYaml'],
]

export const NAME_TEMPLATES = `{{/* The beginning of the names in a release of MetalLB, or empty for Ferrule's own names. */}}
{{- define "ferrule.metallbPrefix" -}}
{{- $name := .Values.nameOverride | default "metallb" }}
{{- $ofRelease := ternary .Release.Name (printf "%s-%s" .Release.Name $name) (contains $name .Release.Name) }}
{{- $prefix := .Values.fullnameOverride | default $ofRelease | trunc 63 | trimSuffix "-" }}
{{- if or .Values.metallbNames .Values.nameOverride .Values.fullnameOverride }}
{{- $prefix }}
{{- else }}
{{- $controller := lookup "apps/v1" "Deployment" .Release.Namespace (printf "%s-controller" $prefix) }}
{{- if eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" $controller) .Release.Name }}{{ $prefix }}{{ end }}
{{- end }}
{{- end -}}

{{- define "ferrule.metallbName" -}}
{{- $part := index . 1 }}{{ with include "ferrule.metallbPrefix" (index . 0) }}{{ . }}-{{ $part }}{{ end }}
{{- end -}}

{{/* Kubernetes cannot change the selector of a workload. */}}
{{- define "ferrule.metallbSelector" -}}
{{- $root := index . 0 }}
{{- if include "ferrule.metallbPrefix" $root -}}
app.kubernetes.io/name: {{ $root.Values.nameOverride | default "metallb" | quote }}
app.kubernetes.io/instance: {{ $root.Release.Name | quote }}
app.kubernetes.io/component: {{ index . 1 }}
{{- else -}}
{}
{{- end }}
{{- end -}}

{{/* The speakers of both load balancers must find each other. */}}
{{- define "ferrule.gossipLabels" -}}
{{- $labels := .Values.speaker.memberlist.mlLabels | default "" }}
{{- if and (include "ferrule.metallbPrefix" .) (has $labels (list "" "app=metallb,component=speaker")) -}}
app.kubernetes.io/name={{ .Values.nameOverride | default "metallb" }},app.kubernetes.io/component=speaker
{{- else }}{{ $labels }}{{ end }}
{{- end -}}

{{/* The installed workload of controller or speaker as JSON. */}}
{{- define "ferrule.workload" -}}
{{- $root := index . 0 }}{{ $role := index . 1 }}
{{- lookup "apps/v1" (eq $role "speaker" | ternary "DaemonSet" "Deployment") $root.Release.Namespace (include "ferrule.metallbName" . | default $role) | toJson }}
{{- end -}}

{{/* The same, while it runs MetalLB's program. Ferrule has the role as its first argument. */}}
{{- define "ferrule.workloadOfMetallb" -}}
{{- $role := index . 1 }}{{ $found := dict }}
{{- if include "ferrule.metallbName" . }}
{{- with include "ferrule.workload" . | fromJson }}
{{- if not (has $role ((first .spec.template.spec.containers).args | default list)) }}{{ $found = . }}{{ end }}
{{- end }}
{{- end }}
{{- toJson $found }}
{{- end -}}

{{/* MetalLB's controller takes no Lease, so it stops before Ferrule's starts. */}}
{{- define "ferrule.controllerStrategy" -}}
{{- $strategy := .Values.controller.strategy | default dict }}
{{- if and (include "ferrule.workloadOfMetallb" (list . "controller") | fromJson) (ne (toString $strategy.type) "Recreate") }}
{{- $strategy = dict "type" "RollingUpdate" "rollingUpdate" (dict "maxSurge" 0 "maxUnavailable" "100%") }}
{{- end }}
{{- toYaml $strategy }}
{{- end -}}
`

/**
 * Helm's statements, which add one sentence to `$problems` for each setting of the running MetalLB that the upgrade would lose.
 * Helm cannot run `ferrule check`, which finds the same settings. test/kube/helm-values.test.ts compares the two.
 */
export const LOST_SETTINGS = `{{- range $role := list "controller" "speaker" }}
{{- with ternary $speakerOfMetallb $controllerOfMetallb (eq $role "speaker") }}
  {{- $values := index $.Values $role }}{{ $pod := .spec.template.spec }}{{ $container := first $pod.containers }}
  {{- $extra := $values.extraArgs | default list }}
  {{- $lost := list }}
  {{- $class := "" }}
  {{- range $container.args }}{{ if hasPrefix "--lb-class=" . }}{{ $class = trimPrefix "--lb-class=" . }}{{ end }}{{ end }}
  {{- if ne $class ($.Values.loadBalancerClass | default "") }}{{ $lost = append $lost (list "loadBalancerClass" $class) }}{{ end }}
  {{- if and (has "--ignore-exclude-lb" ($container.args | default list)) (not $values.ignoreExcludeLB) }}
    {{- $lost = append $lost (list "speaker.ignoreExcludeLB" true) }}
  {{- end }}
  {{- $controlPlane := list "node-role.kubernetes.io/control-plane" "node-role.kubernetes.io/master" }}
  {{- $tolerated := ternary $controlPlane (list) ($values.tolerateMaster | default false) }}
  {{- range $values.tolerations }}{{ $tolerated = append $tolerated (.key | default "") }}{{ end }}
  {{- range $pod.tolerations }}
    {{- if not (has (.key | default "") $tolerated) }}{{ $lost = append $lost (list (printf "%s.tolerations" $role) .) }}{{ end }}
  {{- end }}
  {{- range $key, $value := omit ($pod.nodeSelector | default dict) "kubernetes.io/os" }}
    {{- if not (hasKey ($values.nodeSelector | default dict) $key) }}{{ $lost = append $lost (list (printf "%s.nodeSelector" $role) (dict $key $value)) }}{{ end }}
  {{- end }}
  {{- if and $pod.affinity (not $values.affinity) }}{{ $lost = append $lost (list (printf "%s.affinity" $role) $pod.affinity) }}{{ end }}
  {{- /* Ferrule's own priority is as good as any that Kubernetes brings. */}}
  {{- range $field := list "priorityClassName" "runtimeClassName" }}
    {{- if and (get $pod $field) (not (get $values $field)) (not (hasPrefix "system-" (get $pod $field))) }}
      {{- $lost = append $lost (list (printf "%s.%s" $role $field) (get $pod $field)) }}
    {{- end }}
  {{- end }}
  {{- $env := dict }}{{ range $container.env }}{{ $_ := set $env .name .value }}{{ end }}
  {{- $isOld := hasPrefix "v0.13." (dig "metadata" "labels" "app.kubernetes.io/version" "" .) }}
  {{- if eq $role "speaker" }}
    {{- $isOnControlPlane := false }}
    {{- range $pod.tolerations }}{{ if or (not .key) (has .key $controlPlane) }}{{ $isOnControlPlane = true }}{{ end }}{{ end }}
    {{- if and $values.tolerateMaster (not $isOnControlPlane) }}{{ $lost = append $lost (list "speaker.tolerateMaster" false) }}{{ end }}
    {{- if and $values.memberlist.enabled (not (hasKey $env "METALLB_ML_BIND_ADDR")) }}{{ $lost = append $lost (list "speaker.memberlist.enabled" false) }}{{ end }}
    {{- $excludes := $isOld }}
    {{- range $container.volumeMounts }}{{ if eq .mountPath "/etc/metallb" }}{{ $excludes = true }}{{ end }}{{ end }}
    {{- if and $values.excludeInterfaces.enabled (not $excludes) }}{{ $lost = append $lost (list "speaker.excludeInterfaces.enabled" false) }}{{ end }}
  {{- end }}
  {{- with $env.METALLB_ML_BIND_PORT }}
    {{- if ne (int .) (int $values.memberlist.mlBindPort) }}{{ $lost = append $lost (list "speaker.memberlist.mlBindPort" (int .)) }}{{ end }}
  {{- end }}
  {{- range $pod.volumes }}
    {{- if and (eq .name "memberlist") (ne (.secret).secretName ($values.secretName | default (include "ferrule.metallbName" (list $ "memberlist")))) }}
      {{- $lost = append $lost (list "speaker.secretName" .secret.secretName) }}
    {{- end }}
  {{- end }}
  {{- range $lost }}
    {{- $problems = append $problems (printf "%s: MetalLB runs with %s; keep it for the move, for example with --reset-then-reuse-values" (first .) (toJson (last .))) }}
  {{- end }}
  {{- if and (eq $role "speaker") $isOld (not (has "--ml-key-bytes=16" $extra)) }}
    {{- $problems = append $problems "speaker.extraArgs: add --ml-key-bytes=16, because MetalLB 0.13 uses only this part of the memberlist key" }}
  {{- end }}
  {{- if eq (toString $env.METALLB_BGP_TYPE) "frr-k8s" }}
    {{- range (lookup "frrk8s.metallb.io/v1beta1" "FRRConfiguration" $.Release.Namespace "").items }}
      {{- range ((.spec).bgp).routers }}{{ if .neighbors }}
        {{- $problems = append $problems "frrk8s.enabled: frr-k8s has BGP sessions, and Helm would stop it on all nodes at once; move node by node instead (docs/from-metallb.md)" }}
      {{- end }}{{ end }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}`
