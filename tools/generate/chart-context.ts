// Pure. The parts of the chart that depend on more than one value: on what the cluster has already, or on the chart for
// which the values were written. In `helm template`, `lookup` finds nothing, so the chart renders a new installation.

import { SETTINGS } from '../../src/operator/settings.ts'
import { KEPT_VALUES } from './chart-kept.ts'
import { VALUES_WITH_NAMES } from './chart-names.ts'

/** Helm's expression for each value that a template computes, by its path. It may use the variables of earlier entries. */
const COMPLETED_VALUES: ReadonlyMap<string, string> = new Map([
  ['speaker.stateVolume', 'include "ferrule.stateVolume" .'],
  ['prometheus.metricsPort', 'int (include "ferrule.metricsPort" .)'],
  ...['additionalLabels', 'annotations'].map((key): [string, string] => [
    `prometheus.serviceMonitor.${key}`,
    `include "ferrule.ofMonitors" (list . "${key}") | fromYaml`,
  ]),
  ['parentMark', 'include "ferrule.parentMark" . | fromJson'],
  ['objectsSecret', 'include "ferrule.objectsSecret" .'],
  ...VALUES_WITH_NAMES,
  ...KEPT_VALUES,
  ...SETTINGS.filter(({ edits }) => edits.some((edit) => edit.do === 'image')).map(
    ({ path }): [string, string] => [
      `${path.join('.')}.name`,
      `include "ferrule.image" (list . .Values.${path.join('.')})`,
    ],
  ),
])

/** `$speakerStateVolume` for `speaker.stateVolume`. Undefined unless a template computes the value. */
export const helmVariableOf = (path: string): string | undefined =>
  COMPLETED_VALUES.has(path)
    ? `$${path.replaceAll(/\.(\w)/g, (_, letter: string) => letter.toUpperCase())}`
    : undefined

/** Defines each variable that a template uses at its head, because every `include` may ask the API server again. */
export function withVariables(template: string): string {
  return [...COMPLETED_VALUES].reduceRight((text, [path, expression]) => {
    const variable = helmVariableOf(path)!
    const isUsed = new RegExp(`\\${variable}\\b`).test(text)
    return isUsed ? `{{- ${variable} := ${expression} }}\n${text}` : text
  }, template)
}

/** Helm fails on an object that another tool has installed, and frr-k8s may have left its CRDs. */
export const crdCondition = (name: string): string =>
  name.endsWith('.frrk8s.metallb.io') ? `include "ferrule.managesCrd" (list . "${name}")` : ''

export const CONTEXT_TEMPLATES = `{{/* An upgrade adds no hostPath unless the user asks for it, because a policy may forbid it. */}}
{{- define "ferrule.stateVolume" -}}
{{- $volumes := list }}
{{- $installed := include "ferrule.workload" (list . "speaker") | fromJson }}
{{- range dig "spec" "template" "spec" "volumes" list $installed }}{{ $volumes = append $volumes .name }}{{ end }}
{{- .Values.speaker.stateVolume | default (ternary "hostPath" "emptyDir" (or (empty $installed) (has "state" $volumes))) }}
{{- end -}}

{{/* Not empty for values of MetalLB 0.13 to 0.15, in which metricsPort is the port without HTTPS. */}}
{{- define "ferrule.hasOldMetricsPort" -}}
{{- if or .Values.prometheus.rbacProxy (eq (int .Values.speaker.frr.metricsPort) 7473) }}true{{ end }}
{{- end -}}

{{/* Equal ports can only mean the port without HTTPS. */}}
{{- define "ferrule.metricsPort" -}}
{{- $port := int .Values.prometheus.metricsPort }}
{{- if and $port (eq $port (int .Values.prometheus.plainMetricsPort)) }}9120{{ else }}{{ $port }}{{ end }}
{{- end -}}

{{/* MetalLB has a ServiceMonitor for the controller, and one for the speakers. Ferrule's only one gets the labels, or the annotations, of both. */}}
{{- define "ferrule.ofMonitors" -}}
{{- $monitor := (index . 0).Values.prometheus.serviceMonitor }}{{ $key := index . 1 }}{{ $all := dict }}
{{- range list $monitor $monitor.speaker $monitor.controller }}
{{- $all = merge $all (get (. | default dict) $key | default dict) }}
{{- end }}
{{- toYaml $all }}
{{- end -}}

{{/* Not empty if the CRD exists and belongs to no release, or to another one. */}}
{{- define "ferrule.isForeignCrd" -}}
{{- $root := index . 0 }}
{{- with lookup "apiextensions.k8s.io/v1" "CustomResourceDefinition" "" (index . 1) }}
{{- if not (include "ferrule.isOfRelease" (list $root .)) }}true{{ end }}
{{- end }}
{{- end -}}

{{/* With a foreign CRD of pools, Helm succeeds only with --take-ownership, so the release takes all CRDs. */}}
{{- define "ferrule.managesCrd" -}}
{{- $takesOver := include "ferrule.isForeignCrd" (list (index . 0) "ipaddresspools.metallb.io") }}
{{- if or $takesOver (not (include "ferrule.isForeignCrd" .)) }}true{{ end }}
{{- end -}}
`
