apiVersion: v1
kind: ServiceAccount
metadata: {{- include "netcd.metadata" . | nindent 2 }}
  {{- with .Values.serviceAccountAnnotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
---
# A member reads how many pods are wanted, and which of them have volumes. It changes nothing.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- include "netcd.metadata" . | nindent 2 }}
rules:
  - {apiGroups: [apps], resources: [statefulsets], resourceNames: [{{ include "netcd.name" . }}], verbs: [get]}
  - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [list]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- include "netcd.metadata" . | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ include "netcd.name" . }}}
subjects:
  - {kind: ServiceAccount, name: {{ include "netcd.name" . }}, namespace: {{ .Release.Namespace | quote }}}
