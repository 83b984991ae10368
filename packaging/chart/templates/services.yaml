apiVersion: v1
kind: Service
metadata: {{- include "netcd.metadata" . | nindent 2 }}
spec:
  selector: {{- include "netcd.selector" . | nindent 4 }}
  ports:
    - {name: client, port: 2379, targetPort: client}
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
