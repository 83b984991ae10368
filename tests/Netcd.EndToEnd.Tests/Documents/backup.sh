# shellcheck shell=bash
# Gives the commands of docs/backup.md time on a busy machine.
export ETCDCTL_COMMAND_TIMEOUT=30s ETCDCTL_DIAL_TIMEOUT=30s
