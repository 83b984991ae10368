# shellcheck shell=bash
# Makes the mistake of docs/backup.md. A function runs before the first block under the heading that it is named after.
export ETCDCTL_COMMAND_TIMEOUT=30s ETCDCTL_DIAL_TIMEOUT=30s

restore_or_undo() {
    local deadline=$((SECONDS + 60))
    netcdctl del greeting
    until netcdctl archive list --backup-url bucket | grep 'revision 3'; do
        [ "$SECONDS" -lt "$deadline" ] || fail "the backup lacks the deletion"
        sleep 0.2
    done
}
