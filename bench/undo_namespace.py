#!/usr/bin/env python3
"""Measures "netcdctl undo --namespace": the time and memory for one namespace out of a large source. Needs Linux."""

import argparse
import base64
import http.client
import json
import os
import re
import subprocess
import tempfile
import time
from collections.abc import Iterator
from itertools import islice
from pathlib import Path
from typing import Any

PORT = 23790
CLIENT_URL, PEER_URL = f"http://127.0.0.1:{PORT}", f"http://127.0.0.1:{PORT + 1}"
OBJECT_BYTES = 6000
RESOURCES = ("deployments", "replicasets", "configmaps", "secrets")


def call(method: str, request: object) -> Any:
    connection = http.client.HTTPConnection("127.0.0.1", PORT, timeout=60)
    connection.request("POST", f"/v3/kv/{method}", json.dumps(request, default=lambda data: base64.b64encode(data).decode()))
    response = json.load(connection.getresponse())
    if "error" in response:
        raise RuntimeError(response["error"])
    return response


def field(number: int, content: bytes) -> bytes:
    """Encodes a protobuf field of less than 16 KiB."""
    length = [len(content)] if len(content) < 128 else [len(content) & 127 | 128, len(content) >> 7]
    return bytes([number << 3 | 2, *length]) + content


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


def fill_and_delete(megabytes: int, count: int) -> str:
    """Returns the last revision."""
    for namespace in ["prod", *(f"other-{number}" for number in range(megabytes * 10**6 // OBJECT_BYTES // count))]:
        objects = objects_of(namespace, count)
        while batch := [{"request_put": put} for put in islice(objects, 100)]:
            call("txn", {"success": batch})
    call("put", stored("namespaces/prod", metadata=field(9, b"")))
    for resource in RESOURCES:
        call("deleterange", {"key": f"/registry/{resource}/prod/".encode(), "range_end": f"/registry/{resource}/prod0".encode()})
    return str(call("deleterange", {"key": b"/registry/namespaces/prod"})["header"]["revision"])


def wait_for_member() -> None:
    for _ in range(600):
        try:
            call("range", {"key": b"/"})
            return
        except (OSError, RuntimeError):
            time.sleep(0.5)
    raise TimeoutError("the member does not start")


def wait_for_backup(netcdctl: Path, backup: str, revision: str) -> None:
    for _ in range(600):
        listed = subprocess.run([netcdctl, "archive", "list", "--backup-url", backup], capture_output=True, text=True).stdout
        if re.search(rf"\(revision {revision}\b", listed):
            return
        time.sleep(0.5)
    raise TimeoutError(f"the backup does not get to revision {revision}")


def measure(netcdctl: Path, source: list[str]) -> None:
    began = time.monotonic()
    command = [str(netcdctl), "--endpoints", CLIENT_URL, "undo", "/registry/", "--namespace", "prod", *source]
    with tempfile.TemporaryFile("w+") as output:
        _, status, usage = os.wait4(subprocess.Popen(command, stdout=output).pid, 0)
        if status != 0:
            raise RuntimeError("undo has failed")
        output.seek(0)
        times = f"{time.monotonic() - began:.1f} s, {usage.ru_utime + usage.ru_stime:.1f} s of CPU"
        print(f"{output.readlines()[-1].strip()} {times}, at most {usage.ru_maxrss >> 10} MiB.")


def prepare(netcdctl: Path, work: str, arguments: argparse.Namespace) -> list[str]:
    """Fills the member, deletes the namespace, and returns the flags that name the source."""
    backup, snapshot = f"{work}/backup", f"{work}/undo.db"
    if arguments.source == "backup":
        wait_for_backup(netcdctl, backup, "1")
        wait_for_backup(netcdctl, backup, fill_and_delete(arguments.mb, arguments.objects))
        return ["--backup-url", backup]
    wait_for_member()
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
        with subprocess.Popen([
                netcdctl.with_name("netcd"), "--data-dir", f"{work}/data", *backup, "--listen-peer-urls", PEER_URL,
                "--listen-client-urls", CLIENT_URL, "--advertise-client-urls", CLIENT_URL, "--log-level", "error"]) as member:
            try:
                measure(netcdctl, prepare(netcdctl, work, arguments))
            finally:
                member.kill()


if __name__ == "__main__":
    main()
