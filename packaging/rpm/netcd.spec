# eng/package.sh defines netcd_version, and netcd_root: the files of the Debian package.
%global __os_install_post %{nil}
%global _build_id_links none
%global _binary_payload w6.gzdio

Name: netcd
Version: %{netcd_version}
Release: 1
Summary: Replicated key-value store with etcd's v2 and v3 APIs
License: Apache-2.0
Requires: openssl-libs >= 1:1.1.1
Requires(pre): shadow-utils
Recommends: ca-certificates

%description
netcd stores a cluster's configuration and locks, replicated with Raft. etcd's
clients work unchanged, and it accepts the flags, variables and data directory
of etcd 2.3 to 3.7. Its client netcdctl has the v2 and v3 commands of etcdctl.

%install
mkdir -p %{buildroot}
cp -a %{netcd_root}/etc %{netcd_root}/usr %{buildroot}
cp -a %{netcd_root}/lib %{buildroot}/usr
mv %{buildroot}/usr/share/zsh/vendor-completions %{buildroot}/usr/share/zsh/site-functions
# The RPM of etcd has its settings elsewhere than Debian's package.
sed -i 's|/etc/default/etcd|/etc/etcd/etcd.conf|' %{buildroot}/usr/lib/systemd/system/netcd.service %{buildroot}/etc/default/netcd

%pre
getent group etcd >/dev/null || groupadd --system etcd
getent passwd etcd >/dev/null || useradd --system --gid etcd --home-dir /var/lib/etcd --shell /sbin/nologin etcd

%post
[ -e /var/lib/etcd ] || install --directory --mode 700 --owner etcd --group etcd /var/lib/etcd
[ ! -d /run/systemd/system ] || systemctl daemon-reload

%preun
[ "$1" != 0 ] || [ ! -d /run/systemd/system ] || systemctl disable --now --quiet netcd.service netcd-backup-agent.service

%postun
if [ -d /run/systemd/system ]; then
    systemctl daemon-reload
    [ "$1" = 0 ] || systemctl try-restart netcd.service netcd-backup-agent.service
fi

%files
%config(noreplace) /etc/default/netcd
/usr/bin/*
/usr/lib/systemd/system/netcd.service
/usr/lib/systemd/system/netcd-backup-agent.service
/usr/share/bash-completion/completions/netcdctl
/usr/share/fish/vendor_completions.d/netcdctl.fish
/usr/share/zsh/site-functions/_netcdctl
/usr/share/doc/netcd
/usr/share/man/man1/*
