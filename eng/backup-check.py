#!/usr/bin/env python3
"""Proves the continuous backup with real processes. NETCD_PROGRAM and NETCDCTL_PROGRAM name the programs.

faults  random writes of both APIs while members are killed, paused, cut off and replaced; then random moments are restored
loss    all three members are killed under load; at most ten seconds are missing
size    a large store is archived and restored in a limited heap, and timed beside a snapshot file
s3      "faults" on SeaweedFS, encrypted; WEED names its program
"""

import argparse
import base64
import http.client
import json
import os
import random
import select
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time
from collections import Counter
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any

NETCD, NETCDCTL = os.environ["NETCD_PROGRAM"], os.environ["NETCDCTL_PROGRAM"]
DEADLINE_SECONDS = 1800
LOSS_SECONDS_MAX = 10
HEAP_BYTES = 512 << 20
ALL_KEYS = {"key": "AA==", "range_end": "AA=="}

# Nothing may lead to a real account.
VARIABLES = {name: value for name, value in os.environ.items() if name == "PATH" or name.startswith("DOTNET_")} | {
    "AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": "test-secret", "AWS_EC2_METADATA_DISABLED": "true",
    "DOTNET_GCHeapHardLimit": f"{HEAP_BYTES:X}",
}


class CheckError(Exception):
    """A claim does not hold."""


def require(condition: object, problem: str) -> None:
    if not condition:
        raise CheckError(problem)


