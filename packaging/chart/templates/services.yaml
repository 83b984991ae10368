{{- $service := .Values.service | default dict }}
{{- if and $service.nodePort (eq ($service.type | default "ClusterIP") "ClusterIP") }}
{{- fail "service.nodePort needs service.type NodePort or LoadBalancer" }}
{{- end }}
apiVersion: v1
kind: Service
metadata: {{- include "netcd.metadata" . | nindent 2 }}
  {{- with $service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $service.type | default "ClusterIP" }}
  {{- with $service.loadBalancerSourceRanges }}
  loadBalancerSourceRanges: {{- toYaml . | nindent 4 }}
  {{- end }}
  selector: {{- include "netcd.selector" . | nindent 4 }}
  ports:
    - {name: client, port: 2379, targetPort: client{{ with $service.nodePort }}, nodePort: {{ . }}{{ end }}}
---
# Gives each pod its name, also before it is ready: the members need each other to become so.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "netcd.name" . }}-headless
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "netcd.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "netcd.selector" . | nindent 4 }}
  ports:
    - {name: client, port: 2379, targetPort: client}
    - {name: peer, port: 2380, targetPort: peer}
    - {name: metrics, port: 2381, targetPort: metrics}
