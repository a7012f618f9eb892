// Pure. The Job that runs `ferrule apply` for the objects in the values. The controller applies them too, so no Service waits for
// the Job. As a hook, it reports a rejection to Helm, Flux and Argo CD. It is the only writer with `rbac.create=false`.
import { APPLIED_RESOURCES } from './chart-objects.ts'

const OWN_NAMESPACE = '{{ .Release.Namespace | quote }}'
const FRR_K8S_NAMESPACE = '{{ (.Values.frrk8s).namespace | default .Release.Namespace | quote }}'

/** Helm deletes account and permissions as soon as the Job has succeeded. */
const hook = (
  apiVersion: string,
  kind: string,
  { namespace = OWN_NAMESPACE, name = '{{ $name }}' } = {},
): string =>
  [
    '---',
    `apiVersion: ${apiVersion}`,
    `kind: ${kind}`,
    'metadata:',
    `  name: ${name}`,
    ...(kind.startsWith('Cluster') ? [] : [`  namespace: ${namespace}`]),
    '  {{- if $isHook }}',
    '  annotations:',
    '    helm.sh/hook: post-install,post-upgrade,post-rollback',
    `    helm.sh/hook-weight: "${kind === 'Job' ? 1 : 0}"`,
    '    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded',
    ...(kind === 'Job' ? ['    helm.sh/hook-output-log-policy: hook-failed'] : []),
    '  {{- end }}',
  ].join('\n')

const RBAC = 'rbac.authorization.k8s.io'

const permissions = (
  kind: 'Role' | 'ClusterRole',
  rules: string,
  { namespace = OWN_NAMESPACE, name = '{{ $name }}' } = {},
): string => `${hook(`${RBAC}/v1`, kind, { namespace, name })}
rules:
${rules}
${hook(`${RBAC}/v1`, `${kind}Binding`, { namespace, name })}
roleRef: {apiGroup: ${RBAC}, kind: ${kind}, name: "${name}"}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}, namespace: ${OWN_NAMESPACE}}`

const OWN_RULES = `  - apiGroups: [metallb.io]
    resources: [${APPLIED_RESOURCES}]
    verbs: [list, create, update, delete]
  # The objects must not conflict with these.
  - apiGroups: [metallb.io]
    resources: [addresspools]
    verbs: [list]
  # The Job judges like the controller: with the peers' passwords, the running speakers and their sessions.
  - apiGroups: [""]
    resources: [secrets, pods]
    verbs: [list]
  - apiGroups: [metallb.io]
    resources: [configurationstates]
    verbs: [list]
  - apiGroups: [frrk8s.metallb.io]
    resources: [bgpsessionstates]
    verbs: [list]`

const FRR_K8S_RULES = `  # The objects must not conflict with these, either.
  - apiGroups: [frrk8s.metallb.io]
    resources: [frrconfigurations]
    verbs: [list]`

const CLUSTER_RULES = `  # Which Services use a pool, and what the selectors of the objects match.
  - apiGroups: [""]
    resources: [services, nodes, namespaces]
    verbs: [list]
  # Which nodes can announce a Service.
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list]`

