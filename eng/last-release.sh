#!/bin/bash
# Runs the last release's tests of whole programs against this netcd and netcdctl. Compares the names that both charts render, and
# with eng/capacity.sh what both servers hold.
#   eng/last-release.sh [--without-capacity] [--changed] [FILTER]      default: all tests of eng/test.sh
# FILTER selects tests as for dotnet test, and skips the capacity. --changed skips the server's tests that eng/test.sh still runs unchanged.
# Most old tests of netcdctl run it in their own process, so they try the old netcdctl on the new server and its backup.
# Needs what eng/test.sh has built and installed, and helm or micromamba. Leaves the results in artifacts/last-release.
set -eu -o pipefail
cd "$(dirname "$0")/.."
release=2388e6b1
clients=(Ctl Client Client.V3)
servers=(EndToEnd Conformance.V2 Conformance.V3 Console)

with_capacity=1 only_changed=
while [[ ${1:-} == --* ]]; do
    case "$1" in
    --without-capacity) with_capacity= ;;
    --changed) only_changed=1 ;;
    *) echo "last-release: unknown option $1; there are --without-capacity and --changed" >&2 && exit 2 ;;
    esac
    shift
done

# The old tests that no longer hold although nothing broke, such as those of a corrected wrong result. Each has its reason.
corrected=(
    A_full_store_takes_writes_again # It demands the advice to defragment and to disarm, which a netcd member does not need.
)

export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_TieredPGO=0 NETCD_INPUTS_PERCENT=${NETCD_INPUTS_PERCENT:-10}
export NETCD_PROGRAM=${NETCD_PROGRAM:-$PWD/artifacts/native/linux-x64/netcd}
export NETCDCTL_PROGRAM=${NETCDCTL_PROGRAM:-$PWD/artifacts/native/linux-x64/netcdctl}
[ -x "$NETCD_PROGRAM" ] || { echo "last-release: there is no $NETCD_PROGRAM; run eng/test.sh first" >&2; exit 1; }

results=$PWD/artifacts/last-release
old=$(mktemp -d)
trap 'rm -rf "$old"' EXIT
chmod 755 "$old" # Some tests run programs as another user.
rm -rf "$results"
git archive "$release" | tar -xC "$old"
mkdir "$old/artifacts"
ln -s "$PWD"/artifacts/{etcd-3.5,debian-root} "$old/artifacts"
cp -r artifacts/packages "$old/artifacts"
"$old/eng/install-test-tools.sh"
"$old/eng/azurite.sh"

helm=$(command -v helm || echo artifacts/helm/bin/helm)
[ -x "$helm" ] || micromamba create --yes --quiet --prefix "$PWD/artifacts/helm" --override-channels --channel conda-forge kubernetes-helm

# Objects, ports, volumes and variables: an upgrade would lose or recreate whatever gets another name.
list_names() { # chart, options of helm
    "$helm" template demo "$@" | awk '/^kind:/ { kind = $2 } /^ *(- )?(name|serviceName|claimName|secretName):/ { print kind, $NF }' | sort -u
}

status=0
everything=tls.issuerRef.name=ca,backup.claimName=backup,networkPolicy.enabled=true,v2=true
for values in replicas=3 fullnameOverride=store nameOverride=store "$everything"; do
    before=$(list_names "$old/packaging/chart" --set "$values")
    after=$(list_names packaging/chart --set "$values")
    lost=$(comm -23 <(echo "$before") <(echo "$after"))
    [ -z "$lost" ] || { printf 'last-release: with %s, the chart no longer renders:\n%s\n' "$values" "$lost"; status=1; }
done

[[ $# -gt 0 || -z $with_capacity ]] || eng/capacity.sh "$release" || status=1

# A changed test selects its class. A corpus, helper or base class selects the nearest folder with tests, or else its project.
list_changed() { # project
    git diff --name-only --no-renames --diff-filter=MD "$release" -- "tests/$1" ':!*.md' ':!*proj' ':!*.lock.json' | while read -r path; do
        if [[ $path != *Tests.cs ]] || grep -q 'abstract class' "$old/$path"; then
            until [ "$path" = "tests/$1" ] || compgen -G "$old/$path/*Tests.cs" >/dev/null; do path=${path%/*}; done
        fi
        path=${path#tests/}
        echo "${path%.cs}." | tr / .
    done
}

list_selected() {
    printf 'Netcd.%s.Tests.\n' "${clients[@]}"
    echo Netcd.EndToEnd.Tests.Documents. # Their corpus is the old manual.
    for project in "${servers[@]}"; do
        if [ -n "$only_changed" ]; then
            list_changed "Netcd.$project.Tests"
        else
            echo "Netcd.$project.Tests."
        fi
    done
}

selected=$(list_selected | sort -u | sed 's/^/FullyQualifiedName~/' | paste -sd '|')
filter="($selected)${1:+&($1)}"
for name in "${corrected[@]}"; do
    filter+="&DisplayName!~$name"
done
dotnet build "$old/netcd.slnx" --configuration Release --verbosity quiet -p:RunAnalyzers=false
env --default-signal=INT dotnet test "$old/eng/tests.proj" --configuration Release --no-build -maxcpucount:4 -p:Calculating=false \
    --filter "$filter" --logger trx --results-directory "$results" || status=1
/usr/bin/python3 eng/sum-test-results.py "$results" || status=1
exit "$status"
