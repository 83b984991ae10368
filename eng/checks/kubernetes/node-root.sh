#!/bin/sh
# Makes the files of the emulated machine in artifacts/node-root: Debian with its kernel, systemd and containerd, and the units of a node.
# The packages are installed once. Needs root.
set -eu
cd "$(dirname "$0")/../../.."
root=artifacts/node-root

if [ ! -d "$root" ]; then
    eng/debian-root.sh
    rm -rf "$root.new"
    cp -a artifacts/debian-root "$root.new"
    apt="eng/tools/apt-get-suite.sh $PWD/$root.new/srv/apt bookworm -o Dir::State::status=$PWD/$root.new/var/lib/dpkg/status"
    $apt update
    $apt install --download-only --no-install-recommends \
        linux-image-cloud-amd64 containerd containernetworking-plugins dbus iproute2 iptables procps socat util-linux-extra
    chroot "$root.new" sh -c 'DEBIAN_FRONTEND=noninteractive apt-get -qq -o Dpkg::Options::=--force-unsafe-io --no-install-recommends \
        install /srv/apt/archives/*.deb' >"$root.log" 2>&1 || { tail -n 20 "$root.log" >&2; exit 1; }
    rm -rf "$root.new/srv/apt"
    mv "$root.new" "$root"
fi

write() { # path in the machine
    install -D -m 644 /dev/stdin "$root$1"
}

echo node | write /etc/hostname
echo 'nameserver 198.51.100.1' | write /etc/resolv.conf
write /etc/systemd/network/node.network <<'END'
[Match]
Name=eth0
[Network]
Address=198.51.100.2/24
Gateway=198.51.100.1
LinkLocalAddressing=no
END
write /etc/systemd/system/systemd-networkd-wait-online.service.d/timeout.conf <<'END'
[Service]
ExecStart=
ExecStart=/lib/systemd/systemd-networkd-wait-online --timeout=15
END

# The machine's only neighbour is the check, in a network namespace without a way out.
write /etc/systemd/system/shell.service <<'END'
[Service]
ExecStart=socat -t 3600 TCP-LISTEN:2000,fork,reuseaddr EXEC:bash,stderr
[Install]
WantedBy=multi-user.target
END

# There is no kube-proxy, so one rule leads to the API server.
write /etc/systemd/system/kubelet.service <<'END'
[Unit]
After=containerd.service network-online.target
Wants=containerd.service network-online.target
[Service]
ExecStartPre=iptables-legacy -t nat -A PREROUTING -d 203.0.113.129 -p tcp -j DNAT --to-destination 192.0.2.1:6443
ExecStart=/usr/bin/kubelet --config /etc/kubernetes/kubelet.yaml --kubeconfig /etc/kubernetes/kubelet.conf --node-ip 198.51.100.2 \
    --housekeeping-interval 2m
Restart=always
[Install]
WantedBy=multi-user.target
END
for service in containerd kubelet; do # Threads that spin take the emulated CPUs from the pods.
    printf '[Service]\nEnvironment=GOMAXPROCS=1 GOGC=400\n' | write "/etc/systemd/system/$service.service.d/go.conf"
done
# CNI does not sync its results. A pod whose file a reset has emptied never starts again: containerd's issue 8197.
write /etc/systemd/system/containerd.service.d/cni.conf <<'END'
[Service]
ExecStartPre=-find /var/lib/cni/results -type f -empty -print -delete
END
write /etc/kubernetes/kubelet.yaml <<'END'
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {x509: {clientCAFile: /etc/kubernetes/client-ca.crt}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
cgroupDriver: systemd
clusterDNS: [198.51.100.1]
clusterDomain: cluster.local
makeIPTablesUtilChains: false
runtimeRequestTimeout: 10m
staticPodPath: /etc/kubernetes/manifests
END
write /etc/containerd/config.toml <<'END'
version = 2
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "registry.example.com/pause:1"
cni.bin_dir = "/usr/lib/cni"
containerd.runtimes.runc = {runtime_type = "io.containerd.runc.v2", options = {SystemdCgroup = true}}
END
write /etc/cni/net.d/pods.conf <<'END'
{"cniVersion": "0.4.0", "name": "pods", "type": "bridge", "isDefaultGateway": true, "ipam": {"type": "host-local", "subnet": "203.0.113.0/25"}}
END
mkdir -p "$root/etc/kubernetes/manifests"
systemctl --quiet --root "$root" enable containerd kubelet shell systemd-networkd
systemctl --quiet --root "$root" mask apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer e2scrub_all.timer fstrim.timer
