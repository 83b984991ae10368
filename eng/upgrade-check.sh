#!/bin/sh
# Builds a released netcd from the history, and upgrades a cluster of it member by member under v2 and v3 writes:
#   eng/upgrade-check.sh [COMMIT]
set -eu
cd "$(dirname "$0")/.."
commit=${1:-b245ae1}
older=$(mktemp -d)
trap 'rm -rf "$older"' EXIT

export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
git archive "$commit" | tar -xC "$older"
dotnet build "$older/src/Netcd" --configuration Release --verbosity quiet -p:RunAnalyzers=false
dotnet build tests/Netcd.EndToEnd.Tests --configuration Release --verbosity quiet
NETCD_OLDER_PROGRAM=$older/src/Netcd/bin/Release/net10.0/netcd dotnet test tests/Netcd.EndToEnd.Tests --configuration Release \
    --no-build --filter FullyQualifiedName~A_netcd_cluster_upgrades_member_by_member
