# For the "condition" of a chart that depends on this one. This chart does not read it.
enabled: true

# The number of members: 1, 3 or 5. Lower it in an upgrade of its own. 0 stops the cluster and keeps it.
replicas: 3

image:
  # No registry has the image. Build it with "eng/package.sh image", and push it to yours.
  repository: netcd
  # Default: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# The volume of each member. Kubernetes does not let an upgrade change these.
storage:
  size: 8Gi
  className: ""

# netcd keeps its heap within three quarters of the memory limit.
resources:
  requests: {cpu: 100m, memory: 256Mi}
  limits: {memory: 1Gi}

auth:
  # A secret with root's password. With it, no client is served until authentication is on.
  secretName: ""
  secretKey: password

# TLS for clients and members. An upgrade of its own can turn it on, but not off.
tls:
  # A secret with tls.crt, tls.key and ca.crt.
  secretName: ""
  # Or a cert-manager issuer that fills in ca.crt, such as {kind: Issuer, name: my-ca}.
  issuerRef: {}
  requireClientCertificate: false

# How much v3 history automatic compaction keeps; "0" keeps all.
retention: 1h

backup:
  # s3://bucket/prefix or azblob://container/prefix for a continuous backup. "none" ends one.
  url: ""
  # A secret whose keys become variables, such as AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_REGION, or AZURE_STORAGE_ACCOUNT.
  credentialsSecretName: ""
  # Or, without a URL, a ReadWriteMany claim that holds the backup.
  claimName: ""
  # Such as 90d. Default: 7d, or a longer one that was set before.
  retention: ""
  # A secret whose "key" encrypts the backup.
  keySecretName: ""
  # "latest" or a time such as 2026-03-01T12:00:00Z or "2026-03-01 12:00:00Z". It takes effect only when no volume has data.
  restoreAt: ""
  # Whether that restore also reads what was deleted from a bucket with versions.
  restoreIncludeDeleted: false

# A file of "etcdctl snapshot save" to start from. It counts only when no volume has data.
snapshot:
  # A claim that all pods can mount, and the file in it.
  claimName: ""
  # Without a claim, an absolute path in one of extraVolumeMounts.
  path: ""

# The Service for clients.
service:
  # ClusterIP, NodePort or LoadBalancer.
  type: ClusterIP
  # Default: Kubernetes picks one.
  nodePort: 0
  loadBalancerSourceRanges: []
  annotations: {}

# etcd's v2 API. It has users of its own: auth.secretName does not protect v2 keys.
v2: false

# After a lost quorum, or on copied volumes: the name of a pod with data, from which the cluster goes on. It acts once.
# Unset it when all pods are ready.
survivor: ""

# The ordinals of pods that lead only while no other can, such as [2] for the pod whose volume is at a distant site.
avoidLeadership: []

# Keeps all but the members from the peer port, which asks for no password. Policies add up: this one opens 2379 and 2381.
networkPolicy:
  # true or false. Default: on if there is a password and no TLS.
  enabled: null
  # Who may reach these two, as in a policy's "from". Default: anybody.
  from: []

# The web console, on each pod's loopback address: kubectl port-forward reaches it.
console: true

monitoring:
  # A ServiceMonitor and a PrometheusRule, for the Prometheus operator.
  prometheus: false
  # The labels by which your Prometheus selects them.
  labels: {}
  # The URL of your copy of docs/runbooks.md. Each alert's runbook_url adds its section. If empty, the alerts name only the page.
  runbookUrl: ""
  # A ConfigMap for the dashboard sidecar of Grafana's chart.
  dashboard: false

# More flags of netcd.
extraArgs: []
# As in a pod's "volumes", and in its container's "volumeMounts" and "env".
extraVolumes: []
extraVolumeMounts: []
extraEnv: []

# The application in labels and names. Default: "netcd", or the chart's alias.
nameOverride: ""
# The name of the StatefulSet. Default: the release's name, followed by the application's unless it contains that.
fullnameOverride: ""
clusterDomain: cluster.local
serviceAccountAnnotations: {}
podAnnotations: {}
podLabels: {}
priorityClassName: ""
nodeSelector: {}
tolerations: []
# Default: members prefer different nodes. They are also spread over zones.
affinity: {}
# Added to the restricted profile. Set the IDs to null where the platform assigns them, as OpenShift does.
podSecurityContext:
  runAsUser: 1001
  runAsGroup: 1001
  fsGroup: 1001
