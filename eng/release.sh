#!/bin/sh
# Makes all files of a release in artifacts/packages: the packages of every target, the images, the chart, a bill of materials
# and SHA256SUMS. It publishes nothing. Needs Debian, helm and micromamba; as root, it installs the rest.
#   eng/release.sh [TARGET...]      the targets of eng/package.sh; default: all, the images and the RPMs
set -eu
cd "$(dirname "$0")/.."
packages=artifacts/packages

fail() {
    echo "release: $1" >&2
    exit 1
}

command -v helm >/dev/null || fail "helm is missing: see https://helm.sh/docs/intro/install"
[ -z "$(git status --porcelain)" ] || fail "there are changes that no commit has, so the files would name the wrong one"
[ $# -gt 0 ] || set -- linux-x64 linux-x64-baseline linux-arm64 win-x64 osx-arm64 image rpm

env --unset NETCD_REUSE_NATIVE eng/package.sh "$@"
version=$(basename "$packages"/netcdctl.*.nupkg .nupkg | cut -d . -f 2-)
helm lint --quiet --strict packaging/chart
helm lint --quiet --strict packaging/agent-chart --set backup.url=s3://bucket/prod,backup.keySecretName=key
helm package packaging/chart packaging/agent-chart --version "$version" --app-version "$version" --destination "$packages"
mv "$packages/netcd-$version.tgz" "$packages/netcd-$version-chart.tgz"
mv "$packages/netcd-backup-agent-$version.tgz" "$packages/netcd-$version-agent-chart.tgz"
python3 eng/build/bill-of-materials.py "$version" "$packages" >"$packages/netcd-$version.cdx.json"

sums=$(cd "$packages" && find . -type f ! -name SHA256SUMS -printf '%P\n' | sort | xargs sha256sum --)
echo "$sums" >"$packages/SHA256SUMS"
echo "$sums"
