#!/bin/bash
# Draws an operator's steps from seeds, and checks that netcd loses no acknowledged write, and serves wherever etcd 3.5 or a release does.
#   eng/checks/operator-search/run.sh [--released NETCD] [--list] [--jobs N] NETCD [SEED | FIRST-LAST]...
# The defaults are the last release, and 1-100.
# Needs root and Debian. Each netcdctl is beside its server; NETCDCTL_PROGRAM may name the tested one.
# eng/checks/operator-search/README.md explains the verdicts.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)

[ "$(id -u)" = 0 ] || { echo "operator-search: run it as root: it creates network namespaces" >&2; exit 2; }
etcd=$root/artifacts/etcd-3.5/etcd
[ -x "$etcd" ] || "$root/eng/tools/etcd35.sh"
if [[ " $*" != *" --released"* ]]; then
    released=${NETCD_RELEASED:-$("$root/eng/tools/build-release.sh")/netcd}
    set -- --released "$released" "$@"
fi

# The namespaces keep the addresses and mounts off this machine, and end all processes at the exit.
exec "$root/eng/tools/without-crash.sh" "$root/artifacts/operator-search" \
    unshare --net --mount --pid --fork --kill-child --mount-proc /usr/bin/python3 -B "$root/eng/checks/operator-search/search.py" \
    --etcd "$etcd" --output "$root/artifacts/operator-search" "$@"
