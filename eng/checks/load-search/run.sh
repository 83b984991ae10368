#!/bin/bash
# Draws ordinary client loads from seeds, and checks that netcd serves each load that etcd 3.5 serves.
#   eng/checks/load-search/run.sh [--list] [--always-etcd] [--released NETCD] NETCD [SEED | FIRST-LAST]...      default: 1-100 1001-1012
# Needs root, Debian and idle cores. eng/checks/load-search/README.md explains the loads and the verdicts.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)

[ "$(id -u)" = 0 ] || { echo "load-search: run it as root: it creates network and mount namespaces" >&2; exit 2; }
"$root/eng/install-test-tools.sh"
etcd=$root/artifacts/etcd-3.5/etcd
[ -x "$etcd" ] || "$root/eng/tools/etcd35.sh"

output=$root/artifacts/load-search
mkdir -p "$output/work"
(cd "$root/eng/checks/load-search" && GO111MODULE=off GOPATH=/usr/share/gocode GOCACHE=$root/artifacts/go-cache CGO_ENABLED=0 \
    /usr/bin/go build -o "$output/load-search")

# The namespaces keep the ports and mounts off this machine, and end all processes at the exit.
ulimit -n hard
exec "$root/eng/tools/without-crash.sh" "$output" \
    unshare --net --mount --pid --fork --kill-child --mount-proc "$output/load-search" --etcd "$etcd" --output "$output" "$@"
