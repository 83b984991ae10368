#!/usr/bin/env python3
"""Measures "netcdctl get" and "netcdctl diff" on a large snapshot file and backup, beside etcdutl and a restore. Needs Linux."""

import argparse
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

from harness import CLIENT_URL, PEER_URL, Command, field, measure, member, put_all, wait_for_backup

OBJECTS_PER_NAMESPACE = 5000
CHANGES = 10


def secret(namespace: str, name: int, size: int) -> dict[str, bytes]:
    """The content is random, so that the backup cannot compress it."""
    content = field(1, field(1, b"%d" % name) + field(3, namespace.encode())) + field(2, field(1, b"key") + field(2, os.urandom(size)))
    value = b"k8s\0" + field(1, field(1, b"v1") + field(2, b"Secret")) + field(2, content)
    return {"key": f"/registry/secrets/{namespace}/{name}".encode(), "value": value}


def run(programs: Path, etcd: Path, count: int, size: int, rounds: int) -> None:
    netcdctl: Command = [programs / "netcdctl", "--endpoints", CLIENT_URL]
    with member(programs / "netcd", "--data-dir", "data", "--backup-url", "backup"):
        wait_for_backup(programs / "netcdctl", "backup", 1)
        first = put_all(secret(f"n{number // OBJECTS_PER_NAMESPACE}", number % OBJECTS_PER_NAMESPACE, size) for number in range(count))
        last = put_all(secret("n1", name, size) for name in range(CHANGES))
        wait_for_backup(programs / "netcdctl", "backup", last)
        subprocess.run([*netcdctl, "snapshot", "save", "netcd.db"], capture_output=True, check=True)
    shutil.rmtree("data")
    get: Command = [*netcdctl, "get", "/registry/secrets/n1/1"]
    diff: Command = [*netcdctl, "diff", "/registry/", "--namespace", "n1", "--revision", str(first)]
    subprocess.run([etcd / "etcdutl", "snapshot", "restore", "netcd.db", "--data-dir", "data"], capture_output=True, check=True)
    with member(etcd / "etcd", "--data-dir", "data"):
        subprocess.run([*netcdctl, "snapshot", "save", "etcd.db"], capture_output=True, check=True)
        print(f"{count} objects, of which {CHANGES} have changed. etcd's file has {os.path.getsize('etcd.db') // 10**6} MB.")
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
    }, rounds, prepare=lambda: shutil.rmtree("restored", ignore_errors=True))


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
