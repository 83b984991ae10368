#!/bin/sh
# Builds a released netcd from the history, and upgrades a cluster of it member by member under v2 and v3 writes, and back:
#   eng/upgrade-check.sh [COMMIT]
set -eu
cd "$(dirname "$0")/.."
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
dotnet build tests/Netcd.EndToEnd.Tests --configuration Release --verbosity quiet
NETCD_OLDER_COMMIT=${1:-b245ae1} dotnet test tests/Netcd.EndToEnd.Tests --configuration Release \
    --no-build --filter FullyQualifiedName~A_netcd_cluster_upgrades_member_by_member
