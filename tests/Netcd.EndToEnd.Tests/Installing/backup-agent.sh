#!/bin/bash
# On a new Debian with the service of etcd: the agent's unit backs etcd up, leaves its service alone, and replaces a frozen agent.
set -eu -o pipefail
. /test/manual.sh
trap '[ $? = 0 ] || journalctl --no-pager --lines 50 --unit netcd-backup-agent' EXIT
cd ~
apt install /srv/etcd-*.deb /repository/artifacts/packages/netcd_*_amd64.deb
systemctl start etcd
main() { systemctl show --property MainPID --value "$1"; }
healthy() { curl --silent --fail --max-time 2 --retry 90 --retry-delay 1 --retry-all-errors http://127.0.0.1:2482/health; }
etcd=$(main etcd)

follow backup-agent.md 'Run it as a service'
systemd-analyze verify --man=no netcd-backup-agent.service
healthy
frozen=$(main netcd-backup-agent)
kill -STOP "$frozen"
ETCDCTL_API=3 etcdctl put message meanwhile
healthy
[ "$frozen" != "$(main netcd-backup-agent)" ]
netcdctl archive changes message --backup-url /mnt/netcd-backup | grep 'PUT message'

apt remove netcd
expect inactive "$(systemctl is-active netcd-backup-agent)"
expect "$etcd" "$(main etcd)"
