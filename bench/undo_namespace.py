#!/usr/bin/env python3
"""Measures "netcdctl undo --namespace": the time and memory for one namespace out of a large source. Needs Linux."""

import argparse
import os
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path

from harness import CLIENT_URL, call, field, measure, member, put_all, wait_for_backup

OBJECT_BYTES = 6000
RESOURCES = ("deployments", "replicasets", "configmaps", "secrets")


def stored(path: str, metadata: bytes = b"") -> dict[str, bytes]:
    """The content is random, so that the backup cannot compress it."""
    content = field(1, field(5, path.encode()) + metadata) + field(2, os.urandom(OBJECT_BYTES))
    return {"key": f"/registry/{path}".encode(), "value": b"k8s\0" + field(2, content)}


def objects_of(namespace: str, count: int) -> Iterator[dict[str, bytes]]:
    """Each deployment owns one object of each other resource."""
    yield stored(f"namespaces/{namespace}")
    for number in range(count - 1):
        name, kind = divmod(number, len(RESOURCES))
        owner = field(13, field(4, f"deployments/{namespace}/{name}".encode())) if kind else b""
        yield stored(f"{RESOURCES[kind]}/{namespace}/{name}", owner)


def fill_and_delete(megabytes: int, count: int) -> int:
    """Returns the last revision."""
    for namespace in ["prod", *(f"other-{number}" for number in range(megabytes * 10**6 // OBJECT_BYTES // count))]:
        put_all(objects_of(namespace, count))
    call("put", stored("namespaces/prod", metadata=field(9, b"")))
    for resource in RESOURCES:
        call("deleterange", {"key": f"/registry/{resource}/prod/".encode(), "range_end": f"/registry/{resource}/prod0".encode()})
    return int(call("deleterange", {"key": b"/registry/namespaces/prod"})["header"]["revision"])


def prepare(netcdctl: Path, work: str, arguments: argparse.Namespace) -> list[str]:
    """Fills the member, deletes the namespace, and returns the flags that name the source."""
    backup, snapshot = f"{work}/backup", f"{work}/undo.db"
    if arguments.source == "backup":
        wait_for_backup(netcdctl, backup, 1)
        wait_for_backup(netcdctl, backup, fill_and_delete(arguments.mb, arguments.objects))
        return ["--backup-url", backup]
    fill_and_delete(arguments.mb, arguments.objects)
    if arguments.source == "cluster":
        return []
    subprocess.run([netcdctl, "--endpoints", CLIENT_URL, "snapshot", "save", snapshot], capture_output=True, check=True)
    print(f"The file has {os.path.getsize(snapshot) // 10**6} MB.")
    return ["--snapshot", snapshot]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", type=Path, help="the folder with netcd and netcdctl")
    parser.add_argument("--mb", type=int, default=1000, help="the size of all objects")
    parser.add_argument("--objects", type=int, default=5000, help="the objects of each namespace")
    parser.add_argument("--source", choices=("backup", "snapshot", "cluster"), default="backup", help="what the undo reads")
    arguments = parser.parse_args()
    netcdctl = arguments.programs.resolve() / "netcdctl"
    with tempfile.TemporaryDirectory() as work:
        backup = ["--backup-url", f"{work}/backup"] if arguments.source == "backup" else []
        with member(netcdctl.with_name("netcd"), "--data-dir", f"{work}/data", *backup):
            source = prepare(netcdctl, work, arguments)
            measure({"undo": [netcdctl, "--endpoints", CLIENT_URL, "undo", "/registry/", "--namespace", "prod", *source]})


if __name__ == "__main__":
    main()
