# shellcheck shell=bash
# Starts and stops the member of docs/users.md. A function runs before the first block under the heading that it is named after.
export ETCDCTL_COMMAND_TIMEOUT=30s ETCDCTL_DIAL_TIMEOUT=30s

turn_authentication_on() {
    netcd --data-dir users.netcd 2>users.log &
    curl --retry 60 --retry-delay 1 --retry-all-errors http://127.0.0.1:2379/health 2>/dev/null
}

a_backup_job() {
    { kill $! && wait $!; } || true
}
