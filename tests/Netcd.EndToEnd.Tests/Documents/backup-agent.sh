# shellcheck shell=bash
# The reader of docs/backup-agent.md has etcd 3.5, the first release with etcdutl.
PATH=$REPOSITORY/artifacts/etcd-3.5:$PATH
