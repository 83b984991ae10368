"""Starts one member, fills it, and measures commands. The scripts that time netcdctl share it. Needs Linux."""

import base64
import http.client
import json
import os
import random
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

_PHRASES = [random.Random(number).randbytes(24).hex().encode() for number in range(200)]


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


def compressible(size: int) -> bytes:
    """Mixes phrases that all values share with random IDs. A backup packs that to about a fifth, as it does Kubernetes' objects."""
    phrases = random.choices(_PHRASES, k=size // len(_PHRASES[0]) + 1)
    return b"".join(phrase + random.randbytes(8) for phrase in phrases)[:size]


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


def wait_for_backup(netcdctl: Path, backup: str, revision: int, *flags: str) -> None:
    for _ in range(600):
        listed = subprocess.run([netcdctl, "archive", "list", "--backup-url", backup, *flags], capture_output=True, text=True).stdout
        if re.search(rf"\(revision {revision}\b", listed):
            return
        time.sleep(0.5)
    raise TimeoutError(f"the backup does not get to revision {revision}")


def measure(
        commands: dict[str, Command], rounds: int = 1, prepare: Callable[[], None] = os.sync,
        take_counts: Callable[[], str] | None = None) -> None:
    """The commands take turns. Each figure is a median, except for the counts of a bucket, which are those of the last round."""
    runs: dict[str, list[list[float]]] = {name: [] for name in commands}
    counts: dict[str, str] = {}
    for name, command in list(commands.items()) * rounds:
        prepare()
        began = time.monotonic()
        process = subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        os.waitid(os.P_PID, process.pid, os.WEXITED | os.WNOWAIT)
        elapsed = time.monotonic() - began
        read_bytes = int(Path(f"/proc/{process.pid}/io").read_text().split()[1])
        _, status, usage = os.wait4(process.pid, 0)
        if status != 0:
            raise RuntimeError(f"{command} has failed")
        runs[name].append([elapsed, usage.ru_utime + usage.ru_stime, usage.ru_maxrss >> 10, read_bytes])
        counts[name] = take_counts() if take_counts else ""
    for name, figures in runs.items():
        seconds, cpu, memory, read = (float(statistics.median(column)) for column in zip(*figures))
        moved = counts[name] or f"{read / 10**6:.1f} MB read"
        print(f"{name}: {seconds:.2f} s, {cpu:.2f} s of CPU, at most {memory:.0f} MiB, {moved}", flush=True)
