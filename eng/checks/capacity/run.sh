#!/bin/bash
# Compares this netcd with a release: as many clients, watches and keys in the same memory, and no slower snapshot or repair.
#   eng/checks/capacity/run.sh [COMMIT] [--only WORDS] [--rounds N] [--memory MIB] [--new-memory MIB]      default: the last release
# Needs root, and the native file that eng/test.sh has built, or NETCD_PROGRAM. eng/checks/capacity/README.md explains the table.
set -eu
cd "$(dirname "$0")/../../.."

fail() {
    echo "capacity: $1" >&2
    exit 2
}

commit=
[[ ${1:--} == -* ]] || { commit=$1; shift; }
[ "$(id -u)" = 0 ] || fail "run it as root: it creates network and mount namespaces"
netcd=${NETCD_PROGRAM:-$PWD/artifacts/native/linux-x64/netcd}
[ -x "$netcd" ] || fail "there is no $netcd; run eng/test.sh first"
eng/install-test-tools.sh strace
release=$(eng/tools/build-release.sh "$commit")

# The namespaces keep the ports and mounts off this machine, and end all processes at the exit.
exec unshare --net --mount --pid --fork --kill-child --mount-proc python3 -B eng/checks/capacity/compare.py "$release" "$netcd" "$@"