def wait_until(what: str, condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + DEADLINE_SECONDS
    while True:
        try:
            if condition():
                return
        except (OSError, http.client.HTTPException):
            pass
        require(time.monotonic() < deadline, f"gave up waiting for {what}")
        time.sleep(0.1)


def free_ports() -> Iterator[int]:
    for port in random.SystemRandom().sample(range(20000, 30000), k=10000):
        with socket.socket() as probe:
            is_free = probe.connect_ex(("127.0.0.1", port)) != 0
        if is_free:
            yield port


PORTS = free_ports()


def netcdctl(*arguments: object) -> str:
    done = subprocess.run([NETCDCTL, *map(str, arguments)], env=VARIABLES, capture_output=True, text=True)
    require(done.returncode == 0, f"netcdctl {' '.join(map(str, arguments))}: {done.stderr}")
    return done.stdout


def encode(data: bytes) -> str:
    return base64.b64encode(data).decode()


class Member:
    def __init__(self, folder: Path, name: str) -> None:
        self.name, self.folder, self.port, self.peer = name, folder, next(PORTS), f"http://127.0.0.1:{next(PORTS)}"
        self.listens_at = self.peer
        self.flags: list[str] = []
        self._connections = threading.local()

    def start(self, *flags: str) -> None:
        url = f"http://127.0.0.1:{self.port}"
        with (self.folder / f"{self.name}.log").open("ab") as log:
            self.process = subprocess.Popen(
                [NETCD, f"--name={self.name}", f"--data-dir={self.folder / self.name}", f"--listen-client-urls={url}",
                 f"--advertise-client-urls={url}", f"--listen-peer-urls={self.listens_at}",
                 f"--initial-advertise-peer-urls={self.peer}", "--quota-backend-bytes=-1", *self.flags, *flags],
                env=VARIABLES, stdout=log, stderr=log)

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()

    def send(self, method: str, path: str, body: str | None = None) -> tuple[int, str]:
        connection = getattr(self._connections, "idle", None) or http.client.HTTPConnection("127.0.0.1", self.port, timeout=20)
        self._connections.idle = None
        connection.request(method, path, body, {"Content-Type": "application/x-www-form-urlencoded"})
        response = connection.getresponse()
        text = response.read().decode()
        self._connections.idle = connection
        return response.status, text

    def call(self, path: str, request: object) -> Any:
        status, text = self.send("POST", f"/v3/{path}", json.dumps(request))
        if status != 200:
            raise OSError(f"{path}: {status} {text}")
        return json.loads(text)

    def read_state(self) -> tuple[Any, Any]:
        v2 = json.loads(self.send("GET", "/v2/keys/?sorted=true&quorum=true")[1])["node"]
        return self.call("kv/range", ALL_KEYS).get("kvs"), v2.get("nodes")


class Network:
    """Relays the connections between members, so that it can cut one off."""

    def __init__(self, members: list[Member]) -> None:
        self._cut: tuple[Member, bytes] | None = None
        self._links: set[tuple[Member, bytes, socket.socket]] = set()
        for member in members:
            listener = socket.create_server(("127.0.0.1", int(member.peer.rsplit(":", 1)[1])))
            port = next(PORTS)
            member.listens_at = f"http://127.0.0.1:{port}"
            threading.Thread(target=self._accept, args=(listener, member, port), daemon=True).start()

    def cut_off(self, member: Member) -> None:
        self._cut = member, b"x-server-from: %x\r" % int(member.call("kv/range", {"key": "AA=="})["header"]["member_id"])
        for target, head, connection in list(self._links):
            if self._is_cut(target, head):
                with suppress(OSError):
                    connection.shutdown(socket.SHUT_RDWR)

    def heal(self) -> None:
        self._cut = None

    def _is_cut(self, target: Member, data: bytes) -> bool:
        cut = self._cut
        return cut is not None and (target is cut[0] or cut[1] in data.lower())

    def _accept(self, listener: socket.socket, target: Member, port: int) -> None:
        while True:
            threading.Thread(target=self._relay, args=(listener.accept()[0], target, port), daemon=True).start()

    def _relay(self, incoming: socket.socket, target: Member, port: int) -> None:
        with incoming, suppress(OSError), socket.create_connection(("127.0.0.1", port)) as outgoing:
            for end in (incoming, outgoing):
                end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            data = incoming.recv(1 << 16)
            self._links.add(link := (target, data, incoming))
            try:
                source = incoming
                while data and not self._is_cut(target, link[1] + data):
                    (outgoing if source is incoming else incoming).sendall(data)
                    source = select.select([incoming, outgoing], [], [])[0][-1]
                    data = source.recv(1 << 16)
            finally:
                self._links.discard(link)


@contextmanager
def running(members: list[Member], *flags: str) -> Iterator[list[Member]]:
    for member in members:
        member.flags = [f"--initial-cluster={','.join(f'{other.name}={other.peer}' for other in members)}", *flags]
        member.start()
    try:
        wait_until("a leader", lambda: all(member.send("GET", "/health")[0] == 200 for member in members))
        yield members
    finally:
        for member in members:
            member.kill()


def wait_for_backup(member: Member, backup: list[str]) -> None:
    def is_current() -> bool:
        done = subprocess.run([NETCDCTL, "-o", "json", "archive", "list", *backup], env=VARIABLES, capture_output=True, text=True)
        revision = int(member.call("kv/range", {"key": "AA=="})["header"]["revision"])
        return any(json.loads(line)["to"]["revision"] >= revision for line in done.stdout.splitlines())

    wait_until("the backup to have the last write", is_current)


@contextmanager
def restored(work: Path, *arguments: str) -> Iterator[Member]:
    with tempfile.TemporaryDirectory(dir=work) as folder:
        member = Member(Path(folder), "restored")
        netcdctl("restore", *arguments, "--output-dir", folder, "--initial-cluster", f"restored={member.peer}")
        with running([member]):
            yield member


def faults(work: Path, options: argparse.Namespace, backup: list[str] | None = None) -> str:
    backup, choice = backup or [f"--backup-url={work / 'backup'}"], random.Random(options.seed)
    moments: list[tuple[str, tuple[Any, Any]]] = []
    members, counts = [Member(work, name) for name in "abc"], Counter[str]()
    network = Network(members)
    with running(members, *backup, "--snapshot-count=100"):
        wait_for_backup(members[0], backup)
        end = time.monotonic() + options.seconds
        while time.monotonic() < end:
            fault = choice.choice(["kill", "stop", "kill all", "stop all", "pause", "cut off", "cut off", "replace"])
            victims = members if fault.endswith("all") else [choice.choice(members)]
            others = [member for member in members if member not in victims]
            for victim in victims:
                inject(fault, victim, network)
            if others:
                wait_until("a new leader", lambda: others[0].call("kv/range", {"key": "AA=="}))
                moments += write_randomly(others, choice)
            for victim in victims:
                heal(fault, victim, others, network)
            wait_until("all members", lambda: all(member.call("kv/range", {"key": "AA=="}) for member in members))
            moments += write_randomly(members, choice)
            counts[fault] += 1
        wait_until("a last write", lambda: members[0].call("kv/put", {"key": encode(b"last")}))
        wait_for_backup(members[0], backup)
    spans = netcdctl("archive", "verify", *backup).splitlines()
    require(len(spans) == 1, f"the backup has gaps: {spans}")
    for moment, state in choice.sample(moments, options.moments):
        with restored(work, *backup, moment) as member:
            require(member.read_state() == state, f"{moment} restores {member.read_state()}, and the cluster had {state}")
    return f"{options.moments} of {len(moments)} moments restore exactly after these faults: {dict(counts)}"


def inject(fault: str, victim: Member, network: Network) -> None:
    if fault == "cut off":
        network.cut_off(victim)
    else:
        victim.process.send_signal(signal.SIGSTOP if fault == "pause" else signal.SIGTERM if fault.startswith("stop") else signal.SIGKILL)


def heal(fault: str, victim: Member, others: list[Member], network: Network) -> None:
    if fault == "cut off":
        network.heal()
    elif fault == "pause":
        victim.process.send_signal(signal.SIGCONT)
    elif fault == "replace":
        victim.process.wait()
        shutil.rmtree(victim.folder / victim.name)
        victim.start(f"--rejoin=http://127.0.0.1:{others[0].port}")
    else:
        victim.process.wait()
        victim.start()


def write_randomly(members: list[Member], choice: random.Random) -> list[tuple[str, tuple[Any, Any]]]:
    """Returns moments with their states. It stops at a failure, and the write that failed may still be applied later."""
    moments = []
    try:
        for _ in range(choice.randrange(5, 60)):
            member, key, kind = choice.choice(members), f"k{choice.randrange(20)}", choice.randrange(10)
            if kind < 3:
                status, text = member.send("PUT" if kind else "DELETE", f"/v2/keys/{key}", f"value={choice.random()}" if kind else None)
                moment = f"--v2-index={json.loads(text)['node']['modifiedIndex']}" if status < 300 else None
            else:
                put = {"request_put": {"key": encode(key.encode()), "value": encode(choice.randbytes(choice.randrange(300)))}}
                delete = {"request_delete_range": {"key": encode(f"k{choice.randrange(20)}x".encode()), "range_end": encode(b"k2")}}
                operations = [put] if kind < 9 else [delete, {"request_put": {"key": encode(b"z")}}]
                revision = member.call("kv/txn", {"success": operations})["header"]["revision"]
                moment = f"--revision={revision}"
                if choice.random() < 0.05:
                    member.call("kv/compaction", {"revision": revision})
            if moment:
                moments.append((moment, member.read_state()))
    except (OSError, KeyError, http.client.HTTPException):
        time.sleep(LOSS_SECONDS_MAX)  # Until the cluster has given it up.
    return moments


def load(members: list[Member], seconds: float, at_end: Callable[[], None]) -> list[tuple[int, float]]:
    """Runs transactions, and returns the revision and the time of each that was acknowledged."""
    acknowledged: list[tuple[int, float]] = []
    ended = threading.Event()

    def write(number: int) -> None:
        request = {"success": [{"request_put": {"key": encode(b"%d" % number), "value": encode(os.urandom(1024))}}]}
        while not ended.is_set():
            try:
                acknowledged.append((int(members[number % len(members)].call("kv/txn", request)["header"]["revision"]), time.monotonic()))
            except (OSError, http.client.HTTPException):
                ended.wait(0.1)

    with ThreadPoolExecutor(32) as pool:
        writers = pool.map(write, range(32))
        time.sleep(seconds)
        at_end()
        ended.set()
        list(writers)
    return acknowledged


def loss(work: Path, options: argparse.Namespace) -> str:
    backup = [f"--backup-url={work / 'backup'}"]
    with running([Member(work, name) for name in "abc"], *backup) as members:
        def kill_all() -> None:
            for member in members:
                member.process.kill()

        wait_for_backup(members[0], backup)
        acknowledged = load(members, 2 * LOSS_SECONDS_MAX, kill_all)
    with restored(work, *backup) as copy:
        newest = max(int(pair["mod_revision"]) for pair in copy.read_state()[0])
    lost = [at for revision, at in acknowledged if revision > newest] or [0.0]
    require(max(lost) - min(lost) <= LOSS_SECONDS_MAX, f"{max(lost) - min(lost):.1f} s of writes are missing")
    return f"of {len(acknowledged)} writes, those of the last {max(lost) - min(lost):.1f} s are missing"


def size(work: Path, options: argparse.Namespace) -> str:
    save_large_store(work, options.megabytes)
    return time_restores(work, options.megabytes)


def save_large_store(work: Path, megabytes: int) -> None:
    """Leaves a backup and a snapshot file."""
    backup = [f"--backup-url={work / 'backup'}"]
    with running([Member(work, "large")], *backup) as (member,):
        def put(number: int) -> None:
            request = large_pair(number)
            wait_until("a put", lambda: member.call("kv/put", request))

        with ThreadPoolExecutor(4) as pool:
            list(pool.map(put, range(4 * megabytes)))
        wait_for_backup(member, backup)
        netcdctl("--endpoints", f"http://127.0.0.1:{member.port}", "snapshot", "save", work / "saved.db")
        print(f"size: the member's memory has peaked at {peak_megabytes(member.process.pid)} MB", flush=True)
    shutil.rmtree(work / "large")


def large_pair(number: int) -> dict[str, str]:
    """Its value has 250 KB, and compresses to a quarter."""
    return {"key": encode(b"%08d" % number), "value": encode(random.Random(number).randbytes(62_500) * 4)}


def peak_megabytes(process: int) -> int:
    return int(Path(f"/proc/{process}/status").read_text().split("VmHWM:")[1].split()[0]) * 1024 // 1_000_000


def time_restores(work: Path, megabytes: int) -> str:
    seconds = []
    for source in (f"--snapshot={work / 'saved.db'}", f"--backup-url={work / 'backup'}"):
        with tempfile.TemporaryDirectory(dir=work) as folder:
            member, started = Member(Path(folder), "restored"), time.monotonic()
            netcdctl("restore", source, "--output-dir", folder, "--initial-cluster", f"restored={member.peer}")
            seconds.append(time.monotonic() - started)
            with running([member]):
                require(int(member.call("kv/range", ALL_KEYS | {"count_only": True})["count"]) == 4 * megabytes, "keys are missing")
                for pair in map(large_pair, range(0, 4 * megabytes, 100)):
                    require(member.call("kv/range", {"key": pair["key"]})["kvs"][0]["value"] == pair["value"], "a value differs")
        (work / "saved.db").unlink(missing_ok=True)
    result = f"{megabytes} MB restore in {seconds[1]:.1f} s, and from a file in {seconds[0]:.1f} s; heap: {HEAP_BYTES >> 20} MiB"
    require(seconds[1] <= 2 * seconds[0], result)
    return result


def s3(work: Path, options: argparse.Namespace) -> str:
    prefix = Path(__file__).resolve().parents[1] / "artifacts/seaweedfs"
    weed = Path(os.environ.get("WEED", prefix / "bin/weed"))
    require(weed.exists(), f"there is no {weed}: install conda-forge's seaweedfs")
    identity = {"name": "test", "credentials": [{"accessKey": "test", "secretKey": "test-secret"}], "actions": ["Admin", "Read", "Write"]}
    (work / "s3.json").write_text(json.dumps({"identities": [identity]}))
    (work / "key").write_text(os.urandom(32).hex())
    VARIABLES["AWS_ENDPOINT_URL"] = "http://127.0.0.1:8333"
    with (work / "weed.log").open("wb") as log:
        server = subprocess.Popen(
            [weed, "server", f"-dir={work}", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.volumeSizeLimitMB=64", "-s3",
             f"-s3.config={work / 's3.json'}"], cwd=work, env=VARIABLES, stdout=log, stderr=log)
    try:
        create = ["curl", "-fsS", "-XPUT", "--aws-sigv4", "aws:amz:us-east-1:s3", "-u", "test:test-secret", "http://127.0.0.1:8333/backups"]
        wait_until("the bucket", lambda: subprocess.run(create, env=VARIABLES, capture_output=True).returncode == 0)
        return faults(work, options, ["--backup-url=s3://backups/a b/prod", f"--backup-key-file={work / 'key'}"])
    finally:
        server.kill()
        server.wait()


def main() -> int:
    checks: dict[str, Callable[[Path, argparse.Namespace], str]] = {"faults": faults, "loss": loss, "size": size, "s3": s3}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("check", nargs="*", help="default: all. Run it in a network namespace: SeaweedFS has fixed ports")
    parser.add_argument("--seed", type=int, default=random.randrange(1 << 31))
    parser.add_argument("--seconds", type=int, default=120, help="of faults")
    parser.add_argument("--moments", type=int, default=50)
    parser.add_argument("--megabytes", type=int, default=8000, help="of size, which needs three times that in TMPDIR")
    options = parser.parse_args()
    if unknown := set(options.check) - checks.keys():
        parser.error(f"no check {unknown.pop()}")

    status = 0
    for name in options.check or checks:
        with tempfile.TemporaryDirectory(prefix="netcd-backup-") as work:
            try:
                print(f"{name}: {checks[name](Path(work), options)}", flush=True)
            except CheckError as failure:
                status = 1
                for log in Path(work).glob("*.log"):
                    print(f"== {log.name}", *(line for line in log.read_text().splitlines() if "the backup" in line), sep="\n")
                print(f"{name} FAILED with --seed {options.seed}: {failure}", flush=True)
    return status


if __name__ == "__main__":
    sys.exit(main())
