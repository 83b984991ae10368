#!/bin/bash
# On a new Debian with the service of etcd: netcd takes its place, and gives it back.
set -eu -o pipefail
. /test/manual.sh
trap 'status=$?; [ $status = 0 ] || journalctl --no-pager --lines 50 --unit netcd --unit etcd' EXIT
cd ~
apt install /srv/etcd-*.deb
cat >>/etc/default/etcd <<SETTINGS
ETCD_ENABLE_V2=true
ETCD_ADVERTISE_CLIENT_URLS=http://localhost:2379
SETTINGS
systemctl restart etcd
curl --silent --show-error http://127.0.0.1:2379/v2/keys/message -XPUT -d value=of-etcd

cp /repository/artifacts/packages/netcd_*_amd64.deb .
follow migration.md 'From etcd'
expect "inactive active" "$(systemctl is-active etcd netcd | tr '\n' ' ' | sed 's/ $//')"
expect of-etcd "$(value)"
curl --silent --show-error http://127.0.0.1:2379/v2/keys/message -XPUT -d value=of-netcd

follow migration.md 'Back to etcd'
expect of-netcd "$(value)"

# Whichever is started stops the other.
systemctl start netcd
expect "inactive active" "$(systemctl is-active etcd netcd | tr '\n' ' ' | sed 's/ $//')"
