"""A real node in an emulated machine: Debian's kernel, systemd and containerd, and a kubelet. CoreDNS runs beside the control plane."""

import base64
import contextlib
import gzip
import os
import shlex
import socket
import subprocess
from pathlib import Path

from api import Api
from images import write_images
from machine import DEADLINE_SECONDS, ETCD, KUBERNETES, REPOSITORY, Machine, ProofError, commands_below, require, wait_until

GATEWAY, ADDRESS = "198.51.100.1", "198.51.100.2"
POD_SUBNET, SERVICE_SUBNET = "203.0.113.0/25", "203.0.113.128/25"
ROOT = REPOSITORY / "artifacts/node-root"

# Without what is slow in emulation: string instructions, five levels of pages, hardening, and any clock but the TSC.
EMULATION = ("-accel", "tcg,tb-size=1024", "-cpu", "max,-la57,-erms,-fsrm,-smap,-smep,-pku")
KVM = ("-accel", "kvm", *EMULATION)  # QEMU takes the first accelerator that works.
KERNEL_FLAGS = ("root=/dev/vda rw console=ttyS0 net.ifnames=0 quiet mitigations=off init_on_alloc=0 hardened_usercopy=off norandmaps "
                "apparmor=0 audit=0 tsc=reliable")

# It caches for 30 s, as under kubeadm.
COREFILE = f""".:53 {{
    bind {GATEWAY}
    hosts {{
        {GATEWAY} host.example.com
        {ADDRESS} node.example.com
        fallthrough
    }}
    kubernetes cluster.local in-addr.arpa {{
        kubeconfig kubernetes/super-admin.conf
        pods insecure
        ttl 30
    }}
    cache 30
}}
"""

# It takes minutes in the machine.
IMPORT_IMAGES = """
    mount -t tmpfs tmpfs /run
    printf '%s\\n' 'version = 2' 'disabled_plugins = ["io.containerd.grpc.v1.cri"]' >/run/containerd.toml
    containerd --config /run/containerd.toml --log-level fatal &
    ctr --namespace k8s.io image import /srv/images.tar >/dev/null
    kill $! && wait && rm /srv/images.tar"""


def can_use_kvm() -> bool:
    """Without the CPU's support, /dev/kvm may still exist, as with PVM, but Debian's kernel does not boot on it."""
    return os.access("/dev/kvm", os.W_OK) and not {"vmx", "svm"}.isdisjoint(Path("/proc/cpuinfo").read_text().split())


