apiVersion: v2
name: netcd
description: A replicated key-value store with etcd's APIs. Its members found, join and leave the cluster by themselves.
type: application
version: 0.11.0
appVersion: 0.11.0
kubeVersion: ">=1.25.0-0"
keywords: [etcd, key-value, raft]
