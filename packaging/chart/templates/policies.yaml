apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "netcd.metadata" . | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "netcd.selector" . | nindent 6 }}
{{- if include "netcd.hasNetworkPolicy" . }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "netcd.metadata" . | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "netcd.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 2379}, {port: 2381}]
      {{- with .Values.networkPolicy.from }}
      from: {{- toYaml . | nindent 8 }}
      {{- end }}
    # A member joins through the client port.
    - ports: [{port: 2379}, {port: 2380}]
      from:
        - podSelector:
            matchLabels: {{- include "netcd.selector" . | nindent 14 }}
{{- end }}
