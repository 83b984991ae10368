{{- if .Values.tls.issuerRef }}
{{- $service := printf "%s.%s" (include "netcd.name" .) .Release.Namespace }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {{- include "netcd.metadata" . | nindent 2 }}
spec:
  secretName: {{ include "netcd.tlsSecret" . | quote }}
  issuerRef: {{- toYaml .Values.tls.issuerRef | nindent 4 }}
  commonName: {{ include "netcd.name" . }}
  usages: [digital signature, key encipherment, server auth, client auth]
  dnsNames:
    - "*.{{ include "netcd.domain" . }}"
    - {{ include "netcd.name" . }}
    - {{ $service }}
    - {{ $service }}.svc
    - {{ $service }}.svc.{{ .Values.clusterDomain }}
    - localhost
  ipAddresses: [127.0.0.1]
{{- end }}
