#!/usr/bin/python3
"""Measures what a quiet client feels beside a flood, and in a cluster with one slow or stalled disk.

Usage: bench/neighbours.py SERVER [--only floods|disks] [--seconds N]. SERVER is a netcd or an etcd.
It needs h2load (Debian's nghttp2-client) for the floods, and strace and root for the disks.
"""
import argparse
import base64
import contextlib
import http.client
import json
import subprocess
import tempfile
import time
from collections.abc import Iterator
from typing import Any

PORTS = (23430, 23432, 23434)


def varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def message(first: bytes, second: bytes) -> bytes:
    """Returns a gRPC message with two byte fields: a put's key and value, or a range's key and end."""
    body = b"\x0a" + varint(len(first)) + first + b"\x12" + varint(len(second)) + second
    return len(body).to_bytes(5, "big") + body


# The name, method, request, connections, and calls at once on each.
FLOODS = [
    ("small puts", "Put", message(b"noise", b"x" * 256), 8, 250),
    ("large puts", "Put", message(b"noise", b"x" * 100_000), 4, 16),
    ("lists", "Range", message(b"/pods/", b"/pods0"), 4, 4),
]


def call(port: int, path: str, body: object) -> Any:
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=60)) as connection:
        connection.request("POST", path, json.dumps(body))
        response = connection.getresponse()
        if response.status != 200:
            raise OSError(response.read())
        return json.load(response)


def run_quiet_client(port: int, seconds: float) -> list[float]:
    """Sends a put and a get 50 times a second, from an address of its own. Returns their sorted milliseconds, retries included."""
    waits, end = [], time.monotonic() + seconds
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=1, source_address=("127.0.0.2", 0))) as connection:
        while (began := time.monotonic()) < end:
            while time.monotonic() < end and not put_and_get(connection):
                connection.close()
                time.sleep(.02)
            waits.append((time.monotonic() - began) * 1000)
            time.sleep(.02)
    return sorted(waits)


def put_and_get(connection: http.client.HTTPConnection) -> bool:
    try:
        for path in "put", "range":
            connection.request("POST", "/v3/kv/" + path, '{"key":"cQ=="}')
            if b"revision" not in connection.getresponse().read():
                return False
    except (OSError, http.client.HTTPException):
        return False
    return True


def report(name: str, waits: list[float], p99_alone: float | None = None) -> float:
    p99 = waits[len(waits) * 99 // 100]
    ratio = f"  {p99 / p99_alone:.1f} times its p99 alone" if p99_alone else ""
    print(f"{name:16} {len(waits):5} done  p50 {waits[len(waits) // 2]:8.1f}  p99 {p99:8.1f}  max {waits[-1]:8.1f} ms{ratio}", flush=True)
    return p99


@contextlib.contextmanager
def running(*command: str) -> Iterator[int]:
    with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
        try:
            yield process.pid
        finally:
            process.kill()


@contextlib.contextmanager
def cluster(program: str, ports: tuple[int, ...]) -> Iterator[dict[int, int]]:
    """Yields the process ID of each member by its client port, once all take writes."""
    peers = ",".join(f"m{port}=http://127.0.0.1:{port + 1}" for port in ports)
    with tempfile.TemporaryDirectory() as data, contextlib.ExitStack() as stack:
        members = {port: stack.enter_context(running(
            program, "--name", f"m{port}", "--data-dir", f"{data}/{port}", "--initial-cluster", peers,
            "--quota-backend-bytes", str(8 << 30),
            "--listen-client-urls", f"http://127.0.0.1:{port}", "--advertise-client-urls", f"http://127.0.0.1:{port}",
            "--listen-peer-urls", f"http://127.0.0.1:{port + 1}", "--initial-advertise-peer-urls", f"http://127.0.0.1:{port + 1}"))
            for port in ports}
        for port in ports:
            if not any(len(run_quiet_client(port, 1)) > 1 for _ in range(30)):
                raise SystemExit(f"{program} takes no writes at port {port}")
        yield members


def measure_floods(program: str, seconds: int) -> None:
    port, value = PORTS[0], base64.b64encode(b"p" * 1024).decode()
    for name, method, request, connections, streams in FLOODS:
        with cluster(program, (port,)), tempfile.NamedTemporaryFile() as body:
            body.write(request)
            body.flush()
            for first in range(0, 50_000 if method == "Range" else 0, 125):
                keys = [base64.b64encode(b"/pods/%08d" % i).decode() for i in range(first, first + 125)]
                call(port, "/v3/kv/txn", {"success": [{"request_put": {"key": key, "value": value}} for key in keys]})
            alone = report("alone", run_quiet_client(port, seconds))
            with running(
                    "nice", "h2load", "-c", str(connections), "-m", str(streams), "-D", str(seconds + 9), "-d", body.name,
                    "-H", "content-type: application/grpc", "-H", "te: trailers", f"http://127.0.0.1:{port}/etcdserverpb.KV/{method}"):
                time.sleep(1)
                report(name, run_quiet_client(port, seconds), alone)


def measure_disks(program: str, seconds: int) -> None:
    for name, is_leader, delay_ms in ("slow follower", False, 200), ("slow leader", True, 200), ("stalled leader", True, 60_000):
        with cluster(program, PORTS) as members:
            status = {port: call(port, "/v3/maintenance/status", {}) for port in PORTS}
            leader = next(port for port in PORTS if status[port]["leader"] == status[port]["header"]["member_id"])
            healthy, other = (port for port in PORTS if port != leader)
            with running("strace", "-f", "-qq", "-e", "trace=fdatasync,fsync", "-e", f"inject=fdatasync,fsync:delay_enter={delay_ms}ms",
                         "-p", str(members[leader if is_leader else other])):
                time.sleep(.5)
                report(name, run_quiet_client(healthy, seconds * 2))


if __name__ == "__main__":
    parser = argparse.ArgumentParser()
    parser.add_argument("server")
    parser.add_argument("--only", choices=["floods", "disks"])
    parser.add_argument("--seconds", type=int, default=5)
    options = parser.parse_args()
    if options.only != "disks":
        measure_floods(options.server, options.seconds)
    if options.only != "floods":
        measure_disks(options.server, options.seconds)
