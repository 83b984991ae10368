#!/bin/sh
# Builds the last release from the history, and upgrades a cluster of it member by member under v2 and v3 writes, and back.
# NETCD_NO_BUILD=1 runs the tests as they were last built.
set -eu
cd "$(dirname "$0")/.."
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
[ -n "${NETCD_NO_BUILD:-}" ] || dotnet build tests/Netcd.EndToEnd.Tests --configuration Release --verbosity quiet
release=$(eng/build-release.sh)
NETCD_OLDER_COMMIT=$(basename "$release") dotnet test tests/Netcd.EndToEnd.Tests --configuration Release \
    --no-build --filter FullyQualifiedName~A_netcd_cluster_upgrades_member_by_member -- RunConfiguration.TreatNoTestsAsError=true
