# One of the names below "distributions".
distribution: kubeadm

image:
  # No registry has the image. Build it with "eng/package.sh image", and push it to yours.
  repository: netcd
  # Default: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

backup:
  # s3://bucket/prefix, azblob://container/prefix, or a folder that the nodes with etcd share. Required.
  url: ""
  # A secret whose entry "key" encrypts the backup. Required, since the backup contains all secrets of the cluster.
  keySecretName: ""
  # A secret whose entries become variables, such as AWS_REGION, AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
  envSecretName: ""
  # A config map whose entry "ca.crt" has the CA of an S3 server, if that is a private one.
  caConfigMapName: ""

# Further flags of "netcd backup-agent", such as --backup-retention=720h.
extraArgs: []

# The working files are in an emptyDir, so the kubelet's disk needs room for three times etcd's database, plus 1 GB.
resources:
  requests: {cpu: 50m, memory: 256Mi}
  limits: {memory: 2Gi}

# Where SELinux keeps pods from reading etcd's certificates, give {type: spc_t}.
seLinuxOptions: {}

monitoring:
  # The port on each node for /livez, /health and /metrics.
  port: 2482
  # Adds a PodMonitor and the alert rules for the Prometheus Operator, and opens the port at the node's addresses.
  prometheus: false
  # The labels by which your Prometheus selects those two.
  labels: {}
  # The address of your copy of docs/runbooks.md.
  runbookUrl: ""

# The label of the nodes with etcd, its certificates on them, and the user who owns those.
# The settings for k3s, RKE2 and Talos were read from those projects' sources, and not run.
distributions:
  kubeadm:
    nodeLabel: node-role.kubernetes.io/control-plane
    folder: /etc/kubernetes/pki/etcd
    files: {cacert: ca.crt, cert: healthcheck-client.crt, key: healthcheck-client.key}
    user: 0
  k3s:
    nodeLabel: node-role.kubernetes.io/etcd
    folder: /var/lib/rancher/k3s/server/tls/etcd
    files: {cacert: server-ca.crt, cert: client.crt, key: client.key}
    user: 0
  rke2:
    nodeLabel: node-role.kubernetes.io/etcd
    folder: /var/lib/rancher/rke2/server/tls/etcd
    files: {cacert: server-ca.crt, cert: client.crt, key: client.key}
    user: 0
  talos:
    nodeLabel: node-role.kubernetes.io/control-plane
    folder: /system/secrets/etcd
    files: {cacert: ca.crt, cert: admin.crt, key: admin.key}
    user: 60
