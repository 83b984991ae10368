#!/bin/sh
# Builds in Release and runs the tests:
#   eng/test.sh [options of dotnet test]            all but those of eng/check.sh; installs their tools, and starts the native file
#   eng/test.sh --quick [options of dotnet test]    those that need only the SDK and are short; a tenth of the random inputs
# The last line is the sum over all test projects: "total: N passed, M failed[, K skipped]".
set -eu
cd "$(dirname "$0")/.."

export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
# The run is bound by the processor, and most of its programs end before it pays to profile and optimize them. The numbers of .NET
# are hexadecimal. etcd and etcdctl save the search for work on a second core, and most of their collections.
export DOTNET_TieredPGO=0 DOTNET_TC_CallCountThreshold=1000 DOTNET_EnableWriteXorExecute=0 GOMAXPROCS=1 GOGC=400
export NETCD_HANG_SECONDS=600
results=artifacts/test-results
rm -rf "$results"
started=$(date +%s)

step() {
    echo "test: $1 after $(($(date +%s) - started)) s"
}

# Runs compilers with rare collections, in which no thread spins. Not exported, since a native netcd would obey these too.
compile() {
    DOTNET_gcServer=0 DOTNET_gcConcurrent=0 DOTNET_GCgen0size=10000000 "$@"
}

# From the root, dotnet format would follow the links in artifacts.
check_format() {
    for folder in src tests bench samples; do
        nice -n 19 dotnet format whitespace "$folder" --folder --verify-no-changes || return 1
    done
}

run_tests() { # niceness, options of dotnet test
    niceness=$1
    shift
    # A shell has its background jobs ignore Ctrl-C, and all that they start; tests send it to netcdctl.
    env --default-signal=INT nice -n "$niceness" dotnet test eng/tests.proj --configuration Release --no-build \
        --results-directory "$results" "$@"
}

status=0
if [ "${1:-}" = --quick ]; then
    shift
    env --default-signal=INT dotnet test netcd.slnx --configuration Release -p:Tier=Unit -p:RunAnalyzers=false \
        --logger trx --results-directory "$results" "$@" || status=$?
    step finished
    awk -F '"' '/<Counters total=/ { passed += $6; failed += $4 - $6; skipped += $2 - $4 }
        END {
            printf "total: %d passed, %d failed%s\n", passed, failed, skipped ? ", " skipped " skipped" : ""
            exit failed || !passed
        }' "$results"/*.trx || status=1
else
    # Without Azurite, the tests that need it fail and say so.
    { env --default-signal=INT eng/install-test-tools.sh && { eng/tools/azurite.sh || true; }; } &
    tools=$!
    eng/tools/etcd35.sh &
    etcd35=$!
    dotnet restore netcd.slnx -p:FailOnAdvisories=true
    compile dotnet build netcd.slnx --configuration Release --no-restore
    wait "$tools"
    step built
    case "$(uname -m)" in
    aarch64) target=linux-arm64 ;;
    *) target=linux-x64 ;;
    esac
    # Tests that only calculate take what processor time the others leave, from here to the end. A node of MSBuild that was there
    # before would not be nice.
    MSBUILDDISABLENODEREUSE=1 run_tests 5 -maxcpucount:2 -p:Calculating=true "$@" &
    calculating=$!
    env --default-signal=INT eng/debian-root.sh &
    root=$!
    compile env DPKG_DEB_COMPRESSOR_TYPE=none NETCD_GZIP_LEVEL=1 NETCD_REUSE_NATIVE=1 \
        eng/package.sh --without-nuget --without-etcd "$target" || { wait; exit 1; }
    wait "$root" "$etcd35" || true # Without them, the tests that need them fail and say so.
    step packaged
    # The compilers leave no core idle, but the tests of servers do while they wait.
    { check_format && nice -n 19 eng/lint.sh; } &
    linting=$!
    export NETCD_PROGRAM="$PWD/artifacts/native/$target/netcd" NETCDCTL_PROGRAM="$PWD/artifacts/native/$target/netcdctl"
    # This limits the clusters: four test hosts run at once, each with at most one test per core.
    run_tests 0 -maxcpucount:4 -p:Calculating=false "$@" || status=$?
    step "tested the servers"
    wait "$calculating" || status=$?
    wait "$linting" || { status=$?; echo "test: formatting or linting failed; see above"; }
    step finished
    /usr/bin/python3 eng/sum-test-results.py "$results" || status=1
fi
exit "$status"
