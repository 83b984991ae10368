"""Takes an operator's steps on three machines with one program, and keeps track of the acknowledged writes."""
import base64
import itertools
import re
import shutil
import signal
import tempfile
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from clock import wait, within
from steps import MACHINES, Machines, Site, Step
from tools import StepFailed, Terminal
from unit import Unit
from verdict import Outcome

WAIT_SECONDS = 5
START_SECONDS = 12
CALL_SECONDS = 45
ALL_KEYS = {"key": "AA==", "range_end": "AA=="}


@dataclass(frozen=True)
class Programs:
    """The server of a cluster, and those whose directories it may take over."""

    own: Path
    netcdctl: Path | None
    release: Path
    etcd: Path


class Cluster:
    def __init__(self, programs: Programs, site: Site, logs: Path) -> None:
        logs.mkdir(parents=True)
        folder = Path(tempfile.mkdtemp(dir="/run"))  # A tmpfs: on one disk, the servers would wait for each other's syncs.
        self.programs = programs
        self.site = site
        self.folder = folder
        self.terminal = Terminal(folder, logs / "operator.log")
        self.units = {machine: Unit(folder / f"m{machine}", logs / f"m{machine}.log", site.has_supervisor) for machine in MACHINES}
        self.installed = programs.own
        self.backup_flags = [f"--backup-url={folder / 'backup'}"] if site.has_backup else []
        self.timeline = ""  # The one that had all writes at the last await-backup.
        self.forced: set[int] = set()
        self.members = set(MACHINES)
        self.token = "first"
        self.key_numbers = itertools.count()
        self.acknowledged: set[str] = set()
        self.revision = 0
        self.uncounted: set[str] = set()
        self.new_side: Machines = ()  # During a fork, the machines that have acknowledged the uncounted keys.

    def close(self) -> None:
        self.take(Step("kill", MACHINES))
        shutil.rmtree(self.folder)
        for unit in self.units.values():
            unit.link.close()

    def take(self, step: Step) -> None:
        self.terminal.note(f"step: {step}")
        match step.action:
            case "wait":
                wait(WAIT_SECONDS)
            case "install-own":
                self.installed = self.programs.own
            case "install-release":
                self.installed = self.programs.release
            case "install-etcd":
                self.installed = self.programs.etcd
            case "stop" | "kill":
                for machine in step.machines:
                    self.units[machine].begin_stop(signal.SIGTERM if step.action == "stop" else signal.SIGKILL)
                for machine in step.machines:
                    self.units[machine].await_stop()
            case "write":
                self.write(count=10, is_counted=True)
            case "write-few-uncounted" | "write-many-uncounted":  # Nobody can keep both these writes and the earlier ones.
                self.uncounted.clear()
                self.new_side = step.machines
                self.write(count=3 if step.action == "write-few-uncounted" else len(self.acknowledged) + 40, is_counted=False)
            case "await-backup":
                if self.programs.netcdctl and not within(CALL_SECONDS, self.find_timeline):
                    raise StepFailed
            case "save":
                self.retry(self.try_save)
            case "delete-keys":  # By mistake, so the keys still count as acknowledged.
                self.retry(lambda unit: unit.call("kv/deleterange", **ALL_KEYS))
            case "give-up-keys":
                self.acknowledged.clear()
            case "change-token":
                self.token += "-again"
            case "new-token":
                self.token += "-again"
                self.members = set(MACHINES)
            case "recover":
                self.recover(step.machines, gone=set())
            case "recover-alone":
                self.recover(step.machines, gone=self.members - set(step.machines))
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
            case "start-as-at-first":
                self.start(machine, set(MACHINES), "new")
            case "force":  # The flags stay until the machine is wiped.
                self.forced.add(machine)
                self.members = {machine}
                self.start(machine, self.members, "new")
            case "remove-flags":
                self.forced.discard(machine)
            case "wipe" | "empty":
                self.forced.discard(machine)
                unit.wipe(keeps_directory=action == "empty" or self.site.has_mount_points)
            case "copy":
                unit.copy_without_dot_files()
            case "cut" | "reconnect":
                for peer in set(MACHINES) - {machine}:
                    unit.link.set_cut(self.units[peer].link, is_cut=action == "cut")
            case "lead":
                self.retry(lambda other: try_move_leader(other, unit))
            case "restore":
                own = [f"--name=m{machine}", f"--data-dir={unit.directory}", f"--initial-advertise-peer-urls={unit.peer_url}"]
                etcdutl = self.programs.etcd.with_name("etcdutl")
                self.terminal.succeed(etcdutl, "snapshot", "restore", "saved.db", *own, *self.cluster_flags(self.members))
            case "add":
                self.retry(lambda other: other.call("cluster/member/add", peerURLs=[unit.peer_url]) or find_rows(other, unit))
                self.members.add(machine)
            case "remove":
                self.members.remove(machine)
                self.retry(lambda other: try_remove(other, unit))
            case _:
                raise ValueError(f"{action} is no step")

    def observe(self, machines: Machines, seconds: float, earlier: Outcome) -> Outcome:
        """Tries the machines until each serves or has lacked a key, or the time is over."""
        if earlier.refused:
            return earlier
        serving: set[int] = set()
        losing = set(earlier.losing)
        mixing = set(earlier.mixing)

        def has_all_keys(machine: int) -> bool:
            if (listed := self.units[machine].call("kv/range", **ALL_KEYS)) is None:
                return False
            keys = {pair["key"] for pair in listed.get("kvs", [])}
            if self.is_mixed(machine, keys):
                mixing.add(machine)
            if machine not in losing and (missing := self.acknowledged - keys):
                self.terminal.note(f"m{machine} lacks {len(missing)} of {len(self.acknowledged)} keys")
                losing.add(machine)
            return machine not in losing

        def is_settled() -> bool:
            writable = [machine for machine in machines if has_all_keys(machine) and self.put(self.units[machine], is_counted=True)]
            serving.clear()
            serving.update(filter(has_all_keys, writable))  # Now each has the others' puts too, so any may be the next survivor.
            return serving | losing == set(machines)

        within(seconds, is_settled)
        return Outcome(frozenset(serving), frozenset(losing), frozenset(mixing))

    def is_mixed(self, machine: int, keys: set[str]) -> bool:
        if machine in self.new_side:
            return bool(keys & self.acknowledged or self.uncounted - keys)
        return bool(self.new_side and keys & self.uncounted)

    def start(self, machine: int, members: set[int], state: str) -> None:
        is_netcd = self.installed != self.programs.etcd
        flags = [*self.cluster_flags(members), f"--initial-cluster-state={state}"]
        if is_netcd:
            flags += self.backup_flags
        if machine in self.forced:
            flags += ["--force-new-cluster", "--force-despite-quorum"] if is_netcd else ["--force-new-cluster"]
        self.units[machine].start(self.installed, flags)
        within(START_SECONDS, self.units[machine].has_started_or_exited)

    def cluster_flags(self, members: set[int]) -> list[str]:
        return [f"--initial-cluster={self.list_peers(members)}", f"--initial-cluster-token={self.token}"]

    def list_peers(self, members: set[int]) -> str:
        return ",".join(f"m{machine}={self.units[machine].peer_url}" for machine in sorted(members))

    def write(self, count: int, is_counted: bool) -> None:
        missing = count

        def put_missing(unit: Unit) -> bool:
            nonlocal missing
            while missing and self.put(unit, is_counted):
                missing -= 1
            return not missing

        self.retry(put_missing)

    def put(self, unit: Unit, is_counted: bool) -> bool:
        key = base64.b64encode(f"key{next(self.key_numbers)}".encode()).decode()
        response = unit.call("kv/put", key=key)
        if response and is_counted:
            self.acknowledged.add(key)
            self.revision = int(response["header"]["revision"])
        elif response:
            self.uncounted.add(key)
        return response is not None

    def try_save(self, unit: Unit) -> bool:
        etcdctl = self.programs.etcd.with_name("etcdctl")
        return self.terminal.run(etcdctl, f"--endpoints={unit.client_url}", "snapshot", "save", "saved.db").returncode == 0

    def find_timeline(self) -> bool:
        """Looks for the last acknowledged write in a timeline that the members have in their directories."""
        listed = self.terminal.run(self.netcdctl(), "archive", "list", *self.backup_flags).stdout
        for timeline in re.findall(rf"^\S+ ([0-9a-f]{{8}})\b.* to .*revision {self.revision},", listed, re.MULTILINE):
            if any(self.folder.glob(f"m?/member/backup-{timeline}")):
                self.timeline = timeline
                return True
        return False

    def recover(self, survivor: Machines, gone: set[int]) -> None:
        """Gives recover every copy. The operator knows that the survivor has all writes, or without one the backup."""
        arguments = [*self.backup_flags, *(unit.directory.name for unit in self.units.values() if (unit.directory / "member").exists())]
        if gone:
            arguments += ["--without", ",".join(f"m{machine}" for machine in sorted(gone))]
        self.members -= gone
        self.new_side = ()
        self.terminal.recover(self.netcdctl(), arguments, f"m{survivor[0]}" if survivor else self.timeline, self.list_peers(self.members))
        output = self.folder / "recovered"
        for unit in self.units.values():
            if (recovered := output / unit.directory.name).exists():
                unit.wipe(keeps_directory=self.site.has_mount_points)
                unit.directory.mkdir(exist_ok=True)
                (recovered / "member").rename(unit.directory / "member")
        shutil.rmtree(output, ignore_errors=True)

    def netcdctl(self) -> Path:
        if self.programs.netcdctl is None:
            raise StepFailed
        return self.programs.netcdctl

    def retry(self, attempt: Callable[[Unit], object]) -> None:
        """Tries at the members that have a leader, until it succeeds at one."""
        units = [self.units[machine] for machine in sorted(self.members)]
        if not within(CALL_SECONDS, lambda: any(unit.call("kv/range", key="AA==") and attempt(unit) for unit in units)):
            raise StepFailed


def find_rows(asked: Unit, wanted: Unit) -> list[dict[str, Any]] | None:
    """Returns the members at a machine's URL, or None without a response."""
    listed = asked.call("cluster/member/list")
    return None if listed is None else [row for row in listed["members"] if wanted.peer_url in row["peerURLs"]]


def try_remove(asked: Unit, unwanted: Unit) -> bool:
    rows = find_rows(asked, unwanted)
    return rows is not None and all(asked.call("cluster/member/remove", ID=row["ID"]) for row in rows)


def try_move_leader(asked: Unit, wanted: Unit) -> bool:
    """Succeeds only at the leader."""
    return any(asked.call("maintenance/transfer-leadership", targetID=row["ID"]) is not None for row in find_rows(asked, wanted) or [])
