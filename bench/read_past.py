#!/usr/bin/env python3
"""Measures "netcdctl get" and "netcdctl diff" on a large snapshot file and backup, beside etcdutl and a restore. Needs Linux."""

import argparse
import os
import shutil
import statistics
import subprocess
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from itertools import islice
from pathlib import Path

from undo_namespace import CLIENT_URL, PEER_URL, call, field, wait_for_backup, wait_for_member

OBJECTS_PER_NAMESPACE = 5000
CHANGES = 10
Command = list[str | Path]


def secret(namespace: str, name: int, size: int) -> dict[str, bytes]:
    """The content is random, so that the backup cannot compress it."""
    content = field(1, field(1, b"%d" % name) + field(3, namespace.encode())) + field(2, field(1, b"key") + field(2, os.urandom(size)))
    value = b"k8s\0" + field(1, field(1, b"v1") + field(2, b"Secret")) + field(2, content)
    return {"key": f"/registry/secrets/{namespace}/{name}".encode(), "value": value}


def put_all(puts: Iterator[dict[str, bytes]]) -> int:
    """Returns the last revision."""
    while batch := [{"request_put": put} for put in islice(puts, 128)]:
        revision = int(call("txn", {"success": batch})["header"]["revision"])
    return revision


@contextmanager
def member(program: Path, *flags: str) -> Iterator[None]:
    with subprocess.Popen([program, *flags, "--listen-peer-urls", PEER_URL, "--listen-client-urls", CLIENT_URL, "--advertise-client-urls",
                           CLIENT_URL, "--quota-backend-bytes", str(8 << 30), "--log-level", "error"]) as process:
        try:
            wait_for_member()
            yield
        finally:
            process.kill()


def measure(commands: dict[str, Command], rounds: int) -> None:
    """The commands take turns. Each figure is a median."""
    runs: dict[str, list[tuple[float, float, int]]] = {name: [] for name in commands}
    for name, command in list(commands.items()) * rounds:
        shutil.rmtree("restored", ignore_errors=True)
        began = time.monotonic()
        _, status, usage = os.wait4(subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL).pid, 0)
        if status != 0:
            raise RuntimeError(f"{command} has failed")
        runs[name].append((time.monotonic() - began, usage.ru_utime + usage.ru_stime, usage.ru_maxrss >> 10))
    for name, figures in runs.items():
        seconds, cpu, memory = map(statistics.median, zip(*figures))
        print(f"{name}: {seconds:.2f} s, {cpu:.2f} s of CPU, at most {memory:.0f} MiB", flush=True)


def run(programs: Path, etcd: Path, count: int, size: int, rounds: int) -> None:
    netcdctl: Command = [programs / "netcdctl", "--endpoints", CLIENT_URL]
    with member(programs / "netcd", "--data-dir", "data", "--backup-url", "backup"):
        wait_for_backup(programs / "netcdctl", "backup", "1")
        first = put_all(secret(f"n{number // OBJECTS_PER_NAMESPACE}", number % OBJECTS_PER_NAMESPACE, size) for number in range(count))
        last = put_all(secret("n1", name, size) for name in range(CHANGES))
        wait_for_backup(programs / "netcdctl", "backup", str(last))
        subprocess.run([*netcdctl, "snapshot", "save", "netcd.db"], capture_output=True, check=True)
    shutil.rmtree("data")
    get: Command = [*netcdctl, "get", "/registry/secrets/n1/1"]
    diff: Command = [*netcdctl, "diff", "/registry/", "--namespace", "n1", "--revision", str(first)]
    subprocess.run([etcd / "etcdutl", "snapshot", "restore", "netcd.db", "--data-dir", "data"], capture_output=True, check=True)
    with member(etcd / "etcd", "--data-dir", "data"):
        subprocess.run([*netcdctl, "snapshot", "save", "etcd.db"], capture_output=True, check=True)
        print(f"{count} objects, of which {CHANGES} have changed. etcd's file has {os.path.getsize('etcd.db') // 10**6} MB.")
        os.sync()
        measure({
            "etcdutl snapshot status": [etcd / "etcdutl", "snapshot", "status", "etcd.db"],
            "get from etcd's file": [*get, "--snapshot", "etcd.db"],
            "the same without the checksum": [*get, "--snapshot", "etcd.db", "--skip-hash-check"],
            "get from netcd's file": [*get, "--snapshot", "netcd.db"],
            "diff within etcd's file": [*diff, "--snapshot", "etcd.db", "--to-revision", str(last)],
            "diff of etcd's file and etcd": [*diff, "--snapshot", "etcd.db"],
            "diff within etcd": diff,
        }, rounds)
    measure({
        "restore": [*netcdctl, "restore", "--backup-url", "backup", "--output-dir", "restored", "--initial-cluster", f"n1={PEER_URL}"],
        "get from the backup": [*get, "--backup-url", "backup"],
        "diff within the backup": [*diff, "--backup-url", "backup", "--to-revision", str(last)],
    }, rounds)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", type=Path, help="the folder with netcd and netcdctl")
    parser.add_argument("etcd", type=Path, help="the folder with etcd and etcdutl")
    parser.add_argument("--mb", type=int, default=1000, help="the size of all objects")
    parser.add_argument("--objects", type=int, default=100_000, help="their number")
    parser.add_argument("--rounds", type=int, default=3)
    arguments = parser.parse_args()
    programs, etcd = arguments.programs.resolve(), arguments.etcd.resolve()
    with tempfile.TemporaryDirectory() as work:
        os.chdir(work)
        run(programs, etcd, arguments.objects, arguments.mb * 10**6 // arguments.objects - 100, arguments.rounds)


if __name__ == "__main__":
    main()