export const APPLY_JOB_SPEC = `{{- define "ferrule.applyJobSpec" -}}
{{- $account := index . 1 }}{{ $class := index . 2 }}{{ with index . 0 -}}
spec:
  # The command itself repeats what may succeed later.
  backoffLimit: 0
  template:
    metadata:
      labels: {app: ferrule-apply}
    spec:
      restartPolicy: Never
      serviceAccountName: {{ $account }}
      enableServiceLinks: false
      imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
      nodeSelector: {{ merge (dict) (.Values.controller.nodeSelector | default dict) (dict "kubernetes.io/os" "linux") | toJson }}
      tolerations: {{ toJson .Values.controller.tolerations }}
      securityContext: {{ toJson .Values.controller.securityContext }}
      containers:
        - name: apply
          image: {{ include "ferrule.image" (list . .Values.controller.image) | quote }}
          {{- with .Values.controller.image.pullPolicy }}
          imagePullPolicy: {{ . }}
          {{- end }}
          args:
            - apply
            - --filename=/etc/ferrule/objects.json
            - --namespace={{ .Release.Namespace }}
            {{- with $class }}
            - --lb-class={{ . }}
            {{- end }}
            {{- with (.Values.frrk8s).namespace }}
            - --frrk8s-namespace={{ . }}
            {{- end }}
            {{- /* An upgrade may keep the image. Before 0.6.0 it always prunes, and would not start with the flag. */}}
            {{- $tag := toString .Values.controller.image.tag }}
            {{- if or (eq $tag .Chart.AppVersion) (not (regexMatch "^v?0[.][0-5][.]" $tag)) }}
            - --prune
            {{- end }}
            {{- if eq (include "ferrule.allowsLoss" .) "true" }}
            - --allow-service-loss
            {{- end }}
          env:
            - {name: FERRULE_CONFIRMATION, value: {{ include "ferrule.confirmation" . | quote }}}
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            requests: {cpu: 10m, memory: 96Mi}
            limits: {memory: 512Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: objects, mountPath: /etc/ferrule, readOnly: true}
      volumes:
        - name: objects
          secret: {secretName: ferrule-objects}
{{- end }}
{{- end -}}
`

export const APPLY_JOB_TEMPLATE = `{{- $objects := include "ferrule.objects" . }}
{{- if fromJsonArray $objects }}
{{- /* k3s uninstalls a failed release, or never upgrades it again. So under its HelmChart, a failed Job must not fail the release. */}}
{{- $isHook := true }}
{{- if and .Values.rbac.create (.Capabilities.APIVersions.Has "helm.cattle.io/v1/HelmChart") }}
  {{- range (lookup "helm.cattle.io/v1" "HelmChart" "" "").items }}
    {{- if and (eq .metadata.name $.Release.Name) (eq ((.spec).targetNamespace | default .metadata.namespace) $.Release.Namespace) }}{{ $isHook = false }}{{ end }}
  {{- end }}
{{- end }}
{{- /* With a cluster, even an empty list has fields. helm-diff renders an upgrade without a cluster, and must find the same name. */}}
{{- $isOnlyRendered := and .Release.IsInstall (not (lookup "apps/v1" "DaemonSet" .Release.Namespace "")) }}
{{- /* Unless Helm deletes the Job, it needs a new name to run again, and Kubernetes rejects a change of its spec. */}}
{{- $outlivesRun := or $isOnlyRendered (not $isHook) }}
{{- /* Helm would not adopt an account or a Role that a failed hook has left. */}}
{{- $name := ternary "ferrule-apply" "ferrule-apply-job" $isHook }}
{{- $spec := include "ferrule.applyJobSpec" (list . $name $loadBalancerClass) }}
{{- $digest := cat $objects $spec | sha256sum | trunc 10 }}
${hook('v1', 'ServiceAccount')}
{{- if .Values.rbac.create }}
${permissions('Role', OWN_RULES)}
${permissions('Role', FRR_K8S_RULES, { namespace: FRR_K8S_NAMESPACE, name: '{{ $name }}-frr-k8s' })}
${permissions('ClusterRole', CLUSTER_RULES)}
{{- end }}
{{- if (.Values.networkpolicies).enabled }}
${hook('networking.k8s.io/v1', 'NetworkPolicy')}
spec:
  podSelector:
    matchLabels: {app: ferrule-apply}
  policyTypes: [Egress]
  egress:
    - ports: [{port: {{ .Values.networkpolicies.apiPort }}, protocol: TCP}]
{{- end }}
${hook('batch/v1', 'Job', { name: 'ferrule-apply{{ if $outlivesRun }}-{{ $digest }}{{ end }}' })}
{{ $spec }}
  {{- if $outlivesRun }}
  ttlSecondsAfterFinished: 3600
  {{- end }}
{{- end }}
`
