"""Runs containers from netcd's image with runc, each in a network namespace of its own on one bridge."""

import itertools
import json
import os
import subprocess
from dataclasses import dataclass, field
from pathlib import Path

SUBNET = "10.244.0"


def run(*command: str | Path) -> str:
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


@dataclass
class Process:
    arguments: list[str]
    variables: dict[str, str]
    user: int
    group: int
    # Sources by destination, and whether they are read-only.
    mounts: dict[str, tuple[Path, bool]] = field(default_factory=dict)


class Runtime:
    """Needs mount and network namespaces of its own. Names resolve through one hosts file, here and in all containers."""

    def __init__(self, image: Path, work: Path) -> None:
        self._work = work
        self._numbers = itertools.count(2)
        self._names: dict[str, str] = {}
        self._hosts = work / "hosts"
        self._known_hosts = Path("/etc/hosts").read_text()
        work.mkdir(parents=True)
        self._hosts.write_text(self._known_hosts)
        run("skopeo", "copy", "--quiet", f"oci-archive:{image}", f"oci:{work}/layout:image")
        run("umoci", "unpack", "--image", f"{work}/layout:image", work / "image")
        self._spec = (work / "image/config.json").read_text()
        run("sh", "-ec", f"""
            mount --bind {self._hosts} /etc/hosts
            mkdir -p /run/netns && mount -t tmpfs tmpfs /run/netns
            ip link add pods type bridge && ip address add {SUBNET}.1/24 dev pods && ip link set pods up""")

    def add_host(self, name: str) -> str:
        """Gives a name a new network namespace with a new address, and returns that."""
        address = f"{SUBNET}.{next(self._numbers)}"
        link = "v" + address.rpartition(".")[2]
        run("sh", "-ec", f"""
            ip netns add {address}
            ip link add {link} type veth peer name eth0 netns {address} && ip link set {link} master pods up
            ip -n {address} address add {address}/24 dev eth0 && ip -n {address} link set eth0 up && ip -n {address} link set lo up
            ip -n {address} route add default via {SUBNET}.1""")
        self._names[name] = address
        self._write_hosts()
        return address

    def remove_host(self, name: str) -> None:
        run("ip", "netns", "delete", self._names.pop(name))
        self._write_hosts()

    def start(self, host: str, process: Process, log: Path) -> "Container":
        """Starts a process without privileges, on a read-only root."""
        spec = json.loads(self._spec)
        name = f"netcd-{os.urandom(6).hex()}"
        spec["root"] = {"path": str(self._work / "image/rootfs"), "readonly": True}
        spec["process"] |= {
            "terminal": False, "args": process.arguments, "user": {"uid": process.user, "gid": process.group}, "capabilities": {},
            "noNewPrivileges": True, "rlimits": [{"type": "RLIMIT_NOFILE", "soft": 4096, "hard": 4096}],
            "env": [*spec["process"]["env"], *(f"{name}={value}" for name, value in process.variables.items())],
        }
        spec["mounts"] = [mount for mount in spec["mounts"] if not mount["destination"].startswith("/sys")] + [
            {"destination": destination, "source": str(source), "type": "bind", "options": ["rbind", "ro" if is_read_only else "rw"]}
            for destination, (source, is_read_only) in (process.mounts | {"/etc/hosts": (self._hosts, True)}).items()]
        spec["linux"]["namespaces"] = [
            *({"type": kind} for kind in ("pid", "ipc", "uts", "mount")), {"type": "network", "path": f"/run/netns/{self._names[host]}"}]
        bundle = self._work / name
        bundle.mkdir()
        (bundle / "config.json").write_text(json.dumps(spec))
        return Container(["runc", "--root", str(self._work / "state")], name, bundle, log)

    def _write_hosts(self) -> None:
        """In place, since the file is mounted. It never shrinks, so a lookup meanwhile misses no name."""
        with self._hosts.open("r+") as file:
            file.write((self._known_hosts + "".join(f"{address} {name}\n" for name, address in self._names.items())).ljust(8192))


class Container:
    def __init__(self, runc: list[str], name: str, bundle: Path, log: Path) -> None:
        self._runc, self._name = runc, name
        with log.open("ab") as output:
            self._process = subprocess.Popen(
                [*runc, "run", "--bundle", str(bundle), name], stdin=subprocess.DEVNULL, stdout=output, stderr=output)

    def exit_code(self) -> int | None:
        return self._process.poll()

    def signal(self, name: str) -> None:
        subprocess.run([*self._runc, "kill", self._name, name], capture_output=True)

    def execute(self, *command: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([*self._runc, "exec", self._name, *command], stdin=subprocess.DEVNULL, capture_output=True, text=True)

    def remove(self) -> None:
        subprocess.run([*self._runc, "delete", "--force", self._name], capture_output=True)
        self._process.wait()
