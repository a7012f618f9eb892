// Pure. Pools, advertisements and peers in the chart's values. They cannot be templates: Helm looks up every kind before it installs
// the CRDs, and would delete a pool in use as soon as the values lack it. So the chart stores them in a Secret, which the controller applies.
import * as z from 'zod'
import { DESCRIPTORS } from '../../src/api/kinds.ts'
import { APPLIED_KINDS } from '../../src/apply/steps.ts'
import { anyMap, type InstallSetting } from '../../src/operator/setting.ts'

const KEYS: Readonly<Record<(typeof APPLIED_KINDS)[number], string>> = {
  BFDProfile: 'bfdProfiles',
  Community: 'communities',
  IPAddressPool: 'ipAddressPools',
  BGPPeer: 'bgpPeers',
  BGPAdvertisement: 'bgpAdvertisements',
  L2Advertisement: 'l2Advertisements',
}

export const OBJECT_SETTINGS: readonly InstallSetting[] = [
  ...APPLIED_KINDS.map((kind) => ({
    path: [KEYS[kind]],
    // Helm merges maps, so a second file of values adds an object, and null removes one.
    schema: z.record(z.string(), anyMap.nullable()),
    about: `${kind} objects to create. Each key is a name, and its value is the spec.`,
    initial: {},
    edits: [],
  })),
  {
    path: ['allowServiceLoss'],
    schema: z.union([z.boolean(), z.string()]),
    about:
      'Confirms one upgrade in which a Service loses an address, its last BGP route or its answer on layer 2, or which renames the speakers. Use the value that the rejection names. With Helm itself, `true` also works if the last upgrade had another value.',
    initial: false,
    edits: [],
  },
]

const kinds = APPLIED_KINDS.map(
  (kind) => `  (list "${DESCRIPTORS[kind].apiVersion}" "${kind}" .Values.${KEYS[kind]})`,
)

export const APPLIED_RESOURCES = APPLIED_KINDS.map((kind) => DESCRIPTORS[kind].plural).join(', ')

export const OBJECT_HELPERS = `{{/* The objects of the values as a JSON list. */}}
{{- define "ferrule.objects" -}}
{{- $objects := list }}
{{- range $kind := list
${kinds.join('\n')}
}}
{{- range $name, $spec := last $kind }}
{{- if kindIs "map" $spec }}
{{- $objects = append $objects (dict "apiVersion" (first $kind) "kind" (index $kind 1) "metadata" (dict "name" $name) "spec" $spec) }}
{{- end }}
{{- end }}
{{- end }}
{{- toJson $objects }}
{{- end -}}

{{/* Names the present objects. It appears in messages, so it must not depend on a password. */}}
{{- define "ferrule.changeName" -}}
change-{{ regexReplaceAll \`"password":"(\\\\.|[^"\\\\])*"\` (include "ferrule.objects" .) "" | sha256sum | trunc 8 }}
{{- end -}}

{{/*
The values of allowServiceLoss that Helm may reuse, as a JSON list: that of the last upgrade, and if it has failed, also that of
the last successful one. A Secret of 0.5.0 has only the key allowServiceLoss.
*/}}
{{- define "ferrule.usedValues" -}}
{{- $stored := (lookup "v1" "Secret" .Release.Namespace "ferrule-objects").data | default dict }}
{{- $last := $stored.lastValue | default $stored.allowServiceLoss | default "" | b64dec | default "false" }}
{{- $record := lookup "v1" "Secret" .Release.Namespace (printf "sh.helm.release.v1.%s.v%d" .Release.Name (sub .Release.Revision 1)) }}
{{- $hasSucceeded := eq (dig "metadata" "labels" "status" "deployed" $record) "deployed" }}
{{- list $last (ternary $last ($stored.deployedValue | default "" | b64dec | default "false") $hasSucceeded) | toJson }}
{{- end -}}

{{/*
"true" if allowServiceLoss confirms this upgrade. The value stays in the release or in Git, so it counts only if it is new.
A tool that only renders the chart cannot see the last value. There it must name the objects, so that it ends with them.
*/}}
{{- define "ferrule.allowsLoss" -}}
{{- $value := toString .Values.allowServiceLoss }}
{{- $isNew := not (has $value (include "ferrule.usedValues" . | fromJsonArray)) }}
{{- $seesCluster := not (empty (lookup "apps/v1" "DaemonSet" .Release.Namespace "")) }}
{{- and $isNew (or (eq $value (include "ferrule.changeName" .)) (and $seesCluster (eq $value "true"))) }}
{{- end -}}

{{/* The value of allowServiceLoss that would confirm these objects in the next upgrade. */}}
{{- define "ferrule.confirmation" -}}
{{- $name := include "ferrule.changeName" . }}
{{- ternary "true" $name (eq $name (toString .Values.allowServiceLoss)) }}
{{- end -}}

{{/* The name of the Secret, if the controller has the permissions to apply it. */}}
{{- define "ferrule.objectsSecret" -}}
{{- if and .Values.rbac.create (include "ferrule.objects" . | fromJsonArray) }}ferrule-objects{{ end }}
{{- end -}}
`

export const OBJECTS_TEMPLATE = `{{- $objects := include "ferrule.objects" . | fromJsonArray }}
{{- /* Without any object the chart touches none: an upgrade that forgets the values must not delete the pools. */}}
{{- if or $objects .Values.allowServiceLoss }}
# A Secret, because a BGPPeer may have a password.
apiVersion: v1
kind: Secret
metadata:
  name: ferrule-objects
  namespace: {{ .Release.Namespace | quote }}
data:
  objects.json: {{ dict "apiVersion" "v1" "kind" "List" "items" $objects | toJson | b64enc }}
  # Always present: after a failed release, Helm would not remove a key.
  allowServiceLoss: {{ include "ferrule.allowsLoss" . | b64enc }}
  lastValue: {{ .Values.allowServiceLoss | default false | toString | b64enc }}
  deployedValue: {{ include "ferrule.usedValues" . | fromJsonArray | last | b64enc }}
  confirmation: {{ include "ferrule.confirmation" . | b64enc }}
{{- end }}
{{- if $objectsSecret }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: ferrule-objects
  namespace: {{ .Release.Namespace | quote }}
rules:
  # The controller writes the objects of the Secret.
  - apiGroups: [metallb.io]
    resources: [${APPLIED_RESOURCES}]
    verbs: [create, update, delete]
  # It records the outcome in annotations.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [ferrule-objects]
    verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: ferrule-objects
  namespace: {{ .Release.Namespace | quote }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: ferrule-objects}
subjects:
  - kind: ServiceAccount
    name: {{ $controllerServiceAccountName | default "controller" | quote }}
    namespace: {{ .Release.Namespace | quote }}
{{- end }}
`
