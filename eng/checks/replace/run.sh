#!/bin/sh
# Replaces the members of a running etcd cluster by netcd and back, with TLS, users, leases and watches. Takes about ten minutes.
#   eng/checks/replace/run.sh [FOLDER [PREVIOUS]]
# FOLDER has etcd, etcdctl and etcdutl of any release; default: Debian's 3.5. From 3.6 on, the cluster is also downgraded to the minor
# version before, and upgraded again. PREVIOUS is the folder of that version; default: Debian's 3.5.
# NETCD_PROGRAM names another netcd than the one that is built here. NETCD_E2E_LOGS names a directory that keeps the members' logs.
# NETCD_NO_BUILD=1 runs the tests as they were last built.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)

usage() {
    echo "replace: $1; usage: eng/checks/replace/run.sh [FOLDER [PREVIOUS]]" >&2
    exit 2
}

minor_of() {
    "$1/etcd" --version | sed -n 's/^etcd Version: 3\.\([0-9]*\)\..*/\1/p'
}

[ $# -le 2 ] || usage "too many arguments"
for folder; do
    [ -x "$folder/etcd" ] || usage "'$folder' is no folder with the program etcd"
done
"$root/eng/tools/etcd35.sh"
NETCD_ETCD=$(realpath "${1:-$root/artifacts/etcd-3.5}")
NETCD_PREVIOUS_ETCD=$(realpath "${2:-$root/artifacts/etcd-3.5}")
minor=$(minor_of "$NETCD_ETCD")
if [ "$minor" -ge 6 ]; then
    [ "$(minor_of "$NETCD_PREVIOUS_ETCD")" = $((minor - 1)) ] || usage "etcd 3.$minor needs the folder of a 3.$((minor - 1)) as PREVIOUS"
else
    [ $# -le 1 ] || usage "etcd 3.$minor has no downgrade, so it needs no PREVIOUS"
fi

export NETCD_ETCD NETCD_PREVIOUS_ETCD DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
[ -n "${NETCD_NO_BUILD:-}" ] || dotnet build "$root/tests/Netcd.EndToEnd.Tests" --configuration Release --verbosity quiet
exec dotnet test "$root/tests/Netcd.EndToEnd.Tests" --configuration Release --no-build --filter FullyQualifiedName~Cluster.Releases. \
    --logger 'console;verbosity=normal'
