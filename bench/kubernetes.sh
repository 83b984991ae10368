#!/bin/sh
# Measures the store's CPU time while a real kube-apiserver creates and updates objects: netcd, then etcd 3.5.
#   bench/kubernetes.sh [--objects N] [--writers N] [--rounds N]
# Or floods the store beside a controller manager, which must keep the lease of its leader election.
#   bench/kubernetes.sh flood [--seconds N]      also needs h2load
# Or times pod updates on three members whose syncs take 3 ms.
#   bench/kubernetes.sh latency [--seconds N] [--sync-ms N]
# NETCD_PROGRAM names the netcd to measure; without it, the native file is built. Needs what eng/checks/kubernetes/run.sh needs.
set -eu
root=$(cd "$(dirname "$0")/.." && pwd)
if [ -z "${NETCD_PROGRAM:-}" ]; then
    runtime=$(dotnet --info | sed -n "s/^ *RID: *//p")
    dotnet publish "$root/src/Netcd" --configuration Release --runtime "$runtime" --output "$root/artifacts/load-test/netcd" \
        --verbosity quiet
    export NETCD_PROGRAM="$root/artifacts/load-test/netcd/netcd"
fi
script=measure.py
if [ "${1:-}" = flood ] || [ "${1:-}" = latency ]; then
    script=$1.py
    shift
fi
KUBERNETES_SCRIPT=$script exec "$root/eng/checks/kubernetes/run.sh" "$@"
