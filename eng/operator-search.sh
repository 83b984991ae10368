#!/bin/bash
# Draws an operator's steps from seeds, and checks that netcd serves all acknowledged writes wherever etcd 3.5 or netcd 0.5.0 does.
#   eng/operator-search.sh [--list] [--jobs N] NETCD [SEED | FIRST-LAST]...      default: 1-60
# Needs root and Debian. NETCD_RELEASED names a netcd 0.5.0, which is otherwise built. eng/operator-search/README.md explains the verdicts.
set -eu
root=$(cd "$(dirname "$0")/.." && pwd)

[ "$(id -u)" = 0 ] || { echo "operator-search: run it as root: it creates a network namespace" >&2; exit 2; }
etcd=$root/artifacts/etcd-3.5/etcd
[ -x "$etcd" ] || "$root/eng/etcd35.sh"
released=${NETCD_RELEASED:-$("$root/eng/build-release.sh" 6a227c01)/netcd}

# The namespaces keep the ports off this machine, and end all processes at the exit.
exec unshare --net --pid --fork --kill-child --mount-proc /usr/bin/python3 -B "$root/eng/operator-search/search.py" \
    --etcd "$etcd" --released "$released" --output "$root/artifacts/operator-search" "$@"
