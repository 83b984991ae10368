#!/bin/sh
# Runs netcdctl from a clone, and builds it first if its sources have changed: eng/netcdctl.sh put colour blue
set -eu
root=$(cd "$(dirname "$0")/.." && pwd)
output=$root/artifacts/run # Shared with eng/run.sh, which has built most of the libraries.
built=$output/netcdctl.built
program=$output/bin/Netcd.Ctl/release/netcdctl

find_changed_source() {
    find "$root/src" "$root/proto" "$root"/Directory.* -type d \( -name bin -o -name obj \) -prune -o -newer "$built" -print | head -n 1
}

# A build that has nothing to do still takes seconds.
if [ ! -x "$program" ] || [ ! -e "$built" ] || [ -n "$(find_changed_source)" ]; then
    echo "Building netcdctl. The first build can take a minute." >&2
    export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
    dotnet build "$root/src/Netcd.Ctl" --configuration Release --artifacts-path "$output" --verbosity quiet --nologo \
        -p:RunAnalyzers=false -p:EnforceCodeStyleInBuild=false -p:GenerateDocumentationFile=false >&2 </dev/null
    touch "$built"
fi

exec "$program" "$@"
