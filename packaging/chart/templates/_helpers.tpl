{{/* Short enough for the label that the controller derives from it. */}}
{{- define "netcd.name" -}}
{{- $name := ternary .Release.Name (printf "%s-netcd" .Release.Name) (contains "netcd" .Release.Name) -}}
{{- .Values.fullnameOverride | default $name | trunc 50 | trimSuffix "-" -}}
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
app.kubernetes.io/name: netcd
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
