#!/usr/bin/env python3
"""Measures "netcdctl get" and "netcdctl diff" on a large snapshot file and backup, beside etcdutl and a restore. Needs Linux."""

import argparse
import os
import random
import shutil
import subprocess
import tempfile
from itertools import cycle, islice
from pathlib import Path

from harness import CLIENT_URL, PEER_URL, PORT, Command, compressible, field, measure, member, put_all, wait_for_backup
from slow_bucket import slow_bucket

OBJECTS_PER_NAMESPACE = 5000
CHANGES = 10
BUCKET_DELAY_SECONDS = 0.02
OLD_OBJECT = "/registry/secrets/n0/1"


def secret(number: int, size: int) -> dict[str, bytes]:
    namespace, name = f"n{number // OBJECTS_PER_NAMESPACE}", number % OBJECTS_PER_NAMESPACE
    data = field(2, field(1, b"key") + field(2, compressible(size)))
    content = field(1, field(1, b"%d" % name) + field(3, namespace.encode())) + data
    value = b"k8s\0" + field(1, field(1, b"v1") + field(2, b"Secret")) + field(2, content)
    return {"key": f"/registry/secrets/{namespace}/{name}".encode(), "value": value}


def write(programs: Path, count: int, size: int, updates: int) -> tuple[int, int]:
    """Makes a backup whose base has all objects, and a snapshot file. Returns the revisions before and after the last changes."""
    with member(programs / "netcd", "--data-dir", "data"):
        put_all(secret(number, size) for number in random.sample(range(count), count))
    with member(programs / "netcd", "--data-dir", "data", "--backup-url", "backup", "--backup-key-file", "backup.key"):
        first = put_all(iter([{"key": b"/begun", "value": b""}]))
        wait_for_backup(programs / "netcdctl", "backup", first, "--backup-key-file", "backup.key")
        if updates > 0:
            updated = random.sample(range(OBJECTS_PER_NAMESPACE, count), count - OBJECTS_PER_NAMESPACE)
            first = put_all(secret(number, size) for number in islice(cycle(updated), updates))
        last = put_all(secret(OBJECTS_PER_NAMESPACE + name, size) for name in range(CHANGES))
        wait_for_backup(programs / "netcdctl", "backup", last, "--backup-key-file", "backup.key")
        subprocess.run([programs / "netcdctl", "--endpoints", CLIENT_URL, "snapshot", "save", "netcd.db"], capture_output=True, check=True)
    shutil.rmtree("data")
    return first, last


def measure_files(netcdctl: Path, etcd: Path, first: int, last: int, rounds: int) -> None:
    client: Command = [netcdctl, "--endpoints", CLIENT_URL]
    get: Command = [*client, "get", OLD_OBJECT]
    diff: Command = [*client, "diff", "/registry/", "--namespace", "n1", "--revision", str(first)]
    subprocess.run([etcd / "etcdutl", "snapshot", "restore", "netcd.db", "--data-dir", "data"], capture_output=True, check=True)
    with member(etcd / "etcd", "--data-dir", "data"):
        subprocess.run([*client, "snapshot", "save", "etcd.db"], capture_output=True, check=True)
        print(f"etcd's file has {os.path.getsize('etcd.db') // 10**6} MB.")
        measure({
            "etcdutl snapshot status": [etcd / "etcdutl", "snapshot", "status", "etcd.db"],
            "get from etcd's file": [*get, "--snapshot", "etcd.db"],
            "the same without the checksum": [*get, "--snapshot", "etcd.db", "--skip-hash-check"],
            "get from netcd's file": [*get, "--snapshot", "netcd.db"],
            "diff within etcd's file": [*diff, "--snapshot", "etcd.db", "--to-revision", str(last)],
            "diff of etcd's file and etcd": [*diff, "--snapshot", "etcd.db"],
            "diff within etcd": diff,
        }, rounds)


def measure_backup(netcdctl: Path, first: int, last: int, rounds: int) -> None:
    def commands(url: str, place: str) -> dict[str, Command]:
        backup = ["--backup-url", url, "--backup-key-file", "backup.key"]
        diff: Command = [netcdctl, "diff", "/registry/", "--namespace", "n1", "--revision", str(first), "--to-revision", str(last), *backup]
        return {
            f"restore from {place}": [netcdctl, "restore", *backup, "--output-dir", "restored", "--initial-cluster", f"n1={PEER_URL}"],
            f"get from {place}": [netcdctl, "get", OLD_OBJECT, *backup],
            f"diff of one object within {place}": [*diff, "--only", "secrets/1"],
            f"diff of a namespace within {place}": diff,
        }

    def prepare() -> None:
        shutil.rmtree("restored", ignore_errors=True)

    with slow_bucket(PORT + 2, Path("backup"), BUCKET_DELAY_SECONDS) as bucket:
        print(f"The backup has {sum(bucket.sizes.values()) // 10**6} MB in {len(bucket.sizes)} objects.")
        measure(commands("backup", "a folder"), rounds, prepare)
        measure(commands("s3://bucket", "a bucket"), rounds, prepare, bucket.take_counts)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", type=Path, help="the folder with netcd and netcdctl")
    parser.add_argument("etcd", type=Path, nargs="?", help="the folder with etcd and etcdutl; without it, only the backup is read")
    parser.add_argument("--mb", type=int, default=1000, help="the size of all objects")
    parser.add_argument("--objects", type=int, default=100_000, help="their number")
    parser.add_argument("--updates", type=int, default=0, help="the number of puts in the log after the base")
    parser.add_argument("--rounds", type=int, default=3)
    arguments = parser.parse_args()
    programs, etcd = arguments.programs.resolve(), arguments.etcd and arguments.etcd.resolve()
    with tempfile.TemporaryDirectory() as work:
        os.chdir(work)
        Path("backup.key").write_text(os.urandom(32).hex())
        first, last = write(programs, arguments.objects, arguments.mb * 10**6 // arguments.objects - 100, arguments.updates)
        print(f"{arguments.objects} objects, of which {CHANGES} have changed.")
        if etcd:
            measure_files(programs / "netcdctl", etcd, first, last, arguments.rounds)
        measure_backup(programs / "netcdctl", first, last, arguments.rounds)


if __name__ == "__main__":
    main()
