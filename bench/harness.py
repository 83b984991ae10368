"""Starts one member, fills it, and measures commands. The scripts that time netcdctl share it. Needs Linux."""

import base64
import http.client
import json
import os
import re
import statistics
import subprocess
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from itertools import islice
from pathlib import Path
from typing import Any

PORT = 23790
CLIENT_URL, PEER_URL = f"http://127.0.0.1:{PORT}", f"http://127.0.0.1:{PORT + 1}"
Command = list[str | Path]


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


def put_all(puts: Iterator[dict[str, bytes]]) -> int:
    """Returns the last revision."""
    while batch := [{"request_put": put} for put in islice(puts, 100)]:
        revision = int(call("txn", {"success": batch})["header"]["revision"])
    return revision


@contextmanager
def running(command: Command) -> Iterator[None]:
    with subprocess.Popen(command, stderr=subprocess.DEVNULL) as process:
        try:
            yield
        finally:
            process.terminate()


@contextmanager
def member(program: Path, *flags: str, client_urls: str = CLIENT_URL) -> Iterator[None]:
    """Runs netcd or etcd."""
    with running([program, *flags, "--listen-peer-urls", PEER_URL, "--listen-client-urls", client_urls,
                  "--advertise-client-urls", CLIENT_URL, "--quota-backend-bytes", str(8 << 30)]):
        _wait_for_member()
        yield


def _wait_for_member() -> None:
    for _ in range(600):
        try:
            call("range", {"key": b"/"})
            return
        except (OSError, RuntimeError):
            time.sleep(0.5)
    raise TimeoutError(f"the member does not start; are the ports from {PORT} on free?")


def wait_for_backup(netcdctl: Path, backup: str, revision: int) -> None:
    for _ in range(600):
        listed = subprocess.run([netcdctl, "archive", "list", "--backup-url", backup], capture_output=True, text=True).stdout
        if re.search(rf"\(revision {revision}\b", listed):
            return
        time.sleep(0.5)
    raise TimeoutError(f"the backup does not get to revision {revision}")


def measure(commands: dict[str, Command], rounds: int = 1, prepare: Callable[[], None] = os.sync) -> None:
    """The commands take turns. Each figure is a median."""
    runs: dict[str, list[tuple[float, float, int]]] = {name: [] for name in commands}
    for name, command in list(commands.items()) * rounds:
        prepare()
        began = time.monotonic()
        _, status, usage = os.wait4(subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL).pid, 0)
        if status != 0:
            raise RuntimeError(f"{command} has failed")
        runs[name].append((time.monotonic() - began, usage.ru_utime + usage.ru_stime, usage.ru_maxrss >> 10))
    for name, figures in runs.items():
        seconds, cpu, memory = map(statistics.median, zip(*figures))
        print(f"{name}: {seconds:.2f} s, {cpu:.2f} s of CPU, at most {memory:.0f} MiB", flush=True)
