#!/bin/sh
# Builds an earlier release from the history, once, and prints the folder with its netcd, netcdctl, image.tar and chart.
#   eng/build-release.sh [COMMIT]      default: the release that eng/last-release.sh names
set -eu
cd "$(dirname "$0")/.."
commit=$(git rev-parse --short=8 "${1:-$(sed -n 's/^release=//p' eng/last-release.sh)}")
folder=$PWD/artifacts/releases/$commit
architecture=$(dpkg --print-architecture)
target=linux-$(echo "$architecture" | sed s/amd64/x64/)

if [ ! -e "$folder/image.tar" ]; then
    eng/install-test-tools.sh skopeo umoci >&2
    source=$(mktemp -d)
    trap 'rm -rf "$source"' EXIT
    git archive "$commit" | tar -xC "$source"
    cd "$source"
    eng/package.sh --publish-only "$target" >&2
    programs=artifacts/native/$target
    cp -r LICENSE packaging/licenses "$programs"
    eng/image.sh "$programs" "$architecture" "$commit" image.tar >&2
    mkdir -p "$folder"
    cp -r "$programs/netcd" "$programs/netcdctl" packaging/chart "$folder"
    mv image.tar "$folder"
fi
echo "$folder"
