#!/bin/bash
# On a new Debian: installs the package, upgrades and downgrades it, removes it, and installs it again on the data that stayed.
set -eu -o pipefail
. /test/manual.sh
trap 'status=$?; [ $status = 0 ] || journalctl --no-pager --lines 50 --unit netcd' EXIT
cd ~
mkdir artifacts
cp -r /repository/artifacts/packages artifacts
(cd artifacts/packages && sha256sum --check --quiet SHA256SUMS)

follow install.md 'A service on Debian and Ubuntu'
systemd-analyze verify --man=no netcd.service
curl --silent --show-error http://127.0.0.1:2379/v2/keys/message -XPUT -d value=kept
expect kept "$(netcdctl get /message)"
expect etcd "$(stat --format %U /var/lib/etcd/default)"
expect "$(hostname)" "$(netcdctl member list | sed 's/.* name=\([^ ]*\) .*/\1/')"
. /usr/share/bash-completion/completions/netcdctl
complete -p netcdctl
[ -e /usr/share/doc/netcd/monitoring/prometheus.yml ]
[ -e /usr/share/doc/netcd/docs/runbooks.md ]

# What an operator changed survives an upgrade, which goes on with the new version.
echo 'ETCD_SNAPSHOT_COUNT=50000' >>/etc/default/netcd
package=$(echo artifacts/packages/netcd_*_amd64.deb)
dpkg-deb --raw-extract "$package" next
sed -i 's/^Version: .*/Version: 99.0/' next/DEBIAN/control
echo '# New in this version.' >>next/etc/default/netcd
dpkg-deb -Znone --root-owner-group --build next netcd_99.0_amd64.deb >/dev/null
before=$(systemctl show --property MainPID netcd)
apt install ./netcd_*_amd64.deb
[ "$before" != "$(systemctl show --property MainPID netcd)" ]
expect 99.0 "$(dpkg-query --show --showformat '${Version}' netcd)"
grep -q '^ETCD_SNAPSHOT_COUNT=50000$' /etc/default/netcd
expect kept "$(value)"

cp next/usr/bin/netcd .
follow upgrade.md Upgrade
rm netcd_99.0_amd64.deb
cp "$package" .
follow upgrade.md Downgrade
expect kept "$(value)"

apt remove netcd
expect inactive "$(systemctl is-active netcd || true)"
[ ! -e /usr/bin/netcd ]
grep -q '^ETCD_SNAPSHOT_COUNT=50000$' /etc/default/netcd
apt purge netcd
[ ! -e /etc/default/netcd ]
follow install.md 'A service on Debian and Ubuntu'
expect kept "$(value)"

# The next section of the page finds the user and the data there already.
follow install.md 'A service on another Linux'
expect kept "$(value)"
