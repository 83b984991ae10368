#!/bin/bash
# Runs a package that stands for etcd with RHEL 8's glibc and OpenSSL release, on the default CPU of QEMU, which lacks SSE4 and AVX.
# Then installs and removes the RPM. Run "eng/package.sh rpm linux-x64-baseline" first. Needs root, micromamba, qemu-user and rpm.
set -eu -o pipefail
cd "$(dirname "$0")/.."
sysroot=$(eng/sysroot.sh x86_64) artifacts=$PWD/artifacts
if [ -z "${NETCD_IN_NAMESPACE:-}" ]; then
    eng/debian-root.sh
    [ -d artifacts/openssl-1.1 ] ||
        micromamba create --yes --quiet --prefix "$artifacts/openssl-1.1" --override-channels --channel conda-forge openssl=1.1.1
    NETCD_IN_NAMESPACE=1 exec unshare --net eng/old-linux.sh
fi

ip link set lo up
work=$(mktemp -d) members=()
trap 'kill -9 "${members[@]}" || true; wait 2>/dev/null; rm -rf "$work"' EXIT
trap 'echo "old-linux: line $LINENO failed" >&2; tail "$work"/*.log >&2' ERR
cd "$work"
tarballs=("$artifacts"/packages/etcd-v*-linux-amd64.tar.gz)
tar -xf "${tarballs[0]}" --strip-components 1
old=(qemu-x86_64 -cpu qemu64 -L "$sysroot" -E "LD_LIBRARY_PATH=$sysroot/lib64:$artifacts/openssl-1.1/lib")

start() {
    "${old[@]}" ./etcd --config-file "certs/members/n$1/netcd.yml" 2>>"n$1.log" &
    members[$1]=$!
}

ctl() { # member, command
    "${old[@]}" ./etcdctl --endpoints "https://127.0.0.1:2${1}379" --dial-timeout 2m --command-timeout 2m \
        --cacert certs/clients/root/client-ca.pem --cert certs/clients/root/client.pem --key certs/clients/root/client-key.pem "${@:2}"
}

"${old[@]}" ./netcdctl cert init --initial-cluster n1=https://127.0.0.1:21380,n2=https://127.0.0.1:22380,n3=https://127.0.0.1:23380 >cert.log
[ -d certs/clients/root ] || "${old[@]}" ./netcdctl cert add-client root >>cert.log
openssl rand -hex 32 >key
for n in 1 2 3; do
    printf 'election-timeout: 5000\nbackup-url: %s\nbackup-key-file: %s\n' "$work/backup" "$work/key" >>"certs/members/n$n/netcd.yml"
    start "$n"
done
ctl 1 put key value
grep -q 'libc-2\.28\.so' "/proc/${members[1]}/maps"
grep -q 'libssl\.so\.1\.1' "/proc/${members[1]}/maps"
kill -9 "${members[2]}"
wait "${members[2]}" 2>/dev/null || true
start 2
[ "$(ctl 2 get key --print-value-only)" = value ]
ctl 3 snapshot save saved.db
"${old[@]}" ./etcdutl snapshot restore saved.db --data-dir restored
./netcdctl archive verify --backup-url backup --backup-key-file key # With this machine's CPU and libraries.

# Debian has no RPM of the dependencies.
cp -a "$artifacts/debian-root" root
rpm --root "$work/root" --install --nodeps "$artifacts"/packages/netcd-*.x86_64.rpm
[ "$(chroot root stat --format '%U %a' /var/lib/etcd)" = 'etcd 700' ]
"${old[@]}" root/usr/bin/netcd --version
rpm --root "$work/root" --erase netcd
[ -d root/var/lib/etcd ]
[ ! -e root/usr/bin/netcd ]
echo "old-linux: passed"
