# shellcheck shell=bash
# The reader of docs/trial.md has etcd 3.5.
PATH=$REPOSITORY/artifacts/etcd-3.5:$PATH
