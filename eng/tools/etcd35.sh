#!/bin/sh
# Unpacks etcd, etcdctl and etcdutl 3.5 into artifacts/etcd-3.5 for the tests. Does nothing when they are there.
# Takes them from the first of these Debian suites that has a 3.5, at the mirror that apt is set up with:
#   eng/tools/etcd35.sh [SUITE...]    default: forky, which is testing and moves on, then trixie, which is stable
# Installs nothing and needs no root.
set -eu
cd "$(dirname "$0")/../.."
[ $# -gt 0 ] || set -- forky trixie
target=$PWD/artifacts/etcd-3.5
[ ! -d "$target" ] || exit 0

fail() {
    echo "etcd35: $1. Or put etcd, etcdctl and etcdutl 3.5.16 or a later 3.5 into $target." >&2
    exit 1
}

command -v apt-get >/dev/null || fail "apt-get is missing: use a Debian machine"

work=$target.new
apt_get_suite=$PWD/eng/tools/apt-get-suite.sh

unpack() { # suite
    { "$apt_get_suite" "$work" "$1" update && "$apt_get_suite" "$work" "$1" download etcd-server etcd-client; } || return 1
    for package in ./*.deb; do
        dpkg-deb --extract "$package" . || return 1
    done

    usr/bin/etcd --version | grep -q '^etcd Version: 3\.5\.' # Also fails if it needs a newer C library.
}

for suite; do
    rm -rf "$work"
    mkdir -p "$work"
    if (cd "$work" && unpack "$suite"); then
        mv "$work/usr/bin" "$target"
        rm -rf "$work"
        exit 0
    fi

    echo "etcd35: Debian $suite has no etcd 3.5 that runs here" >&2
done
fail "none of the suites $* has one"
