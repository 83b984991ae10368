#!/bin/bash
# Runs what a release needs beyond eng/test.sh, and ends with one table. Takes over seven hours; needs root, Debian and micromamba.
#   eng/release-check.sh [--no-build] [CHECK...]      default: all, as listed below
# It builds the packages first, and tests their native file. --no-build goes on with the files and the table of the last run, if that
# was of the same commit. Each check has its log in artifacts/release-check.
set -eu
cd "$(dirname "$0")/.."
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1

all=(packages random disasters soak chaos replace upgrade last-release load-search operator-search client-runtimes kubernetes
    kubernetes-soak node compose backup alerts burst tenants full etcd-e2e old-linux wine)
first=(build)
[ "${1:-}" != --no-build ] || { first=(); shift; }
[ $# -gt 0 ] || set -- "${all[@]}"
for check; do
    [[ " ${all[*]} " == *" $check "* ]] || { echo "release-check: unknown check '$check'; there are: ${all[*]}" >&2; exit 2; }
done

logs=artifacts/release-check
case "$(uname -m)" in
aarch64) target=linux-arm64 ;;
*) target=linux-x64 ;;
esac
export NETCD_PROGRAM="$PWD/artifacts/native/$target/netcd" NETCDCTL_PROGRAM="$PWD/artifacts/native/$target/netcdctl"

run_tests() { # check, project or solution, filter
    # A shell has its background jobs ignore Ctrl-C, and all that they start.
    env --default-signal=INT dotnet test "$2" --configuration Release --no-build --filter "$3" \
        --logger trx --results-directory "$logs/$1" && /usr/bin/python3 eng/sum-test-results.py "$logs/$1"
}

run_check() {
    case "$1" in
    build)
        eng/install-test-tools.sh nghttp2-client podman qemu-user runc && eng/etcd35.sh && eng/debian-root.sh &&
            dotnet build netcd.slnx --configuration Release && eng/run.sh --version && eng/package.sh image rpm "$target"
        ;;
    packages)
        others=(SoakTests Cluster.Releases. EndToEnd.Tests.Alerts. EndToEnd.Tests.Backup. Disaster) # They have their own checks.
        run_tests packages netcd.slnx "Tier=Release$(printf '&FullyQualifiedName!~%s' "${others[@]}")"
        ;;
    random)
        others=(EndToEnd Ctl Conformance.V2 Conformance.V3 Console Client.V3 Packages) # Their tests start servers.
        NETCD_INPUTS_PERCENT=100 run_tests random netcd.slnx "Tier!=Release$(printf '&FullyQualifiedName!~Netcd.%s.Tests.' "${others[@]}")"
        ;;
    disasters) run_tests disasters netcd.slnx 'FullyQualifiedName~Disaster' ;;
    soak) run_tests soak tests/Netcd.EndToEnd.Tests 'FullyQualifiedName~SoakTests|FullyQualifiedName~Faults.KillTests' ;;
    chaos) eng/chaos.sh --seed 141 --seconds 300 && eng/chaos.sh --seed 3 --etcds 2 --seconds 300 ;;
    upgrade)
        for release in b245ae1 c0695c13 6acc161d e55fc8d4 6f586e13 6a227c01 e47e662e; do eng/upgrade-check.sh "$release" || return; done
        ;;
    client-runtimes | load-search | operator-search) "eng/$1.sh" "$NETCD_PROGRAM" ;;
    backup)
        [ -x artifacts/seaweedfs/bin/weed ] ||
            micromamba create --yes --quiet --prefix "$PWD/artifacts/seaweedfs" --override-channels --channel conda-forge seaweedfs
        run_tests backup tests/Netcd.EndToEnd.Tests 'FullyQualifiedName~EndToEnd.Tests.Backup.' && eng/kubernetes.sh backup &&
            eng/kubernetes.sh mistakes etcd && eng/kubernetes.sh mistakes netcd
        ;;
    alerts) run_tests alerts tests/Netcd.EndToEnd.Tests 'FullyQualifiedName~EndToEnd.Tests.Alerts.' ;;
    kubernetes-soak) eng/kubernetes.sh soak ;;
    burst | tenants | full | node | compose) eng/kubernetes.sh "$1" ;;
    *) "eng/$1.sh" ;;
    esac
}

commit=$(git rev-parse HEAD)
if [ ${#first[@]} -gt 0 ]; then
    rm -rf "$logs"
    mkdir -p "$logs"
    echo "$commit" >"$logs/commit"
elif [ "$(cat "$logs/commit" 2>/dev/null)" != "$commit" ] || ! grep -qs ^passed "$logs/build.result"; then
    echo "release-check: --no-build needs a run that has built this commit" >&2
    exit 2
fi

status=0
for check in "${first[@]}" "$@"; do
    echo "release-check: $check"
    started=$SECONDS result=passed
    rm -rf "${logs:?}/$check"
    if ! run_check "$check" >"$logs/$check.log" 2>&1; then
        result=FAILED status=1
        tail -n 20 "$logs/$check.log"
    fi
    echo "$result $((SECONDS - started))" >"$logs/$check.result"
    [ "$check $result" != "build FAILED" ] || break
done

print_row() { printf '%-16s %-8s %8s  %s\n' "$@"; }
echo "commit $commit"
print_row check result seconds log
for check in build "${all[@]}"; do
    if [ -f "$logs/$check.result" ]; then
        read -r result seconds <"$logs/$check.result"
        print_row "$check" "$result" "$seconds" "$logs/$check.log"
    else
        print_row "$check" 'not run' '' ''
    fi
done
exit "$status"
