# A static pod that backs up the etcd of a kubeadm control plane node (docs/backup-agent.md). It needs no API server.
apiVersion: v1
kind: Pod
metadata:
  name: netcd-backup-agent
  namespace: kube-system
  labels:
    app.kubernetes.io/name: netcd-backup-agent
spec:
  hostNetwork: true
  # On IPv6, etcd listens at ::1, which Ubuntu's hosts file does not call localhost.
  hostAliases: [{ip: "::1", hostnames: [localhost]}]
  automountServiceAccountToken: false
  securityContext:
    seccompProfile:
      type: RuntimeDefault
  containers:
  - name: agent
    image: registry.example.com/netcd/etcd:3.6.14-1
    command:
    - netcd
    - backup-agent
    - --endpoints=https://localhost:2379
    - --cacert=/etc/kubernetes/pki/etcd/ca.crt
    - --cert=/etc/kubernetes/pki/etcd/healthcheck-client.crt
    - --key=/etc/kubernetes/pki/etcd/healthcheck-client.key
    - --backup-url=/mnt/netcd-backup
    - --backup-key-file=/etc/kubernetes/netcd-backup.key
    - --data-dir=/var/lib/netcd-backup-agent
    - --listen-metrics-urls=http://127.0.0.1:2482
    ports:
    - {name: probe-port, containerPort: 2482, hostPort: 2482}
    # An agent that froze during a snapshot would keep a transaction of etcd open, so it is killed soon.
    livenessProbe:
      httpGet: {host: 127.0.0.1, port: probe-port, path: /livez}
      initialDelaySeconds: 10
      periodSeconds: 10
      timeoutSeconds: 5
      failureThreshold: 3
      terminationGracePeriodSeconds: 1
    # The pod is ready while it writes a backup that is current.
    readinessProbe:
      httpGet: {host: 127.0.0.1, port: probe-port, path: /health}
      periodSeconds: 10
      timeoutSeconds: 5
    resources:
      requests: {cpu: 50m, memory: 256Mi}
      limits: {memory: 2Gi}
    securityContext:
      allowPrivilegeEscalation: false
      readOnlyRootFilesystem: true
      capabilities:
        drop: [ALL]
    # Single files, since their folder also has the key of etcd's CA.
    volumeMounts:
    - {name: ca, mountPath: /etc/kubernetes/pki/etcd/ca.crt, readOnly: true}
    - {name: cert, mountPath: /etc/kubernetes/pki/etcd/healthcheck-client.crt, readOnly: true}
    - {name: key, mountPath: /etc/kubernetes/pki/etcd/healthcheck-client.key, readOnly: true}
    - {name: backup-key, mountPath: /etc/kubernetes/netcd-backup.key, readOnly: true}
    - {name: backup, mountPath: /mnt/netcd-backup, mountPropagation: HostToContainer}
    - {name: data, mountPath: /var/lib/netcd-backup-agent}
  volumes:
  - {name: ca, hostPath: {path: /etc/kubernetes/pki/etcd/ca.crt, type: File}}
  - {name: cert, hostPath: {path: /etc/kubernetes/pki/etcd/healthcheck-client.crt, type: File}}
  - {name: key, hostPath: {path: /etc/kubernetes/pki/etcd/healthcheck-client.key, type: File}}
  - {name: backup-key, hostPath: {path: /etc/kubernetes/netcd-backup.key, type: File}}
  - {name: backup, hostPath: {path: /mnt/netcd-backup, type: Directory}}
  - {name: data, hostPath: {path: /var/lib/netcd-backup-agent, type: DirectoryOrCreate}}
