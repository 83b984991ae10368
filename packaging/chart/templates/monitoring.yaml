{{- if .Values.monitoring.prometheus }}
{{- $labels := include "netcd.override" (list (include "netcd.labels" .) .Values.monitoring.labels) }}
{{- $runbooks := .Values.monitoring.runbookUrl | default "docs/runbooks.md" | replace "'" "%27" }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "netcd.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- $labels | nindent 4 }}
spec:
  # Only the headless service has this port. It also lists the members that are not ready.
  endpoints: [{port: metrics}]
  selector:
    matchLabels: {{- include "netcd.selector" . | nindent 6 }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "netcd.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- $labels | nindent 4 }}
spec: {{- .Files.Get "files/netcd.rules.yml" | replace "{{ $externalURL }}/user/runbooks.md" $runbooks | nindent 2 }}
{{- end }}
{{- if .Values.monitoring.dashboard }}
---
apiVersion: v1
kind: ConfigMap
metadata: {{- include "netcd.metadata" . | nindent 2 }}
    grafana_dashboard: "1"
data:
  netcd.json: {{ .Files.Get "files/dashboard.json" | quote }}
{{- end }}
