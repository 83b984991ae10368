#!/usr/bin/python3
"""Counts the PostgreSQL primaries that Patroni demotes during a fault of its store, on netcd and on etcd at the same time.

Each trial has three new members, and at each member one primary for each Patroni release. PostgreSQL itself is never disturbed.
Needs root, Linux 5.19, and Debian's patroni and postgresql. See bench/patroni.md.
"""
import argparse
import json
import os
import random
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress
from http.client import HTTPConnection, HTTPException
from pathlib import Path
from typing import Any

DISK_FAULTS = Path(__file__).resolve().parent.parent / "tests/Netcd.TestKit/Disks/disk_faults.py"
SYNCS = "1"  # The kind of call, for that script.
STORES = ("netcd", "etcd")
CLIENT_PORTS = (12379, 22379, 32379)
TIMING = {"ttl": 30, "loop_wait": 10, "retry_timeout": 10}  # Patroni's defaults.
FAULT_SECONDS = TIMING["ttl"] + TIMING["loop_wait"]
AS_POSTGRES = ["setpriv", "--reuid", "postgres", "--regid", "postgres", "--init-groups", "--"]
# A trial's ports, mounts and processes end with its namespaces. The shell reaps PostgreSQL, which detaches from Patroni.
ISOLATED = ["unshare", "--net", "--ipc", "--pid", "--mount-proc", "--kill-child", "sh", "-c", 'ip link set lo up && "$@"; exit $?', "sh"]


def request(port: int, path: str, body: str | None = None) -> Any:
    """Returns None unless the status is 200."""
    with suppress(OSError, HTTPException), closing(HTTPConnection("127.0.0.1", port, timeout=5)) as connection:
        connection.request("POST" if body else "GET", path, body)
        response = connection.getresponse()
        return json.load(response) if response.status == 200 else None
    return None


def wait_for(port: int, path: str) -> None:
    deadline = time.monotonic() + 120
    while request(port, path) is None:
        if time.monotonic() > deadline:
            raise TimeoutError(f"{path} at port {port} keeps failing; see the logs")
        time.sleep(0.5)


def spawn(command: list[str], log: Path) -> subprocess.Popen[bytes]:
    with log.open("ab") as file:
        return subprocess.Popen(command, stdout=file, stderr=file)


def absolute(path: str) -> str:
    return os.path.abspath(path)


def postgres_programs() -> Path:
    return max(Path("/usr/lib/postgresql").glob("*/bin"), key=lambda folder: float(folder.parent.name))


def mount_disk(name: str) -> Path:
    subprocess.run(["mount", "--mkdir", "-t", "tmpfs", "-o", "size=200m", "tmpfs", name], check=True)
    return Path(name).absolute()


class Member:
    """A netcd or an etcd with default flags and a disk of its own."""

    def __init__(self, program: str, port: int, logs: Path) -> None:
        self.port, self.disk, self.log = port, mount_disk(f"member-{port}"), logs / f"member-{port}.log"
        self.rule = logs / f"member-{port}.rule"
        client, peer = f"http://127.0.0.1:{port}", f"http://127.0.0.1:{port + 1}"
        self.command = [
            sys.executable, "-IS", str(DISK_FAULTS), SYNCS, str(self.rule), program,
            "--name", f"m{port}", "--data-dir", f"{self.disk}/data",
            "--listen-client-urls", client, "--advertise-client-urls", client,
            "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
            "--initial-cluster", ",".join(f"m{other}=http://127.0.0.1:{other + 1}" for other in CLIENT_PORTS)]
        self.delay_syncs(0)
        self.process = spawn(self.command, self.log)

    def is_follower(self) -> bool:
        status = request(self.port, "/v3/maintenance/status", "{}")
        return bool(status["leader"] != status["header"]["member_id"])

    def kill(self) -> None:
        self.process.kill()

    def restart(self) -> None:
        self.process.terminate()
        self.process.wait(timeout=90)
        self.heal()
        wait_for(self.port, "/health")

    def delay_syncs(self, seconds: int) -> None:
        draft = self.rule.with_suffix(".new")
        draft.write_text(f"{SYNCS} {seconds} 0 ")
        draft.replace(self.rule)

    def fill_disk(self) -> None:
        """Also takes what the member has freed since the last call, as a runaway log file would."""
        with (self.disk / "filler").open("ab") as file, suppress(OSError):
            os.posix_fallocate(file.fileno(), file.tell(), shutil.disk_usage(self.disk).free)

    def heal(self) -> None:
        self.delay_syncs(0)
        (self.disk / "filler").unlink(missing_ok=True)
        if self.process.poll() is not None:
            self.process = spawn(self.command, self.log)