class Node:
    """Needs network and mount namespaces of its own. Writes console.log, shell.log with the commands, and journal.log."""

    def __init__(self, control_plane: Machine, api: Api, work: Path) -> None:
        self._api, self.work = api, work
        self._boot = ""
        work.mkdir()
        self._make_disk(control_plane)
        subprocess.run(["sh", "-ec", f"""
            ip tuntap add tap0 mode tap && ip address add {GATEWAY}/24 dev tap0 && ip link set tap0 up
            ip route add {POD_SUBNET} via {ADDRESS}
            printf '%s\\n' '{GATEWAY} host.example.com' '{ADDRESS} node.example.com' >>/etc/hosts"""], check=True)
        (control_plane.home / "Corefile").write_text(COREFILE)
        with (work / "coredns.log").open("wb") as log:
            self._dns = subprocess.Popen([KUBERNETES / "coredns"], cwd=control_plane.home, stdout=log, stderr=log)
        self._qemu = subprocess.Popen([
            "qemu-system-x86_64", *(KVM if can_use_kvm() else EMULATION), "-smp", "2", "-m", "4096", "-nodefaults",
            "-display", "none", "-serial", "file:console.log", "-monitor", "unix:monitor,server,nowait",
            "-drive", "file=disk,format=raw,if=virtio,cache=unsafe",  # A reset loses the guest's page cache, and the host never fails.
            "-netdev", "tap,id=cable,ifname=tap0,script=no,downscript=no", "-device", "virtio-net-pci,netdev=cable",
            "-kernel", ROOT / "vmlinuz", "-initrd", ROOT / "initrd.img", "-append", KERNEL_FLAGS], cwd=work, stdin=subprocess.DEVNULL)

    def join(self) -> None:
        self.wait_for_boot()

        def is_schedulable() -> bool:
            return any(not node["spec"].get("taints") and {"type": "Ready", "status": "True"}.items() <= condition.items()
                       for node in self._api.call("GET", "/api/v1/nodes")["items"] for condition in node["status"]["conditions"])

        wait_until("the node to be ready", is_schedulable)
        self._api.call("POST", "/apis/storage.k8s.io/v1/storageclasses", {
            "metadata": {"name": "local", "annotations": {"storageclass.kubernetes.io/is-default-class": "true"}},
            "provisioner": "kubernetes.io/no-provisioner", "volumeBindingMode": "WaitForFirstConsumer"})

    def add_volumes(self, count: int, claim: dict[str, str] | None = None) -> list[str]:
        """Adds empty local volumes, each for one use, and returns their folders."""
        folders = self.shell(f"mkdir -p /srv/volumes && for _ in $(seq {count}); do mktemp -d /srv/volumes/XXXXXX; done; sync").split()
        everywhere = {"nodeSelectorTerms": [{"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "Exists"}]}]}
        for folder in folders:
            self._api.call("POST", "/api/v1/persistentvolumes", {"metadata": {"generateName": "local-"}, "spec": {
                "capacity": {"storage": "8Gi"}, "accessModes": ["ReadWriteOnce", "ReadWriteMany"], "storageClassName": "local",
                "local": {"path": folder}, "nodeAffinity": {"required": everywhere}, "claimRef": claim}})
        return folders

    def shell(self, script: str, is_logged: bool = True) -> str:
        """Runs commands in the machine as root, and returns their output."""
        try:
            with socket.create_connection((ADDRESS, 2000), timeout=10) as connection:
                connection.settimeout(2 * DEADLINE_SECONDS)
                connection.sendall(f"cd /root; bash -euc {shlex.quote(script)} </dev/null; printf '\\n%s' $?; exit\n".encode())
                output, _, code = connection.makefile(errors="replace").read().rpartition("\n")
        except TimeoutError as late:
            raise ProofError(f"node: commands did not finish:\n{script}") from late
        with (self.work / "shell.log").open("a") as log:
            log.write(f"$ {script}\n{output}\n" if is_logged else "")
        require(code == "0", f"node: a command failed:\n{script if is_logged else ''}\n{output[-2000:]}")
        return output

    def put(self, source: Path, target: str) -> None:
        """Copies a small file into the machine."""
        self.shell(f"echo {base64.b64encode(gzip.compress(source.read_bytes())).decode()} | base64 -d | gunzip >{target}", is_logged=False)

    def follow(self, heading: str) -> None:
        self.shell(f"export ADDRESS={ADDRESS}\n{commands_below(heading)}")

    def monitor(self, command: str) -> None:
        with socket.socket(socket.AF_UNIX) as connection:
            connection.connect(os.path.relpath(self.work / "monitor"))  # The path of a socket is short.
            connection.sendall(command.encode() + b"\n")
            received = b""
            while received.count(b"(qemu)") < 2 and (more := connection.recv(4096)):
                received += more

    def wait_for_boot(self) -> None:
        def has_booted() -> bool:
            require(self._qemu.poll() is None, f"QEMU exited with code {self._qemu.returncode}")
            try:
                former, self._boot = self._boot, self.shell("cat /proc/sys/kernel/random/boot_id")
            except (OSError, ProofError):
                return False
            return self._boot != former

        wait_until("the machine to boot", has_booted)

    def stop(self) -> None:
        with contextlib.suppress(OSError, ProofError):  # The machine may be down.
            (self.work / "journal.log").write_text(self.shell("journalctl --no-pager", is_logged=False))
        for process in (self._qemu, self._dns):
            process.kill()
            process.wait()
        (self.work / "disk").unlink()

    def _make_disk(self, control_plane: Machine) -> None:
        subprocess.run(["sh", "-ec", f"""
            cp --archive {ROOT} root && mount --bind root root
            cp {KUBERNETES}/kubelet {KUBERNETES}/kubeadm {ETCD}/etcdctl root/usr/bin
            cp {control_plane.config}/super-admin.conf root/etc/kubernetes/kubelet.conf
            cp {control_plane.config}/pki/ca.crt root/etc/kubernetes/client-ca.crt
            cp {os.environ['NETCD_DEBIAN_PACKAGE']} root/srv/netcd.deb
            chroot root dpkg --install /srv/netcd.deb >/dev/null"""], cwd=self.work, check=True)
        write_images(self.work / "root/srv/images.tar", self.work)
        subprocess.run(["unshare", "--mount", "--pid", "--fork", "--mount-proc", "--root", "root", "sh", "-ec", IMPORT_IMAGES],
                       cwd=self.work, check=True)
        subprocess.run(["sh", "-ec", "mkfs.ext4 -q -E lazy_itable_init=0 -d root disk 16G >/dev/null && umount root && rm -r root images"],
                       cwd=self.work, check=True)
