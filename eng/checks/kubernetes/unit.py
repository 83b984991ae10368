"""The systemd unit of the Debian package, on a machine that boots with a wrong clock and a late network."""

import json
import os
import re
import subprocess
import time
from typing import Any

from machine import require, wait_until
from node import Node
from scenario import report

CLUSTER = "n1=https://host.example.com:21380,n2=https://host.example.com:22380,n3=https://node.example.com:2380"
HOST, NODE = "https://host.example.com:21379,https://host.example.com:22379", "https://node.example.com:2379"
TTL_SECONDS = 3600
DAY_SECONDS = 24 * 3600


class Cluster:
    """Two members beside the machine and one in it, with mutual TLS. They know each other by name."""

    def __init__(self, node: Node) -> None:
        self._work = work = node.work.parent / "unit"
        work.mkdir()
        subprocess.run(["sh", "-ec", f"""
            "$NETCDCTL_PROGRAM" cert init --initial-cluster {CLUSTER} && "$NETCDCTL_PROGRAM" cert add-client root
            printf 'heartbeat-interval: 500\\nelection-timeout: 5000\\n' | tee -a certs/members/*/netcd.yml
            sed -i "s|/etc/netcd|$PWD/certs/members|; s|/var/lib/etcd|$PWD|" certs/members/n[12]/netcd.yml
            tar -cf n3.tar -C certs/members n3"""], cwd=work, check=True, stdout=subprocess.DEVNULL)
        self._members = []
        for name in ("n1", "n2"):
            with (work / f"{name}.log").open("wb") as log:
                self._members.append(subprocess.Popen(
                    [os.environ["NETCD_PROGRAM"], "--config-file", f"certs/members/{name}/netcd.yml"], cwd=work, stderr=log))
        node.put(work / "n3.tar", "n3.tar")
        node.shell("""
            mkdir -p /etc/netcd && tar -xf n3.tar -C /etc/netcd && chown -R etcd: /etc/netcd/n3 /var/lib/etcd
            echo ETCD_CONFIG_FILE=/etc/netcd/n3/netcd.yml >>/etc/default/netcd
            systemctl enable --now netcd""")

    def run(self, endpoints: str, *arguments: str, api: int = 3) -> Any:
        """Returns None if the command fails."""
        flags = ["--cacert", "client-ca.pem", "--cert", "client.pem", "--key", "client-key.pem", "--endpoints", endpoints]
        flags += ["--write-out", "json", "--dial-timeout", "10s"] if api == 3 else ["--output", "json", "--no-sync", "--timeout", "10s"]
        done = subprocess.run([os.environ["NETCDCTL_PROGRAM"], *flags, *arguments], cwd=self._work / "certs/clients/root",
                              env=os.environ | {"ETCDCTL_API": str(api)}, capture_output=True, text=True)
        return json.loads(done.stdout if done.stdout.startswith(("{", "[")) else "{}") if done.returncode == 0 else None

    def stop(self) -> None:
        for member in self._members:
            member.kill()
            member.wait()


def boot_badly(node: Node) -> None:
    node.shell("""
        systemctl disable --now kubelet containerd
        echo ForwardToConsole=yes >>/etc/systemd/journald.conf""")
    cluster = Cluster(node)
    try:
        wait_until("a write in the machine", lambda: cluster.run(NODE, "put", "first", "x"))
        lease, granted_at = cluster.run(HOST, "lease", "grant", str(TTL_SECONDS))["ID"], time.monotonic()
        require(cluster.run(HOST, "put", "leased", "x", f"--lease={lease:x}"), "a put has failed")
        require(cluster.run(HOST, "set", "/timed", "x", f"--ttl={TTL_SECONDS}", api=2), "a v2 write has failed")
        for years in (-2, 2):
            reset_with_wrong_clock(node, cluster, years)
            member = cluster.run(NODE, "endpoint", "status")[0]["Status"]["header"]["member_id"]
            require(cluster.run(f"{HOST},{NODE}", "move-leader", f"{member:x}") is not None, "the member does not take the leadership")
            require(cluster.run(NODE, "put", "led", "x"), "a put to the new leader has failed")
            left = TTL_SECONDS - (time.monotonic() - granted_at)
            timed = cluster.run(NODE, "get", "--quorum", "/timed", api=2)
            require(timed and abs(timed["node"]["ttl"] - left) < 60, f"the v2 key has {left:.0f} s left, but is {timed}")
            leased = cluster.run(NODE, "lease", "timetolive", f"{lease:x}")
            require(leased and left - 60 < leased["ttl"] <= TTL_SECONDS + 60, f"the lease has {left:.0f} s left, but is {leased}")
            report(f"after a boot with the hardware clock {years:+} years off and without a network, the member leads, and keeps the TTLs")
    finally:
        cluster.stop()


def reset_with_wrong_clock(node: Node, cluster: Cluster, years: int) -> None:
    console = node.work / "console.log"
    wrong_time = time.strftime("%F %T", time.gmtime(time.time() + years * 365 * DAY_SECONDS))
    node.shell(f"hwclock --directisa --set --date '{wrong_time}' --noadjfile --utc && sync")
    offset = console.stat().st_size
    node.monitor("set_link cable off")
    node.monitor("system_reset")

    def wait_for_console(what: str, pattern: bytes) -> None:
        wait_until(what, lambda: re.search(pattern, console.read_bytes()[offset:]))

    key = f"missed{years}"
    wait_until("a write without the machine", lambda: cluster.run(HOST, "put", key, "x"))
    wait_for_console("a start without a network", rb"netcd\[")
    node.monitor("set_link cable on")
    node.wait_for_boot()
    # systemd advances an earlier clock to the day of its own build.
    require(abs(int(node.shell("date +%s")) - time.time()) > 2 * DAY_SECONDS, "the machine's clock is right")
    wait_for_console("the member to name the clock", rb"netcd\[.*clock")
    node.shell(f"date --set @{time.time()}")
    wait_until("the member to catch up", lambda: (cluster.run(NODE, "get", key) or {}).get("count") == 1)
    wait_until("an active unit", lambda: node.shell("systemctl is-active netcd || true").strip() == "active")
