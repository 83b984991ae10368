#!/bin/bash
# Checks that a program which follows the last release's manual keeps working: runs that manual and that release's tests of both
# clients against this netcd and netcdctl, and compares the names that both charts render.
#   eng/checks/last-release/run.sh [FILTER]      FILTER selects tests as for dotnet test
# Needs what eng/test.sh has built and installed, and helm or micromamba. Leaves the results in artifacts/last-release.
set -eu -o pipefail
cd "$(dirname "$0")/../../.."
release=12ab754e

# The old tests whose steps this release changes on purpose, each with its step under "Before you upgrade" in the changelog.
# The list starts empty with each release.
changed_on_purpose=(
    docs/tutorial.md docs/backup.md docs/backup-agent.md # A reader of the past says what it covers, and the status has more lines.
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
"$(find "$old/eng" -name azurite.sh)"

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

selected=$(printf 'FullyQualifiedName~Netcd.%s.\n' EndToEnd.Tests.Documents Client.Tests Client.V3.Tests | paste -sd '|')
filter="($selected)${1:+&($1)}"
for name in "${changed_on_purpose[@]}"; do
    filter+="&DisplayName!~$name"
done
dotnet build "$old/netcd.slnx" --configuration Release --verbosity quiet -p:RunAnalyzers=false
env --default-signal=INT dotnet test "$old/eng/tests.proj" --configuration Release --no-build -maxcpucount:4 -p:Calculating=false \
    --filter "$filter" --logger trx --results-directory "$results" || status=1
/usr/bin/python3 eng/sum-test-results.py "$results" || status=1
exit "$status"
