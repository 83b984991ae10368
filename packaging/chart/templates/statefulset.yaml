{{- $name := include "netcd.name" . }}
{{- $tls := include "netcd.tlsSecret" . }}
{{- $scheme := ternary "https" "http" (ne $tls "") }}
{{- $host := printf "$(POD_NAME).%s" (include "netcd.domain" .) }}
{{- $backup := .Values.backup }}
{{- /* An upgrade with --reuse-values lacks the values that are newer than the release. */}}
{{- $snapshot := .Values.snapshot | default dict }}
{{- $restricted := "{runAsNonRoot: true, fsGroupChangePolicy: OnRootMismatch, seccompProfile: {type: RuntimeDefault}}" }}
{{- if and .Values.tls.requireClientCertificate (not $tls) }}
{{- fail "tls.requireClientCertificate needs tls.secretName or tls.issuerRef" }}
{{- end }}
{{- if and .Values.tls.issuerRef (not .Values.tls.issuerRef.name) }}
{{- fail "tls.issuerRef needs a name" }}
{{- end }}
{{- if not (regexMatch "^[a-z][-a-z0-9]*$" $name) }}
{{- fail (printf "%s is no name for a service: set fullnameOverride" $name) }}
{{- end }}
{{- if and $backup.url $backup.claimName }}
{{- fail "set backup.url or backup.claimName, not both" }}
{{- end }}
{{- if and (or $backup.restoreAt $backup.keySecretName $backup.credentialsSecretName) (not (or $backup.url $backup.claimName)) }}
{{- fail "the backup's settings need backup.url or backup.claimName" }}
{{- end }}
{{- if and (eq ($backup.url | default "") "none") $backup.restoreAt }}
{{- fail "backup.url is none, so unset backup.restoreAt" }}
{{- end }}
{{- if and $snapshot.claimName (not $snapshot.path) }}
{{- fail "snapshot.claimName needs snapshot.path, the file in that claim" }}
{{- end }}
{{- if and $snapshot.path (not $snapshot.claimName) (not (isAbs $snapshot.path)) }}
{{- fail "snapshot.path needs snapshot.claimName, or must be an absolute path in one of extraVolumeMounts" }}
{{- end }}
{{- if and $snapshot.path $backup.restoreAt }}
{{- fail "set snapshot.path or backup.restoreAt, not both" }}
{{- end }}
{{- range $label, $_ := include "netcd.selector" . | fromYaml }}
{{- if hasKey ($.Values.podLabels | default dict) $label }}
{{- fail (printf "podLabels cannot set %s, which selects the pods" $label) }}
{{- end }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "netcd.metadata" . | nindent 2 }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ $name }}-headless
  # No pod is ready without a quorum, so none may wait for another.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "netcd.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "netcd.selector" . | nindent 8 }}
        {{- with .Values.podLabels }}{{ toYaml . | nindent 8 }}{{ end }}
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ $name }}
      # A service called etcd would set variables that netcd takes for its flags.
      enableServiceLinks: false
      # For leaving the cluster after a scale-down, and handing over the leadership.
      terminationGracePeriodSeconds: 120
      securityContext: {{- include "netcd.override" (list $restricted .Values.podSecurityContext) | nindent 8 }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . | quote }}
      {{- end }}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ . | quote }}
        {{- end }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      affinity:
        {{- if .Values.affinity }}{{ toYaml .Values.affinity | nindent 8 }}{{ else }}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "netcd.selector" . | nindent 20 }}
        {{- end }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "netcd.selector" . | nindent 14 }}
      containers:
        - name: netcd
          image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [/usr/local/bin/netcd]
          args:
            - --statefulset
            - --name=$(POD_NAME)
            - --data-dir=/var/lib/etcd/data
            - --listen-client-urls={{ $scheme }}://0.0.0.0:2379
            - --advertise-client-urls={{ $scheme }}://{{ $host }}:2379
            {{- if not (contains "ETCD_HOST_WHITELIST" (toJson .Values.extraEnv)) }}
            {{- $service := printf "%s.%s.svc" $name .Release.Namespace }}
            # "*" allows every name, as by default. Under the others, a browser is served too.
            - --host-whitelist=*,{{ $name }},{{ $service }},{{ $service }}.{{ .Values.clusterDomain }}
            {{- end }}
            - --listen-peer-urls={{ $scheme }}://0.0.0.0:2380
            - --initial-advertise-peer-urls={{ $scheme }}://{{ $host }}:2380
            - --listen-metrics-urls=http://0.0.0.0:2381
            - --auto-compaction-retention={{ .Values.retention }}
            - --enable-v2={{ .Values.v2 }}
            {{- with .Values.survivor }}
            - --force-new-cluster-pod={{ . }}
            {{- end }}
            {{- with .Values.avoidLeadership }}
            - --avoid-leadership-pods={{ range $index, $ordinal := . }}{{ if $index }},{{ end }}{{ $name }}-{{ $ordinal }}{{ end }}
            {{- end }}
            {{- if .Values.console }}
            - --console-urls={{ ternary "https" "http" .Values.tls.requireClientCertificate }}://127.0.0.1:2378
            {{- end }}
            {{- if .Values.auth.secretName }}
            - --root-password-file=/etc/netcd/auth/password
            {{- end }}
            {{- if $tls }}
            - --cert-file=/etc/netcd/tls/tls.crt
            - --key-file=/etc/netcd/tls/tls.key
            - --peer-cert-file=/etc/netcd/tls/tls.crt
            - --peer-key-file=/etc/netcd/tls/tls.key
            - --peer-trusted-ca-file=/etc/netcd/tls/ca.crt
            - --peer-client-cert-auth
            # A pod's address is in no certificate. Its name keeps out others that the same CA has signed.
            - --peer-skip-client-san-verification
            - --peer-cert-allowed-hostname={{ $host }}
            {{- end }}
            {{- if .Values.tls.requireClientCertificate }}
            - --trusted-ca-file=/etc/netcd/tls/ca.crt
            - --client-cert-auth
            {{- end }}
            {{- if or $backup.url $backup.claimName }}
            - {{ printf "--backup-url=%s" ($backup.url | default "/var/lib/backup") | quote }}
            {{- with $backup.retention }}
            - --backup-retention={{ . }}
            {{- end }}
            {{- end }}
            {{- if $backup.keySecretName }}
            - --backup-key-file=/etc/netcd/backup/key
            {{- end }}
            {{- with $backup.restoreAt }}
            - --restore-at={{ . }}
            {{- if $backup.restoreIncludeDeleted }}
            - --restore-include-deleted
            {{- end }}
            {{- end }}
            {{- with $snapshot.path }}
            - {{ printf "--restore-snapshot=%s" (ternary . (clean (printf "/var/lib/snapshot/%s" .)) (not $snapshot.claimName)) | quote }}
            {{- end }}
            {{- range .Values.extraArgs }}
            - {{ . | quote }}
            {{- end }}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            # For etcdctl in kubectl exec.
            - {name: ETCDCTL_ENDPOINTS, value: "{{ $scheme }}://{{ $host }}:2379"}
            {{- if $tls }}
            - {name: ETCDCTL_CACERT, value: /etc/netcd/tls/ca.crt}
            {{- end }}
            {{- if .Values.tls.requireClientCertificate }}
            - {name: ETCDCTL_CERT, value: /etc/netcd/tls/tls.crt}
            - {name: ETCDCTL_KEY, value: /etc/netcd/tls/tls.key}
            {{- end }}
            {{- with .Values.extraEnv }}{{ toYaml . | nindent 12 }}{{ end }}
          {{- with $backup.credentialsSecretName }}
          envFrom:
            - secretRef: {name: {{ . | quote }}}
          {{- end }}
          ports:
            - {name: client, containerPort: 2379}
            - {name: peer, containerPort: 2380}
            - {name: metrics, containerPort: 2381}
          # A pod may wait long for its place, or for a restore. A restart would not help it.
          startupProbe:
            httpGet: {path: /livez, port: metrics}
            periodSeconds: 2
            failureThreshold: 43200
          livenessProbe:
            httpGet: {path: /livez, port: metrics}
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: metrics}
            periodSeconds: 2
            timeoutSeconds: 5
          resources: {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/etcd}
            - {name: tmp, mountPath: /tmp}
            {{- if .Values.auth.secretName }}
            - {name: auth, mountPath: /etc/netcd/auth, readOnly: true}
            {{- end }}
            {{- if $tls }}
            - {name: tls, mountPath: /etc/netcd/tls, readOnly: true}
            {{- end }}
            {{- if $backup.claimName }}
            - {name: backup, mountPath: /var/lib/backup}
            {{- end }}
            {{- if $backup.keySecretName }}
            - {name: backup-key, mountPath: /etc/netcd/backup, readOnly: true}
            {{- end }}
            {{- if $snapshot.claimName }}
            - {name: snapshot, mountPath: /var/lib/snapshot, readOnly: true}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        - {name: tmp, emptyDir: {}}
        {{- with .Values.auth.secretName }}
        - name: auth
          secret:
            secretName: {{ . | quote }}
            defaultMode: 0440
            items: [{key: {{ $.Values.auth.secretKey | quote }}, path: password}]
        {{- end }}
        {{- with $tls }}
        - name: tls
          secret: {secretName: {{ . | quote }}, defaultMode: 0440}
        {{- end }}
        {{- with $backup.claimName }}
        - name: backup
          persistentVolumeClaim: {claimName: {{ . | quote }}}
        {{- end }}
        {{- with $backup.keySecretName }}
        - name: backup-key
          secret: {secretName: {{ . | quote }}, defaultMode: 0440}
        {{- end }}
        {{- with $snapshot.claimName }}
        - name: snapshot
          persistentVolumeClaim: {claimName: {{ . | quote }}, readOnly: true}
        {{- end }}
        {{- with .Values.extraVolumes }}{{ toYaml . | nindent 8 }}{{ end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.storage.size }}}
