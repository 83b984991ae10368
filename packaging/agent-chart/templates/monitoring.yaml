{{- if .Values.monitoring.prometheus }}
{{- $metadata := include "agent.metadata" . | fromYaml | merge (dict "labels" (deepCopy .Values.monitoring.labels)) }}
{{- $runbooks := .Values.monitoring.runbookUrl | default "docs/runbooks.md" | replace "'" "%27" }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata: {{ toJson $metadata }}
spec:
  podMetricsEndpoints: [{port: metrics}]
  selector:
    matchLabels: {{- include "agent.selector" . | nindent 6 }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: {{ toJson $metadata }}
spec: {{- .Files.Get "files/netcd.rules.yml" | replace "{{ $externalURL }}/user/runbooks.md" $runbooks | nindent 2 }}
{{- end }}
