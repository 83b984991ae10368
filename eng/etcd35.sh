#!/bin/sh
# Unpacks etcd, etcdctl and etcdutl 3.5 into artifacts/etcd-3.5 for the tests. Does nothing when they are there.
# Takes them from a newer Debian, at the mirror that apt is set up with. Installs nothing and needs no root.
set -eu
cd "$(dirname "$0")/.."
suite=forky # Earlier suites have an etcd that checks fewer permissions.
target=$PWD/artifacts/etcd-3.5
[ ! -d "$target" ] || exit 0

fail() {
    echo "etcd35: $1. Or put etcd, etcdctl and etcdutl 3.5.30 or a later 3.5 into $target." >&2
    exit 1
}

command -v apt-get >/dev/null || fail "apt-get is missing: use a Debian machine"
release=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
# shellcheck disable=SC2016 # apt expands it.
mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' "Release: $release" 'Component: main' | sed -n 1p)
[ -n "$mirror" ] || fail "apt has no source for Debian $release: add one"

work=$target.new
rm -rf "$work"
mkdir -p "$work/lists/partial"
cd "$work"
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $suite main" >sources.list
apt_get() {
    apt-get -qq -o "Dir::Etc::sourcelist=$work/sources.list" -o Dir::Etc::sourceparts=- -o "Dir::State::lists=$work/lists" \
        -o Dir::State::status=/dev/null -o "Dir::Cache=$work" -o Acquire::Languages=none -o "APT::Sandbox::User=$(id -un)" "$@"
}
{ apt_get update && apt_get download etcd-server etcd-client; } || fail "apt-get could not download etcd of Debian $suite: see above"
for package in ./*.deb; do
    dpkg-deb --extract "$package" .
done

version=$(usr/bin/etcd --version | sed -n 's/^etcd Version: //p')
{ dpkg --compare-versions "$version" ge 3.5.30 && dpkg --compare-versions "$version" lt 3.6; } ||
    fail "Debian $suite has etcd '$version': choose another suite in eng/etcd35.sh"
mv usr/bin "$target"
rm -rf "$work"
