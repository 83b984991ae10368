#!/bin/sh
# Measures the store's CPU time while a real kube-apiserver creates and updates objects: netcd, then etcd 3.5.
#   bench/kubernetes.sh [--objects N] [--writers N] [--rounds N]
# NETCD_PROGRAM names the netcd to measure; without it, the native file is built. Needs what eng/kubernetes.sh needs.
set -eu
root=$(cd "$(dirname "$0")/.." && pwd)
if [ -z "${NETCD_PROGRAM:-}" ]; then
    runtime=$(dotnet --info | sed -n "s/^ *RID: *//p")
    dotnet publish "$root/src/Netcd" --configuration Release --runtime "$runtime" --output "$root/artifacts/load-test/netcd" \
        --verbosity quiet
    export NETCD_PROGRAM="$root/artifacts/load-test/netcd/netcd"
fi
KUBERNETES_SCRIPT=measure.py exec "$root/eng/kubernetes.sh" "$@"
