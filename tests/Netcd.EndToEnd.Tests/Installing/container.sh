#!/bin/bash
# On a network of its own: builds the image as the manual says, with podman in the place of docker, and runs it.
#   container.sh FOLDER REPOSITORY SCRIPTS
set -eu -o pipefail
folder=$1 repository=$2
[ -d "$repository/artifacts/debian-root" ] || { echo "There is no artifacts/debian-root: run eng/debian-root.sh"; exit 1; }
. "$3/manual.sh"
ip link set lo up
cd "$folder"
ln -s "$repository/artifacts" artifacts

engine() {
    podman --root "$folder/images" --runroot "$folder/containers" --runtime runc "$@"
}

docker() { # Nothing is asked of a registry, and the container shares this network, which has nothing but itself.
    local command=$1
    shift
    case $command in
    build) engine build --pull=never --isolation chroot --layers=false --format docker --build-arg BASE=debian:bookworm-slim "$@" ;;
    run) engine run --detach --network host "$@" ;;
    esac
}

trap 'status=$?; [ $status = 0 ] || engine logs netcd; engine rm --force --time 10 netcd >/dev/null 2>&1 || true; engine unmount --all >/dev/null' EXIT
tar --directory "$repository/artifacts/debian-root" --exclude ./dev --exclude ./proc --create . |
    engine import - docker.io/library/debian:bookworm-slim

follow install.md 'A container'
value >/dev/null # It answers.
curl --silent --show-error http://127.0.0.1:2379/v2/keys/message -XPUT -d value=kept
engine healthcheck run netcd
engine exec netcd etcd --version
engine exec netcd etcdctl endpoint health
engine exec netcd etcdctl snapshot save /var/lib/etcd/snapshot.db
engine exec netcd etcdutl --write-out=table snapshot status /var/lib/etcd/snapshot.db
engine exec netcd rm /var/lib/etcd/snapshot.db

# A new container goes on with the volume.
engine stop netcd
expect 0 "$(engine inspect --format '{{.State.ExitCode}}' netcd)"
if engine healthcheck run netcd; then
    echo "healthy, although nothing runs"
    exit 1
fi
engine rm netcd
docker run --name netcd --volume netcd:/var/lib/etcd netcd
expect kept "$(value)"

engine rm --force netcd
. "$3/static-pod.sh"
run_static_pod "$repository/tests/Netcd.EndToEnd.Tests/Installing/kubeadm-etcd.yaml"
