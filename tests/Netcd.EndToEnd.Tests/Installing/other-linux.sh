#!/bin/bash
# On a new machine: installs the files of the tarball by hand.
set -eu -o pipefail
. /test/manual.sh
trap 'status=$?; [ $status = 0 ] || journalctl --no-pager --lines 50 --unit netcd' EXIT
cd ~
mkdir artifacts
cp -r /repository/artifacts/packages artifacts

follow install.md 'Build the packages'
follow install.md 'The file alone'
rm -r netcd-*-linux-x64 # Each section unpacks what it needs.
follow install.md 'A service on another Linux'
curl --silent --show-error http://127.0.0.1:2379/v2/keys/message -XPUT -d value=kept
netcd-*-linux-x64/healthy
systemctl restart netcd
expect kept "$(value)"
systemctl stop netcd
if netcd-*-linux-x64/healthy; then
    echo "healthy, although nothing runs"
    exit 1
fi

follow install.md 'A drop-in package for etcd'
expect 'etcdutl version: 3.6.14' "$(etcdutl version | sed -n 1p)"
