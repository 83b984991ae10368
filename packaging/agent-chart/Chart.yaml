apiVersion: v2
name: netcd-backup-agent
description: A continuous backup of the etcd in which Kubernetes stores its own data.
type: application
version: 0.11.0
appVersion: 0.11.0
kubeVersion: ">=1.25.0-0"
keywords: [etcd, backup]
