#!/bin/sh
# Runs a real Kubernetes control plane on netcd, with the commands of docs/kubernetes.md. Takes a few minutes.
#   eng/checks/kubernetes/run.sh [--etcd FOLDER] [stacked] [external] [certificates] [replace] [kubeadm]      default: all five
# FOLDER has etcd and etcdctl of the release that "replace" and "kubeadm" begin with; default: Debian's 3.5.
# Or give one of these scenarios:
#   burst                   updates of four times the quota, under --compact-near-quota
#   soak [--minutes N]      30 minutes of steady load, in which memory and file size must level off
#   backup                  a deleted namespace comes back, by an undo and by a restore
#   mistakes etcd|netcd     what was deleted comes back without a backup, by each step that undo prints, and stays
#   past                    a change is found, shown and undone on an etcd, and each object appears as kubectl prints it
#   controllers             the data, the claims and the pods after the controllers have acted on exports and undos
#   trial                   netcd as a learner of three etcds, which fails while the API server writes
#   agent                   the backup agent's manifest beside etcd, and a namespace out of its backup
#   tenants                 two API servers on one cluster, of which one runs away into its quota
#   full                    11 minutes, in which a full store and a full prefix end at default intervals
#   node [SCENARIO...]      a real node in an emulated machine: the Helm chart, limits, the static pod, the systemd unit
#   compose                 the compose file. Both need the files of "eng/package.sh image linux-x64"
# NETCD_PROGRAM and NETCDCTL_PROGRAM name the programs; else they are built. Needs root, micromamba, Python 3.11, curl and ip.
# Installs Kubernetes from conda-forge into artifacts/kubernetes, and leaves the logs in artifacts/kubernetes-run/SCRIPT, such as soak.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
version=1.34.3
programs=$root/artifacts/kubernetes

fail() {
    echo "kubernetes: $1" >&2
    exit 1
}

install_helm() {
    [ -x "$programs/bin/helm" ] ||
        micromamba install --yes --quiet --prefix "$programs" --override-channels --channel conda-forge kubernetes-helm docker-compose
}

prepare_node() {
    KUBERNETES_SCRIPT=on_node.py
    [ "$(uname -m)" = x86_64 ] || fail "the emulated machine is an x86-64: run this on one"
    [ -x "$programs/bin/coredns" ] || micromamba install --yes --quiet --prefix "$programs" --override-channels --channel conda-forge coredns
    "$root/eng/install-test-tools.sh" qemu-system-x86
    "$root/eng/checks/kubernetes/node-root.sh"
    NETCD_DEBIAN_PACKAGE=$(echo "$root"/artifacts/packages/netcd_*_amd64.deb)
    NETCD_LAST_RELEASE=$("$root/eng/tools/build-release.sh" --image)
    export NETCD_DEBIAN_PACKAGE NETCD_LAST_RELEASE
}

export NETCD_ETCD="$root/artifacts/etcd-3.5"
left=$#
while [ "$left" -gt 0 ]; do
    if [ "$1" = --etcd ]; then
        if [ "$left" -lt 2 ] || [ ! -x "$2/etcd" ] || [ ! -x "$2/etcdctl" ]; then
            fail "--etcd needs a folder with the programs etcd and etcdctl"
        fi
        NETCD_ETCD=$(realpath "$2")
        shift
        left=$((left - 1))
    else
        set -- "$@" "$1"
    fi
    shift
    left=$((left - 1))
done

if [ "${1:-}" = soak ] || [ "${1:-}" = burst ]; then
    KUBERNETES_SCRIPT=$1.py
    shift
fi

[ "$(id -u)" = 0 ] || fail "run it as root: it creates network and mount namespaces"
# Runs side by side install one after the other.
mkdir -p "$root/artifacts"
exec 9>"$programs.lock"
flock 9
if [ "$("$programs/bin/kubeadm" version --output short 2>/dev/null)" != "v$version" ]; then
    command -v micromamba >/dev/null || fail "micromamba is missing: see https://mamba.readthedocs.io"
    micromamba create --yes --quiet --prefix "$programs" --override-channels --channel conda-forge \
        "kubernetes-server=$version" "kubernetes-client=$version"
fi
case "${1:-}" in
tenants | full | backup | mistakes | past | controllers | trial | agent)
    case "$1" in backup | agent | past) install_helm ;; esac
    [ "$1" != past ] || "$root/eng/build/kubernetes-types.py" --download-only
    KUBERNETES_SCRIPT=$1.py
    shift
    ;;
node | compose)
    KUBERNETES_SCRIPT=$1.py
    install_helm
    "$root/eng/install-test-tools.sh" runc skopeo umoci
    NETCD_IMAGE_ARCHIVE=${NETCD_IMAGE_ARCHIVE:-$(echo "$root"/artifacts/packages/netcd-*-image-"$(dpkg --print-architecture)".tar)}
    [ -f "$NETCD_IMAGE_ARCHIVE" ] || fail "there is no image: run eng/package.sh image"
    export NETCD_IMAGE_ARCHIVE
    [ "$1" != node ] || prepare_node
    shift
    ;;
esac
"$root/eng/tools/etcd35.sh"
exec 9>&-
if [ -z "${NETCD_PROGRAM:-}" ]; then
    dotnet build "$root/src/Netcd" --configuration Release --verbosity quiet --nologo
    NETCD_PROGRAM=$root/src/Netcd/bin/Release/net11.0/netcd
fi
NETCD_PROGRAM=$(realpath "$NETCD_PROGRAM")
if [ -z "${NETCDCTL_PROGRAM:-}" ]; then
    dotnet build "$root/src/Netcd.Ctl" --configuration Release --verbosity quiet --nologo
    NETCDCTL_PROGRAM=$root/src/Netcd.Ctl/bin/Release/net11.0/netcdctl
fi
NETCDCTL_PROGRAM=$(realpath "$NETCDCTL_PROGRAM")
export NETCD_PROGRAM NETCDCTL_PROGRAM

# kubeadm fixes ports and paths. The namespaces keep them off this machine, and end all processes at the exit.
work=$root/artifacts/kubernetes-run/$(basename "${KUBERNETES_SCRIPT:-proof}" .py)
rm -rf "$work"
mkdir -p "$work"
exec "$root/eng/tools/without-crash.sh" "$work" unshare --net --mount --pid --fork --kill-child --mount-proc \
    python3 "$root/eng/checks/kubernetes/${KUBERNETES_SCRIPT:-proof.py}" --netcd "$NETCD_PROGRAM" --work "$work" "$@"
