# shellcheck shell=bash
# Starts the member of docs/netcdctl.md. A function runs before the first block under the heading that it is named after.

v3_commands() {
    netcd --data-dir one 2>one.log &
    curl --retry 60 --retry-delay 1 --retry-all-errors http://127.0.0.1:2379/health 2>/dev/null
    export ETCDCTL_COMMAND_TIMEOUT=30s ETCDCTL_DIAL_TIMEOUT=30s
}