class Primary:
    """A Patroni cluster of one node. It knows all members, and uses the one in "url" until that fails."""

    def __init__(self, program: str, number: int, member: Member, logs: Path) -> None:
        self.program, self.rest_port, self.sql_port = program, 8008 + number, 5432 + number
        self.log = logs / f"patroni-{number}-at-{member.port}.log"
        disk = mount_disk(f"patroni-{number}")
        subprocess.run(["cp", "-a", "template", disk / "data"], check=True)
        rest, sql = f"127.0.0.1:{self.rest_port}", f"127.0.0.1:{self.sql_port}"
        (disk / "patroni.yml").write_text(json.dumps({
            "scope": f"cluster{number}", "name": "primary", "bootstrap": {"dcs": TIMING}, "watchdog": {"mode": "off"},
            "restapi": {"listen": rest, "connect_address": rest},
            "etcd3": {"url": f"http://127.0.0.1:{member.port}", "hosts": [f"http://127.0.0.1:{port}" for port in CLIENT_PORTS]},
            "postgresql": {
                "listen": sql, "connect_address": sql, "data_dir": f"{disk}/data", "pgpass": f"{disk}/pgpass",
                "bin_dir": str(postgres_programs()), "parameters": {"unix_socket_directories": "", "dynamic_shared_memory_type": "mmap"},
                "authentication": {"superuser": {"username": "postgres"}, "replication": {"username": "postgres"}}}}))
        spawn([*AS_POSTGRES, sys.executable, program, f"{disk}/patroni.yml"], self.log)

    def keep_committing(self) -> None:
        """Patroni writes to the store in each cycle only if PostgreSQL's WAL has grown."""
        psql = f"{postgres_programs()}/psql -h 127.0.0.1 -p {self.sql_port} -U postgres"
        spawn(["sh", "-c", rf"echo 'select txid_current() \watch 2' | {psql}"], self.log.with_suffix(".commits"))

    def was_demoted(self) -> bool:
        return "demoting self" in self.log.read_text().lower()


def hold(members: list[Member], fault: Callable[[Member], None]) -> None:
    for _ in range(FAULT_SECONDS):
        for member in members:
            fault(member)
        time.sleep(1)


def restart_in_turn(members: list[Member]) -> None:
    """Goes on for as long as the other faults, since a single pass may fit between two of Patroni's cycles."""
    end = time.monotonic() + FAULT_SECONDS
    while time.monotonic() < end:
        for member in members:
            member.restart()
            time.sleep(3)


FAULTS: dict[str, Callable[[list[Member]], None]] = {  # The first member is the leader.
    "kill": lambda members: hold(members[:1], Member.kill),
    "restart": restart_in_turn,
    "slow": lambda members: hold(members[:1], lambda member: member.delay_syncs(2)),
    "hang": lambda members: hold(members[:1], lambda member: member.delay_syncs(FAULT_SECONDS)),
    "slow-all": lambda members: hold(members, lambda member: member.delay_syncs(2)),
    "full": lambda members: hold(members[:1], Member.fill_disk),
    "full-all": lambda members: hold(members, Member.fill_disk),
}


