#!/bin/sh
# Builds everything in Release and runs the tests:
#   eng/test.sh [options of dotnet test]            all, and installs their tools; tests that start netcd start the native file
#   eng/test.sh --quick [options of dotnet test]    no whole servers, no planted bugs, a tenth of the random inputs
# The last line is the sum over all test projects: "total: N passed, M failed[, K skipped]".
set -eu
cd "$(dirname "$0")/.."

export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
results=artifacts/test-results
rm -rf "$results"

tools=
if [ "${1:-}" != --quick ]; then
    # A shell has its background jobs ignore Ctrl-C, and all that they start; tests send it to netcdctl.
    env --default-signal=INT eng/install-test-tools.sh &
    tools=$!
    eng/etcd35.sh &
    etcd35=$!
fi
dotnet restore netcd.slnx
dotnet build netcd.slnx --configuration Release --no-restore
[ -z "$tools" ] || wait "$tools"
[ -z "$tools" ] || wait "$etcd35" || true # Without it, the tests that need it fail and say so.

run_tests() { # niceness, options of dotnet test
    niceness=$1
    shift
    env --default-signal=INT nice -n "$niceness" dotnet test eng/tests.proj --configuration Release --no-build \
        --logger trx --results-directory "$results" "$@"
}

status=0
if [ "${1:-}" = --quick ]; then
    shift
    # Chance draws a tenth of the inputs. Left out: whole servers, crashes at each place of a file, and bugs that the simulator
    # has to find.
    export NETCD_QUICK=1
    run_tests 0 -maxcpucount:3 -p:WholeServers=false \
        --filter 'FullyQualifiedName!~Netcd.Disk.Tests.Crashes&FullyQualifiedName!~PlantedBugTests&Takes!=Long' "$@" || status=$?
else
    dotnet format whitespace --folder --verify-no-changes --include src/ tests/ bench/ samples/
    eng/lint.sh || status=$?
    eng/run.sh --version >/dev/null # Builds now what the test of the README runs, so that it does not compile under load.
    case "$(uname -m)" in
    aarch64) target=linux-arm64 ;;
    *) target=linux-x64 ;;
    esac
    # Tests that only calculate take what processor time the others leave, from here to the end. A node of MSBuild that was there
    # before would not be nice.
    MSBUILDDISABLENODEREUSE=1 run_tests 10 -maxcpucount:2 -p:Calculating=true "$@" &
    calculating=$!
    env --default-signal=INT eng/debian-root.sh &
    root=$!
    eng/package.sh "$target" || { wait; exit 1; }
    wait "$root" || true # Without it, the tests that need it fail and say so.
    export NETCD_PROGRAM="$PWD/artifacts/native/$target/netcd" NETCDCTL_PROGRAM="$PWD/artifacts/native/$target/netcdctl"
    run_tests 0 -maxcpucount:3 -p:Calculating=false "$@" || status=$?
    wait "$calculating" || status=$?
fi
/usr/bin/python3 eng/sum-test-results.py "$results" || status=1
exit "$status"
