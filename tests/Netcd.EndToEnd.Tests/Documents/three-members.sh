# shellcheck shell=bash
# The cluster on which the pages about failures run.
CLUSTER=n1=http://127.0.0.1:12380,n2=http://127.0.0.1:22380,n3=http://127.0.0.1:32380
USUAL_FLAGS=()
export ETCDCTL_COMMAND_TIMEOUT=30s ETCDCTL_DIAL_TIMEOUT=30s

# A member's number, and more flags.
start() {
    local client=http://127.0.0.1:${1}2379 peer=http://127.0.0.1:${1}2380
    netcd --name "n$1" --data-dir "n$1.netcd" --listen-client-urls "$client" --advertise-client-urls "$client" \
        --listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" --initial-cluster "$CLUSTER" \
        "${USUAL_FLAGS[@]}" "${@:2}" 2>>"n$1.log" &
    echo $! >"n$1.pid"
}

stop() {
    local number pid
    for number; do
        pid=$(cat "n$number.pid")
        { kill "$pid" && wait "$pid"; } 2>/dev/null || true
    done
}

healthy() {
    local number
    for number; do
        curl --retry 60 --retry-delay 1 --retry-all-errors "http://127.0.0.1:${number}2379/health" >/dev/null 2>&1
    done
}

start_all() {
    start 1
    start 2
    start 3
    healthy 1 2 3
}

# Starts a member that must refuse to run, and waits for its exit.
start_in_vain() {
    local status=0
    start "$1"
    wait $! || status=$?
    [ "$status" = 1 ] || fail "n$1 has exited with $status, not with 1"
}

# Begins anew, with one key and a continuous backup.
new_cluster() {
    USUAL_FLAGS=(--backup-url "$PWD/bucket")
    rm -rf n[123].netcd n[123].log bucket
    start_all
    netcdctl put greeting hello
}

# Waits until the list of the backup's timelines matches a pattern.
await_backup() {
    local deadline=$((SECONDS + 60))
    until netcdctl archive list --backup-url bucket 2>/dev/null | grep "$1"; do
        [ "$SECONDS" -lt "$deadline" ] || fail "no timeline of the backup matches $1"
        sleep 0.2
    done
}

# Leaves a stopped cluster of which only n1 and the continuous backup have the key.
lose_two_members() {
    stop 1 2 3
    new_cluster
    await_backup 'revision 2'
    stop 1 2 3
    rm -r n2.netcd n3.netcd
}