def run_trial(program: str, patronis: list[str], fault: str, logs: str, offset_seconds: float) -> list[int]:
    """Returns the number of demoted primaries for each Patroni. Fails unless all are primaries again after the fault."""
    members = [Member(program, port, Path(logs)) for port in CLIENT_PORTS]
    primaries: list[Primary] = []
    for member in members:
        wait_for(member.port, "/health")
        for patroni in patronis:
            primaries.append(Primary(patroni, len(primaries), member, Path(logs)))
        time.sleep(TIMING["loop_wait"] / len(members))  # Spreads their cycles.
    for primary in primaries:
        wait_for(primary.rest_port, "/primary")
        primary.keep_committing()
    time.sleep(offset_seconds)
    if any(primary.was_demoted() for primary in primaries):
        raise RuntimeError("a primary was demoted before the fault: the machine is too busy")

    members.sort(key=Member.is_follower)
    Path(logs, "fault.log").write_text(f"{time.strftime('%X')} {fault} begins; the leader is at {members[0].port}\n")
    FAULTS[fault](members)
    for member in members:
        member.heal()
    time.sleep(TIMING["loop_wait"] + 2)  # Patroni notices a lost lease in its next cycle.
    for primary in primaries:
        wait_for(primary.rest_port, "/primary")
    return [sum(primary.was_demoted() for primary in primaries if primary.program == patroni) for patroni in patronis]


def compare(arguments: argparse.Namespace, work: str, fault: str, number: int) -> list[int]:
    """Runs one trial on each store, and returns the counts in the order of the table's columns."""
    offset_seconds = random.uniform(0, TIMING["loop_wait"])

    def run(store: str) -> Any:
        logs = Path(tempfile.mkdtemp(prefix=f"{fault}-{number}-{store}-", dir=arguments.logs))
        trial = json.dumps([getattr(arguments, store), arguments.patroni, fault, str(logs), offset_seconds])
        return json.loads(subprocess.check_output([*ISOLATED, sys.executable, os.path.abspath(__file__), "--trial", trial], cwd=work))

    with ThreadPoolExecutor() as pool:
        return [count for pair in zip(*pool.map(run, STORES)) for count in pair]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for store in STORES:
        parser.add_argument(store, type=absolute, help="the executable")
    parser.add_argument(
        "--patroni", nargs="+", type=absolute, default=["/usr/bin/patroni"],
        help="the releases: an installed patroni, or the patroni.py of a clone that the user postgres can read")
    parser.add_argument("--only", nargs="+", choices=FAULTS, default=list(FAULTS))
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--logs", type=absolute, default="artifacts/patroni", help="gets a folder of logs for each trial")
    arguments = parser.parse_args()
    if os.geteuid() != 0 or arguments.rounds < 1:
        parser.error("it needs root, and at least one round")
    for program in [arguments.netcd, arguments.etcd, *arguments.patroni]:
        if not os.path.isfile(program):
            parser.error(f"there is no file {program}")

    os.makedirs(arguments.logs, exist_ok=True)
    releases = [subprocess.check_output([sys.executable, patroni, "--version"], text=True).split()[-1] for patroni in arguments.patroni]
    columns = [f"Patroni {release} on {store}" for release in releases for store in STORES]
    print(f"Demoted primaries, of {arguments.rounds * len(CLIENT_PORTS)}:\n")
    print(f"| Fault | {' | '.join(columns)} |\n| --- |{' ---: |' * len(columns)}", flush=True)
    with tempfile.TemporaryDirectory() as work:
        shutil.chown(work, "postgres")
        subprocess.check_output([*AS_POSTGRES, f"{postgres_programs()}/initdb", "--no-sync", "--auth", "trust", "template"], cwd=work)
        for fault in arguments.only:
            rounds = [compare(arguments, work, fault, number) for number in range(arguments.rounds)]
            print(f"| `{fault}` | {' | '.join(str(sum(column)) for column in zip(*rounds))} |", flush=True)


if __name__ == "__main__":
    if sys.argv[1:2] == ["--trial"]:
        print(json.dumps(run_trial(*json.loads(sys.argv[2]))))
    else:
        main()
