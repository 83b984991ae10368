#!/bin/sh
# Makes a new Debian in artifacts/debian-root, on which tests install netcd as operators do. Does nothing when it is there.
# Needs root, debootstrap and Debian's packages.
set -eu
cd "$(dirname "$0")/.."
root=artifacts/debian-root
[ ! -d "$root" ] || exit 0
# Debian's packages move on, so a copy serves for one week.
key=$(date +%G-%V)-$(dpkg --print-architecture)-$(sha256sum <eng/debian-root.sh | cut -c 1-16)
! eng/tools/cache.sh get debian "$key" "$root" || exit 0

rm -rf "$root.new"
mkdir -p "$root.new"
debootstrap --variant=minbase --include=adduser,ca-certificates,curl,libssl3,systemd-sysv bookworm "$root.new" >"$root.log" ||
    { tail -n 20 "$root.log" >&2; exit 1; }
rm "$root.new"/var/cache/apt/archives/*.deb
# For tests that move from it.
(cd "$root.new/srv" && apt-get -qq -o APT::Sandbox::User=root download etcd-server etcd-client)
# The installer of Debian writes it.
printf '127.0.0.1\tlocalhost\n' >"$root.new/etc/hosts"
# Nobody is there to answer.
echo 'APT::Get::Assume-Yes "true";' >"$root.new/etc/apt/apt.conf.d/assume-yes"
echo force-confdef >"$root.new/etc/dpkg/dpkg.cfg.d/assume-default"
eng/tools/cache.sh put debian "$key" "$root.new" 1 || true
mv "$root.new" "$root"
