#!/bin/bash
# Builds an earlier release from the history, once for all clones, and prints the folder with its native netcd and netcdctl, and its chart.
#   eng/tools/build-release.sh [--image] [COMMIT]      default: the release that eng/checks/last-release/run.sh names
# --image adds image.tar.
# The folder is ${XDG_CACHE_HOME:-~/.cache}/netcd/releases/COMMIT. Delete it to build again. The 16 that were used last are kept.
set -eu -o pipefail
cd "$(dirname "$0")/../.."
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1

with_image=''
[ "${1:-}" != --image ] || { with_image=1 && shift; }
runtime=linux-$(uname -m | sed 's/x86_64/x64/; s/aarch64/arm64/')
name=${1:-$(sed -n 's/^release=//p' eng/checks/last-release/run.sh)}
commit=$(git rev-parse --quiet --verify "$name^{commit}") ||
    { echo "build-release: this clone has no commit '$name'; if it is shallow, run git fetch --unshallow" >&2; exit 2; }
folder=${XDG_CACHE_HOME:-$HOME/.cache}/netcd/releases/${commit:0:8}
work=$folder.work

# Each result gets its name by a rename, so an interrupted build leaves nothing that looks complete.
build_programs() {
    for project in Netcd Netcd.Ctl; do
        dotnet publish "src/$project" --runtime "$runtime" --configuration Release --output built --verbosity quiet -nodeReuse:false \
            -p:RunAnalyzers=false 9>&- # The compiler's server would keep the lock.
    done
    rm -f built/*.dbg
    [ ! -d packaging/chart ] || cp -r packaging/chart built
    sync --file-system built
    rm -rf "$folder"
    mv built "$folder"
}

build_image() {
    eng/install-test-tools.sh skopeo umoci
    mkdir programs
    cp -r "$folder"/{netcd,netcdctl} LICENSE packaging/licenses programs
    "$(find eng -name image.sh)" programs "$(dpkg --print-architecture)" "${commit:0:8}" image.tar
    sync image.tar
    mv image.tar "$folder"
}

in_source() ( # function
    echo "build-release: building in $work"
    trap 'rm -rf "$work"' EXIT
    rm -rf "$work"
    mkdir "$work"
    git archive "$commit" | tar -xC "$work"
    cd "$work"
    "$1"
)

mkdir -p "$(dirname "$folder")"
exec 9>"$folder.lock"
flock --nonblock 9 || { echo "build-release: waiting for another build of $name" >&2; flock 9; }
[[ -x $folder/netcd && -x $folder/netcdctl ]] || in_source build_programs >&2
[[ -z $with_image || -e $folder/image.tar ]] || in_source build_image >&2
touch "$folder"
eng/tools/cache.sh trim releases 16
echo "$folder"
