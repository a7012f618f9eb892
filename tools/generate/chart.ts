// Pure. Generates the Helm chart from manifests/ and the settings, so that every way to install yields the
// same objects.
import assert from 'node:assert/strict'
import { type Document, isScalar } from 'yaml'
import type { BaseFile } from '../../src/operator/base.ts'
import { parseImage } from '../../src/operator/image.ts'
import { printSpot, within } from '../../src/operator/places.ts'
import type { InstallSetting } from '../../src/operator/setting.ts'
import { NAMESPACE, SETTINGS } from '../../src/operator/settings.ts'
import { APPLY_JOB_SPEC, APPLY_JOB_TEMPLATE } from './chart-apply-job.ts'
import { CONTEXT_TEMPLATES, crdCondition, withVariables } from './chart-context.ts'
import { KEPT_NOTES, KEPT_TEMPLATES, withNullForKept } from './chart-kept.ts'
import { DERIVED_SETTINGS, NAME_SETTINGS, NAME_TEMPLATES } from './chart-names.ts'
import { OBJECT_HELPERS, OBJECT_SETTINGS, OBJECTS_TEMPLATE } from './chart-objects.ts'
import { REJECTIONS, renderForeignValues } from './chart-rejections.ts'
import {
  METALLB_SPEAKER_TEMPLATE,
  RELEASE_TEMPLATES,
  REUSED_VALUES_TEMPLATE,
} from './chart-release.ts'
import { isObject, joinConditions, templateOf } from './chart-template.ts'
import { renderValues, renderValuesSchema } from './chart-values.ts'
import { findPlaces } from './chart-yaml.ts'

export interface ChartFile {
  readonly path: string
  readonly content: string
}

export interface ChartSource {
  readonly files: readonly BaseFile[]
  readonly version: string
  /** First line of every file, which says that it is generated. */
  readonly mark: string
}

export function buildChart({ files, version, mark }: ChartSource): ChartFile[] {
  const appVersion = tagOf(files)
  const settings = chartSettings(files)
  const edited = [...settingsWithImages(files), ...DERIVED_SETTINGS]
  const templates = Object.entries({
    '_image.tpl': IMAGE,
    '_context.tpl': CONTEXT_TEMPLATES,
    '_names.tpl': NAME_TEMPLATES,
    '_kept.tpl': KEPT_TEMPLATES,
    '_release.tpl': RELEASE_TEMPLATES,
    '_objects.tpl': OBJECT_HELPERS,
    '_apply-job.tpl': APPLY_JOB_SPEC,
    '_foreign-values.tpl': renderForeignValues(),
    'refused-values.yaml': REJECTIONS,
    'objects.yaml': OBJECTS_TEMPLATE,
    'apply-job.yaml': APPLY_JOB_TEMPLATE,
    'from-metallb/speaker.yaml': METALLB_SPEAKER_TEMPLATE,
    'from-metallb/first/reused-values.yaml': REUSED_VALUES_TEMPLATE,
  }).map(([name, text]) => ({ path: `templates/${name}`, content: withHead(mark, text) }))
  return [
    { path: 'Chart.yaml', content: `# ${mark}\n${chartYaml(version, appVersion)}` },
    { path: 'values.yaml', content: renderValues(settings, `${mark} ${VALUES_HEAD}`) },
    { path: 'values.schema.json', content: renderValuesSchema(settings) },
    ...templates,
    { path: 'templates/NOTES.txt', content: `{{- /* ${mark} */ -}}\n${NOTES}` },
    ...files.flatMap((file) => templateFile(file, edited, mark)),
  ]
}

const VALUES_HEAD =
  "Names are those of MetalLB's chart where they mean the same. An empty value keeps the default in Ferrule's manifests. See docs/reference/helm.md."

const chartYaml = (version: string, appVersion: string) => `apiVersion: v2
name: ferrule
description: A load balancer for bare-metal Kubernetes, API compatible with MetalLB.
type: application
version: ${version}
appVersion: ${JSON.stringify(appVersion)}
kubeVersion: ">= 1.28.0-0"
`

/** A digest takes precedence over a tag. */
const IMAGE = `{{- define "ferrule.image" -}}
{{- $root := index . 0 }}{{ $image := index . 1 -}}
{{- if $image.digest -}}
{{ $image.repository }}@{{ $image.digest }}
{{- else -}}
{{ $image.repository }}:{{ $image.tag | default $root.Chart.AppVersion }}
{{- end -}}
{{- end -}}
`

