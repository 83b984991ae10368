#!/bin/bash
# Runs this build beside a release, and ends with one table. Run it before each change of the server lands.
#   eng/compare-release.sh [--release COMMIT] [CHECK...]      default: the last release, and all checks, as listed below
# It tests the native files, which it builds if src/ has changed, or NETCD_PROGRAM and NETCDCTL_PROGRAM. After the builds, it takes at most
# 20 minutes. Needs root, Debian and two idle cores. Exits with 1 unless all checks pass, and with 2 if none could begin.
set -eu -o pipefail
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1

all=(upgrade same-state operator-search load-search capacity)
limit_seconds=1200
operator_seeds=(42 3 50 2 44 13 398 171 21 132 59 6 30 14 25 31) # Together they have every procedure. The longest are first.
load_seeds=(12 21 60 61 83 89 1001-1004)

fail() {
    echo "compare-release: $1" >&2
    exit 2
}

commit=
if [ "${1:-}" = --release ]; then
    [ $# -ge 2 ] || fail "--release needs a commit"
    commit=$2
    shift 2
fi
[ $# -gt 0 ] || set -- "${all[@]}"
for check; do
    [[ " ${all[*]} " == *" $check "* ]] || fail "unknown check '$check'; there are: ${all[*]}"
done
[ "$(id -u)" = 0 ] || fail "run it as root: the checks create namespaces"

root=$(cd "$(dirname "$0")/.." && pwd)
release=$("$root/eng/build-release.sh" "$commit") || fail "the release was not built"
commit=$(basename "$release")
if [ -z "${NETCD_PROGRAM:-}" ]; then
    target=linux-$(uname -m | sed 's/x86_64/x64/; s/aarch64/arm64/')
    NETCD_REUSE_NATIVE=1 "$root/eng/package.sh" --publish-only "$target" || fail "the native files were not built"
    NETCD_PROGRAM=$root/artifacts/native/$target/netcd
fi
NETCD_PROGRAM=$(realpath -m "$NETCD_PROGRAM")
NETCDCTL_PROGRAM=$(realpath -m "${NETCDCTL_PROGRAM:-$(dirname "$NETCD_PROGRAM")/netcdctl}")
export NETCD_PROGRAM NETCDCTL_PROGRAM NETCD_OLDER_COMMIT=$commit
for program in "$NETCD_PROGRAM" "$NETCDCTL_PROGRAM"; do
    [[ -f $program && -x $program ]] || fail "$program is no program; check NETCD_PROGRAM and NETCDCTL_PROGRAM"
done

cd "$root"
{ eng/install-test-tools.sh strace && eng/etcd35.sh; } || fail "the tools were not installed"
if [[ " $* " =~ \ (upgrade|same-state)\  ]]; then
    dotnet build tests/Netcd.EndToEnd.Tests --verbosity quiet -p:RunAnalyzers=false || fail "the tests were not built"
fi

logs=artifacts/compare-release
rm -rf "$logs"
mkdir -p "$logs"
SECONDS=0

# timeout gives the check a process group, which Ctrl-C does not reach. The first process of a PID namespace ends only by SIGKILL.
running=
trap '[ -z "$running" ] || kill -KILL -- "-$running"' EXIT
in_time() { # command
    local left=$((limit_seconds - SECONDS)) status=0
    [ "$left" -gt 0 ] || return 1
    timeout --signal KILL "$left" "$@" &
    running=$!
    wait "$running" || status=$?
    running=
    return "$status"
}

run_tests() { # part of their names
    in_time dotnet test tests/Netcd.EndToEnd.Tests --no-build --filter "FullyQualifiedName~$1" -- RunConfiguration.TreatNoTestsAsError=true
}

run_check() {
    case "$1" in
    upgrade) run_tests A_netcd_cluster_upgrades_member_by_member ;;
    same-state) run_tests SameStateTests ;;
    operator-search) in_time eng/operator-search.sh --released "$release/netcd" "$NETCD_PROGRAM" "${operator_seeds[@]}" ;;
    load-search) in_time eng/load-search.sh --released "$release/netcd" "$NETCD_PROGRAM" "${load_seeds[@]}" ;;
    capacity) in_time eng/capacity.sh "$commit" --only 'without TLS,watches,v3 keys,new member' --rounds 3 ;;
    esac
}

format_row() { printf '%-16s %-12s %8s  %s\n' "$@"; }

status=0
rows=()
for check; do
    echo "compare-release: $check"
    started=$SECONDS result=passed log=$logs/$check.log
    if run_check "$check" >"$log" 2>&1; then
        tail -n 1 "$log" # A search names its seeds without a verdict there.
    else
        result=FAILED status=1
        [ "$SECONDS" -lt "$limit_seconds" ] || result='OUT OF TIME'
        tail -n 20 "$log"
    fi
    rows+=("$(format_row "$check" "$result" $((SECONDS - started)) "$log")")
done

printf '\n%s beside %s, in %d s\n' "$NETCD_PROGRAM" "$commit" "$SECONDS"
format_row check result seconds log
printf '%s\n' "${rows[@]}"
exit "$status"
