"""Gives each machine a network namespace. The namespace of the search routes between them, and has no other link."""
import itertools
import subprocess
from pathlib import Path

NUMBERS = itertools.count()


def ip(*commands: str, namespace: str | None = None) -> None:
    subprocess.run(["ip", *(["-netns", namespace] if namespace else []), "-batch", "-"], input="\n".join(commands), text=True, check=True)


def become_router() -> None:
    Path("/proc/sys/net/ipv4/ip_forward").write_text("1")
    ip("link set lo up", "netns add first")  # The first one mounts /run/netns, which two must not do at once.


class Link:
    """Connects one machine to the router."""

    def __init__(self) -> None:
        number = next(NUMBERS)
        subnet = f"10.{number // 256 % 256}.{number % 256}"
        self.name = f"machine{number}"
        self.address = f"{subnet}.2"
        self.launcher = ["nsenter", f"--net=/run/netns/{self.name}"]
        ip(f"netns add {self.name}", f"link add name {self.name} up type veth peer name eth0 netns {self.name}",
           f"address add {subnet}.1/24 dev {self.name}")
        ip("link set lo up", "link set eth0 up", f"address add {self.address}/24 dev eth0", f"route add default via {subnet}.1",
           namespace=self.name)

    def set_cut(self, other: "Link", is_cut: bool) -> None:
        """Drops the packets between two machines, or stops doing so. Clients still reach both."""
        verb = "add" if is_cut else "delete"
        ip(f"rule {verb} iif {self.name} to {other.address} blackhole", f"rule {verb} iif {other.name} to {self.address} blackhole")

    def close(self) -> None:
        ip(f"netns delete {self.name}")