const NOTES = `Ferrule runs in {{ .Release.Namespace }}.
{{- if include "ferrule.workloadOfMetallb" (list . "speaker") | fromJson }} Kubernetes now replaces one speaker of MetalLB after the other:

  kubectl rollout status -n {{ .Release.Namespace }} daemonset/{{ include "ferrule.metallbName" (list . "speaker") }}
{{- else if and .Release.IsInstall (not .Values.ipAddressPools) }} It needs a pool of addresses, and an advertisement. For example, add these values:

  ipAddressPools: {lan: {addresses: [192.0.2.100-192.0.2.130]}}
  l2Advertisements: {lan: {ipAddressPools: [lan]}}
{{- end }}
${KEPT_NOTES}
{{- if and .Values.speaker.enabled (eq (include "ferrule.stateVolume" .) "emptyDir") }}

This release has no rollout gate, so a harmful upgrade reaches every node. To turn it on, set speaker.stateVolume=hostPath.
{{- end }}
{{- if eq (include "ferrule.allowsLoss" .) "true" }}

allowServiceLoss confirms this upgrade, and no later one.
{{- end }}
{{- with include "ferrule.ignored" . | fromJsonArray }}

These values of MetalLB's chart have no effect:
{{ range . }}
  {{ . }}
{{- end }}
{{- end }}

If your cluster enforces Pod Security, permit the speakers in this namespace:

  kubectl label namespace {{ .Release.Namespace }} pod-security.kubernetes.io/enforce=privileged

To see problems of the configuration: kubectl get configurationstates -n {{ .Release.Namespace }}
{{- if .Values.crds.enabled }}
"helm uninstall" keeps the CRDs and all objects of their kinds.
{{- end }}
`

function templateFile(
  { path, documents }: BaseFile,
  settings: readonly InstallSetting[],
  mark: string,
): ChartFile[] {
  // Helm needs the namespace before it installs the chart.
  const installed = documents.filter((document) => document.get('kind') !== 'Namespace')
  if (installed.length === 0) return []
  const templates = installed.map((document) => {
    const { conditions, text } = templateOf(keepCrd(document), settings, expressionFor)
    return {
      condition: conditions.length === 0 ? '' : joinConditions(conditions),
      // Inside the other conditions: with crds.enabled=false, Helm needs no permission to read CRDs.
      text: onlyIf(crdCondition(String(document.getIn(['metadata', 'name']))), withoutMark(text)),
    }
  })
  const [first] = templates
  const isOneCondition = templates.every(({ condition }) => condition === first!.condition)
  const bodies = isOneCondition
    ? onlyIf(first!.condition, templates.map(({ text }) => text).join('---\n'))
    : templates.map(({ condition, text }) => onlyIf(condition, `---\n${text}`)).join('')
  return [{ path: `templates/${path}`, content: withHead(mark, bodies) }]
}

const withHead = (mark: string, template: string): string =>
  `{{- /* ${mark} */}}\n${withVariables(template)}`

const onlyIf = (condition: string, text: string) =>
  condition === '' ? text : `{{- if ${condition} }}\n${text}{{- end }}\n`

/** Drops the "Generated by" line of the manifest; the template has its own. */
const withoutMark = (text: string) => `${text.replace(/^# Generated by .*\n/, '').trimEnd()}\n`

/**
 * CRDs are templates, because Helm never upgrades files of its folder crds/. `helm uninstall` must keep
 * them: with a CRD Kubernetes deletes all objects of its kind.
 */
function keepCrd(document: Document): Document {
  if (document.get('kind') !== 'CustomResourceDefinition') return document
  const kept = document.clone()
  kept.setIn(['metadata', 'annotations', 'helm.sh/resource-policy'], 'keep')
  return kept
}

/** Puts the namespace of the release wherever the manifest names its own. */
function expressionFor(text: string): string | undefined {
  if (text === NAMESPACE) return '{{ .Release.Namespace | quote }}'
  const label = `namespace="${NAMESPACE}"`
  return text.includes(label)
    ? text.replaceAll(label, 'namespace="{{ .Release.Namespace }}"')
    : undefined
}

/** The settings as values.yaml shows them. */
export const chartSettings = (files: readonly BaseFile[]): InstallSetting[] =>
  settingsWithImages(files).map(withNullForKept)

/** Takes the default images from manifests/: a release sets its own in the kustomization there. */
function settingsWithImages(files: readonly BaseFile[]): InstallSetting[] {
  const documents = files.flatMap((file) => file.documents)
  const appVersion = tagOf(files)
  return [...OBJECT_SETTINGS, ...SETTINGS, ...NAME_SETTINGS].map((setting) => {
    const at = setting.edits.find((edit) => edit.do === 'image')?.at
    if (at === undefined) return setting
    const [found] = documents
      .filter((document) => isObject(document, at.object))
      .flatMap((document) => findPlaces(document, within(at, 'image').path))
    assert(isScalar(found?.node), `manifests/ have no image at ${printSpot(at)}`)
    const { repository, tag = '', digest = '' } = parseImage(String(found.node.value))
    const ofRelease = { repository, tag: tag === appVersion ? '' : tag, digest }
    return { ...setting, initial: { ...(setting.initial as object), ...ofRelease } }
  })
}

/** The tag of the controller's image, which is the version of the application. */
function tagOf(files: readonly BaseFile[]): string {
  const tags = files
    .flatMap(({ documents }) => documents.map((document) => document.toJS()))
    .filter(({ kind }) => kind === 'Deployment')
    .map(({ spec }) => parseImage(spec.template.spec.containers[0].image).tag)
  return tags[0] ?? 'latest'
}
