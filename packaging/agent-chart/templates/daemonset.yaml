{{- $known := keys .Values.distributions | sortAlpha | join ", " }}
{{- $node := get .Values.distributions .Values.distribution | required (printf "distribution must be one of %s" $known) }}
{{- $url := required "backup.url is missing: give s3://bucket/prefix, azblob://container/prefix or a shared folder" .Values.backup.url }}
{{- $key := required "backup.keySecretName is missing: name a secret with the entry \"key\"" .Values.backup.keySecretName }}
{{- $port := int .Values.monitoring.port }}
apiVersion: apps/v1
kind: DaemonSet
metadata: {{- include "agent.metadata" . | nindent 2 }}
spec:
  # An agent with a wrong setting exits soon, and then ends the rollout.
  minReadySeconds: 20
  selector:
    matchLabels: {{- include "agent.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "agent.selector" . | nindent 8 }}
    spec:
      # With the node's network and DNS, the backup goes on while the cluster's own are broken.
      hostNetwork: true
      dnsPolicy: Default
      # On IPv6, etcd listens at ::1, which Ubuntu's hosts file does not call localhost.
      hostAliases: [{ip: "::1", hostnames: [localhost]}]
      automountServiceAccountToken: false
      enableServiceLinks: false
      imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
            - matchExpressions: [{key: {{ quote $node.nodeLabel }}, operator: Exists}]
      tolerations: [{operator: Exists}]
      securityContext:
        # Without capabilities, even root reads only its own files.
        runAsUser: {{ int $node.user }}
        runAsGroup: {{ int $node.user }}
        fsGroup: {{ int $node.user }}
        seccompProfile: {type: RuntimeDefault}
        {{- with .Values.seLinuxOptions }}
        seLinuxOptions: {{ toJson . }}
        {{- end }}
      containers:
      - name: agent
        image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
        imagePullPolicy: {{ .Values.image.pullPolicy }}
        command:
        - netcd
        - backup-agent
        - --endpoints=https://localhost:2379
        {{- range $flag, $file := $node.files }}
        - --{{ $flag }}=/etc/netcd/etcd/{{ $file }}
        {{- end }}
        - {{ printf "--backup-url=%s" $url | quote }}
        - --backup-key-file=/etc/netcd/backup/key
        - --data-dir=/var/lib/netcd-backup-agent
        - --listen-metrics-urls=http://{{ ternary "0.0.0.0" "127.0.0.1" .Values.monitoring.prometheus }}:{{ $port }}
        {{- range .Values.extraArgs }}
        - {{ quote . }}
        {{- end }}
        {{- with .Values.backup.envSecretName }}
        envFrom: [{secretRef: {name: {{ quote . }}}}]
        {{- end }}
        {{- if .Values.backup.caConfigMapName }}
        env: [{name: AWS_CA_BUNDLE, value: /etc/netcd/store/ca.crt}]
        {{- end }}
        ports:
        - {name: metrics, containerPort: {{ $port }}, hostPort: {{ $port }}}
        # An agent that froze during a snapshot would keep a transaction of etcd open, so it is killed soon.
        # There is no readiness probe: /health fails at all agents but the writer, which would stop each rollout.
        livenessProbe:
          httpGet: {host: 127.0.0.1, port: metrics, path: /livez}
          initialDelaySeconds: 10
          periodSeconds: 10
          timeoutSeconds: 5
          failureThreshold: 3
          terminationGracePeriodSeconds: 1
        resources: {{ toJson .Values.resources }}
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop: [ALL]
        volumeMounts:
        # Single files, since their folder also has the key of etcd's CA.
        {{- range $flag, $file := $node.files }}
        - {name: {{ $flag }}, mountPath: /etc/netcd/etcd/{{ $file }}, readOnly: true}
        {{- end }}
        - {name: backup-key, mountPath: /etc/netcd/backup, readOnly: true}
        - {name: data, mountPath: /var/lib/netcd-backup-agent}
        {{- if .Values.backup.caConfigMapName }}
        - {name: store-ca, mountPath: /etc/netcd/store, readOnly: true}
        {{- end }}
        {{- if hasPrefix "/" $url }}
        - {name: backup, mountPath: {{ quote $url }}, mountPropagation: HostToContainer}
        {{- end }}
        - {name: scratch, mountPath: /tmp} # For netcdctl.
      volumes:
      # The kubelet checks a type, and that of Talos does not see these files.
      {{- $type := ternary "" "File" (eq .Values.distribution "talos") }}
      {{- range $flag, $file := $node.files }}
      - {name: {{ $flag }}, hostPath: {path: {{ printf "%s/%s" $node.folder $file | quote }}, type: {{ quote $type }}}}
      {{- end }}
      - {name: backup-key, secret: {secretName: {{ quote $key }}, defaultMode: 288}} # 0440
      - {name: data, emptyDir: {}}
      - {name: scratch, emptyDir: {}}
      {{- with .Values.backup.caConfigMapName }}
      - {name: store-ca, configMap: {name: {{ quote . }}}}
      {{- end }}
      {{- if hasPrefix "/" $url }}
      - {name: backup, hostPath: {path: {{ quote $url }}, type: Directory}}
      {{- end }}
