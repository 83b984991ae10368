"""Takes an operator's steps on three machines with one program, and keeps track of the acknowledged writes."""
import base64
import shutil
import signal
import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from steps import MACHINES, Step
from unit import Unit

WAIT_SECONDS = 5
START_SECONDS = 12
CALL_SECONDS = 45
ALL_KEYS = {"key": "AA==", "range_end": "AA=="}


class StepFailed(Exception):
    """The cluster does not let the operator go on."""


def within(seconds: float, condition: Callable[[], object]) -> bool:
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            return False
        time.sleep(0.3)
    return True


class Cluster:
    def __init__(self, program: Path, etcd: Path, folder: Path, port: int) -> None:
        folder.mkdir(parents=True)
        self.folder = folder
        self.tools = etcd.parent
        self.units = {machine: Unit(program, folder / f"m{machine}", port + 2 * machine) for machine in MACHINES}
        self.force_flags = ["--force-new-cluster"] + ([] if program == etcd else ["--force-despite-quorum"])
        self.forced: set[int] = set()
        self.members = set(MACHINES)
        self.token = "first"
        self.acknowledged: set[str] = set()

    def take(self, step: Step) -> None:
        match step.action:
            case "wait":
                time.sleep(WAIT_SECONDS)
            case "stop" | "kill":
                for machine in step.machines:
                    self.units[machine].begin_stop(signal.SIGTERM if step.action == "stop" else signal.SIGKILL)
                for machine in step.machines:
                    self.units[machine].await_stop()
            case "save":
                self.retry(lambda unit: self.run("etcdctl", f"--endpoints={unit.client_url}", "snapshot", "save", "saved.db"))
            case "delete-keys":  # By mistake, so the keys still count as acknowledged.
                self.retry(lambda unit: unit.call("kv/deleterange", **ALL_KEYS))
            case "new-token":
                self.token += "-again"
                self.members = set(MACHINES)
                self.acknowledged.clear()
            case _:
                for machine in step.machines:
                    self.take_on(machine, step.action)

    def take_on(self, machine: int, action: str) -> None:
        unit = self.units[machine]
        match action:
            case "start" | "join":
                self.start(machine, self.members, "new" if action == "start" else "existing")
            case "start-alone":
                self.start(machine, {machine}, "new")
            case "force":  # The flags stay until the machine is wiped.
                self.forced.add(machine)
                self.members = {machine}
                self.start(machine, self.members, "new")
            case "wipe":
                self.forced.discard(machine)
                shutil.rmtree(unit.directory, ignore_errors=True)
            case "restore":
                own = [f"--name=m{machine}", f"--data-dir={unit.directory}", f"--initial-advertise-peer-urls={unit.peer_url}"]
                if not self.run("etcdutl", "snapshot", "restore", "saved.db", *own, *self.cluster_flags(self.members)):
                    raise StepFailed
            case "add":
                self.retry(lambda other: other.call("cluster/member/add", peerURLs=[unit.peer_url]) or find_rows(other, unit))
                self.members.add(machine)
            case "remove":
                self.members.remove(machine)
                self.retry(lambda other: try_remove(other, unit))
            case _:
                raise ValueError(f"{action} is no step")

    def count_serving(self, machines: tuple[int, ...]) -> int:
        """Counts the machines that have every acknowledged key and take a write. Returns -1 if one serves without such a key."""
        count = 0
        for machine in machines:
            if (listed := self.units[machine].call("kv/range", **ALL_KEYS)) is None:
                continue
            if not self.acknowledged <= {pair["key"] for pair in listed.get("kvs", [])}:
                return -1
            key = base64.b64encode(f"key{len(self.acknowledged)}".encode()).decode()
            if self.units[machine].call("kv/put", key=key):
                self.acknowledged.add(key)
                count += 1
        return count

    def start(self, machine: int, members: set[int], state: str) -> None:
        forcing = self.force_flags if machine in self.forced else []
        self.units[machine].start([*self.cluster_flags(members), f"--initial-cluster-state={state}", *forcing])
        within(START_SECONDS, self.units[machine].has_started_or_exited)

    def cluster_flags(self, members: set[int]) -> list[str]:
        pairs = ",".join(f"m{machine}={self.units[machine].peer_url}" for machine in sorted(members))
        return [f"--initial-cluster={pairs}", f"--initial-cluster-token={self.token}"]

    def retry(self, attempt: Callable[[Unit], object]) -> None:
        """Tries at the members that have a leader, until it succeeds at one."""
        units = [self.units[machine] for machine in sorted(self.members)]
        if not within(CALL_SECONDS, lambda: any(unit.call("kv/range", key="AA==") and attempt(unit) for unit in units)):
            raise StepFailed

    def run(self, tool: str, *arguments: str) -> bool:
        with (self.folder / "tools.log").open("ab") as log:
            return subprocess.call(["timeout", "20", self.tools / tool, *arguments], cwd=self.folder, stdout=log, stderr=log) == 0


def find_rows(asked: Unit, wanted: Unit) -> list[dict[str, Any]] | None:
    """Returns the members at a machine's URL, or None without a response."""
    listed = asked.call("cluster/member/list")
    return None if listed is None else [row for row in listed["members"] if wanted.peer_url in row["peerURLs"]]


def try_remove(asked: Unit, unwanted: Unit) -> bool:
    rows = find_rows(asked, unwanted)
    return rows is not None and all(asked.call("cluster/member/remove", ID=row["ID"]) for row in rows)
