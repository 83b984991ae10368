#!/bin/bash
# Runs a package that stands for etcd with RHEL 8's glibc and OpenSSL release, on the oldest CPU that .NET supports, which lacks AVX.
# Then runs it where only OpenSSL 4 is installed, also with ML-DSA keys, and installs and removes the RPM.
# Run "eng/package.sh rpm linux-x64-baseline" first. Needs root, micromamba, qemu-user and rpm.
set -Eeu -o pipefail
cd "$(dirname "$0")/../../.."
sysroot=$(eng/build/sysroot.sh x86_64) artifacts=$PWD/artifacts
if [ -z "${NETCD_IN_NAMESPACE:-}" ]; then
    eng/debian-root.sh
    for version in 1.1 4; do
        [ -d "artifacts/openssl-$version" ] || micromamba create --yes --quiet --prefix "$artifacts/openssl-$version" \
            --override-channels --channel conda-forge "openssl=$version"
    done
    NETCD_IN_NAMESPACE=1 exec unshare --net eng/checks/old-linux/run.sh
fi

ip link set lo up
work=$(mktemp -d) members=()
trap 'kill -9 "${members[@]}" 2>/dev/null || true; wait 2>/dev/null; rm -rf "$work"' EXIT
trap 'echo "old-linux: line $LINENO failed" >&2; tail "$work"/*/*.log >&2' ERR
cd "$work"
tarballs=("$artifacts"/packages/etcd-v*-linux-amd64.tar.gz)
tar -xf "${tarballs[0]}" --strip-components 1
old=(qemu-x86_64 -cpu Nehalem -L "$sysroot" -E "LD_LIBRARY_PATH=$sysroot/lib64:$artifacts/openssl-1.1/lib")

start() {
    "${host[@]}" ../etcd --config-file "certs/members/n$1/netcd.yml" 2>>"n$1.log" &
    members[$1]=$!
}

ctl() { # member, command
    "${host[@]}" ../etcdctl --endpoints "https://127.0.0.1:2${1}379" --dial-timeout 2m --command-timeout 2m \
        --cacert certs/clients/root/client-ca.pem --cert certs/clients/root/client.pem --key certs/clients/root/client-key.pem "${@:2}"
}

run_cluster() { # libraries that the members must have loaded
    mkdir "with-$1" && cd "with-$1"
    "${host[@]}" ../netcdctl cert init --initial-cluster \
        n1=https://127.0.0.1:21380,n2=https://127.0.0.1:22380,n3=https://127.0.0.1:23380 >cert.log
    [ -d certs/clients/root ] || "${host[@]}" ../netcdctl cert add-client root >>cert.log
    openssl rand -hex 32 >key
    for n in 1 2 3; do
        printf 'election-timeout: 5000\nbackup-url: %s\nbackup-key-file: %s\n' "$PWD/backup" "$PWD/key" >>"certs/members/n$n/netcd.yml"
        start "$n"
    done
    ctl 1 put key value
    for library; do
        grep -qF "$library" "/proc/${members[1]}/maps"
    done
    kill -9 "${members[2]}"
    wait "${members[2]}" 2>/dev/null || true
    start 2
    [ "$(ctl 2 get key --print-value-only)" = value ]
    ctl 3 snapshot save saved.db
    "${host[@]}" ../etcdutl snapshot restore saved.db --data-dir restored
    timeout 120 sh -c 'until grep -q "saved a base" n?.log; do sleep 0.1; done' # The writer first waits for its peers.
    ../netcdctl archive verify --backup-url backup --backup-key-file key # With this machine's CPU and libraries.
    kill -9 "${members[@]}"
    wait 2>/dev/null
    members=()
    cd ..
}

host=("${old[@]}")
run_cluster libssl.so.1.1 libc-2.28.so
# shellcheck disable=SC2016 # The inner shell expands them.
host=(unshare --mount bash -ec
    'for library in /usr/lib/*/libssl.so.[13]*; do mount --bind /dev/null "$library"; done; LD_LIBRARY_PATH=$0 exec "$@"'
    "$artifacts/openssl-4/lib")
run_cluster libssl.so.4

# The same with ML-DSA keys, in the form that Go writes, for the CA, the member and netcdctl.
mkdir ml-dsa && cd ml-dsa
request=("$artifacts/openssl-4/bin/openssl" req -quiet -x509 -newkey ML-DSA-65 -provparam ml-dsa.output_formats=seed-only -noenc -days 2)
"${request[@]}" -keyout ca.key -out ca.pem -subj /CN=ca
"${request[@]}" -keyout own.key -out own.pem -subj /CN=own -CA ca.pem -CAkey ca.key \
    -addext basicConstraints=CA:false -addext subjectAltName=IP:127.0.0.1
"${host[@]}" ../etcd --listen-client-urls https://127.0.0.1:21379 --advertise-client-urls https://127.0.0.1:21379 \
    --cert-file own.pem --key-file own.key --trusted-ca-file ca.pem --client-cert-auth 2>n1.log &
members=($!)
"${host[@]}" ../etcdctl --endpoints https://127.0.0.1:21379 --dial-timeout 2m --command-timeout 2m \
    --cacert ca.pem --cert own.pem --key own.key put key value
cd ..

# Debian has no RPM of the dependencies.
cp -a "$artifacts/debian-root" root
rpm --root "$work/root" --install --nodeps "$artifacts"/packages/netcd-*.x86_64.rpm
[ "$(chroot root stat --format '%U %a' /var/lib/etcd)" = 'etcd 700' ]
"${old[@]}" root/usr/bin/netcd --version
rpm --root "$work/root" --erase netcd
[ -d root/var/lib/etcd ]
[ ! -e root/usr/bin/netcd ]
if grep -a -A 20 'Process terminated' ./*/*.log; then exit 1; fi
echo "old-linux: passed"
