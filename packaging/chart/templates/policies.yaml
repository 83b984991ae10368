apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "netcd.metadata" . | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "netcd.selector" . | nindent 6 }}
---
# The peer port asks for no password, so only members may reach it.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "netcd.metadata" . | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "netcd.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 2379}, {port: 2381}]
    - ports: [{port: 2380}]
      from:
        - podSelector:
            matchLabels: {{- include "netcd.selector" . | nindent 14 }}
