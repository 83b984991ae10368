{{/* "netcd", or the chart's alias. Version 0.2.0 ignored an alias, and a StatefulSet can change neither its name nor its selector. */}}
{{- define "netcd.application" -}}
{{- $application := .Values.nameOverride | default (.Chart.Name | lower | replace "_" "-") -}}
{{- if and (ne .Chart.Name "netcd") (not .Values.nameOverride) -}}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "netcd.nameOf" (list . "netcd")) -}}
{{- $labels := dig "metadata" "labels" dict $running -}}
{{- if and (eq (get $labels "app.kubernetes.io/name") "netcd") (regexMatch (printf "^%s-[0-9]" .Chart.Name) (get $labels "helm.sh/chart")) -}}
{{- $application = "netcd" -}}
{{- end -}}
{{- end -}}
{{- $application -}}
{{- end }}

{{- define "netcd.name" -}}
{{- include "netcd.nameOf" (list . (include "netcd.application" .)) -}}
{{- end }}

{{/* Takes the context and the application. Short enough for the label that the controller derives from it. */}}
{{- define "netcd.nameOf" -}}
{{- $release := (first .).Release.Name -}}
{{- $name := ternary $release (printf "%s-%s" $release (last .)) (contains (last .) $release) -}}
{{- (first .).Values.fullnameOverride | default $name | trunc 50 | trimSuffix "-" -}}
{{- end }}

{{/* The domain below which each pod has its name. */}}
{{- define "netcd.domain" -}}
{{ include "netcd.name" . }}-headless.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* Empty without TLS. */}}
{{- define "netcd.tlsSecret" -}}
{{- if .Values.tls.issuerRef -}}
{{ .Values.tls.secretName | default (printf "%s-tls" (include "netcd.name" .)) }}
{{- else -}}
{{ .Values.tls.secretName }}
{{- end -}}
{{- end }}

{{- define "netcd.selector" -}}
app.kubernetes.io/name: {{ include "netcd.application" . | quote }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "netcd.labels" -}}
{{ include "netcd.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
{{- end }}

{{- define "netcd.metadata" -}}
name: {{ include "netcd.name" . }}
namespace: {{ .Release.Namespace | quote }}
labels: {{- include "netcd.labels" . | nindent 2 }}
{{- end }}

{{/* Takes YAML and a map. Renders both with each key once: the map's values win, and null removes a key. */}}
{{- define "netcd.override" -}}
{{- $merged := fromYaml (first .) -}}
{{- range $key, $value := last . -}}
{{- $merged = ternary (omit $merged $key) (set $merged $key $value) (kindIs "invalid" $value) -}}
{{- end -}}
{{- toYaml $merged -}}
{{- end }}

{{/* Without TLS, only a policy keeps other pods from the peer port, through which they would bypass the password. */}}
{{- define "netcd.hasNetworkPolicy" -}}
{{- if kindIs "bool" .Values.networkPolicy.enabled -}}
{{ ternary "true" "" .Values.networkPolicy.enabled }}
{{- else if and .Values.auth.secretName (not (include "netcd.tlsSecret" .)) -}}
true
{{- end -}}
{{- end }}
