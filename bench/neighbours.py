#!/usr/bin/python3
"""Measures what a quiet client feels beside a flood, and in a cluster with one slow or stalled disk.

Usage: bench/neighbours.py SERVER [--only NAMES] [--seconds N] [--same-address]. SERVER is a netcd or an etcd.
It needs h2load (Debian's nghttp2-client) for the floods, and strace and root for the disks.
"""
import argparse
import base64
import contextlib
import http.client
import json
import re
import subprocess
import tempfile
import time
from collections.abc import Iterator
from fnmatch import fnmatch
from typing import Any, NamedTuple

PORTS = (23430, 23432, 23434)


def varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def message(first: bytes, second: bytes, rest: bytes = b"") -> bytes:
    """Returns a gRPC message that begins with two byte fields: a put's key and value, or a range's key and end."""
    body = b"\x0a" + varint(len(first)) + first + b"\x12" + varint(len(second)) + second + rest
    return len(body).to_bytes(5, "big") + body


class Flood(NamedTuple):
    name: str
    path: str
    request: bytes  # Empty for a GET over HTTP/1.1.
    connections: int
    streams: int  # The calls at once on each connection.
    keys: int = 0  # The keys of 1 KiB that it finds under /pods/.


PUT, RANGE, SERIALIZABLE = "/etcdserverpb.KV/Put", "/etcdserverpb.KV/Range", b"\x38\x01"
FLOODS = [
    Flood("small puts", PUT, message(b"noise", b"x" * 256), 8, 250),
    Flood("large puts", PUT, message(b"noise", b"x" * 100_000), 4, 16),
    Flood("lists", RANGE, message(b"/pods/", b"/pods0"), 4, 4, keys=50_000),
    Flood("small gets", RANGE, message(b"/pods/00000000", b""), 8, 250, keys=125),
    Flood("serializable gets", RANGE, message(b"/pods/00000000", b"", SERIALIZABLE), 8, 250, keys=125),
    Flood("v2 gets", "/v2/keys/", b"", 500, 1),
    Flood("v2 pages", "/v2/keys/pods", b"", 500, 1, keys=50),
    Flood("v2 lists", "/v2/keys/pods", b"", 64, 1, keys=5000),
]
DISKS = [("slow follower", False, 200), ("slow leader", True, 200), ("stalled leader", True, 60_000)]  # Leader or not; delay in ms.


def call(port: int, path: str, body: object) -> Any:
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=60)) as connection:
        connection.request("POST", path, json.dumps(body))
        response = connection.getresponse()
        if response.status != 200:
            raise OSError(response.read())
        return json.load(response)


def run_quiet_client(port: int, seconds: float, address: str = "127.0.0.2") -> list[float]:
    """Sends a put and a get 50 times a second. Returns their sorted milliseconds, retries included."""
    waits, end = [], time.monotonic() + seconds
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=1, source_address=(address, 0))) as connection:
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
    print(f"{name:17} {len(waits):5} done  p50 {waits[len(waits) // 2]:8.1f}  p99 {p99:7.1f}  max {waits[-1]:7.1f} ms{ratio}", flush=True)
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


def serves_v2(port: int) -> bool:
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=60)) as connection:
        connection.request("GET", "/v2/keys/")
        return connection.getresponse().status == 200


def fill_v2(port: int, count: int) -> None:
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=60)) as connection:
        for i in range(count):
            connection.request("PUT", f"/v2/keys/pods/{i:08d}?value={'p' * 1024}")
            connection.getresponse().read()


def fill_v3(port: int, count: int) -> None:
    value = base64.b64encode(b"p" * 1024).decode()
    for first in range(0, count, 125):
        keys = [base64.b64encode(b"/pods/%08d" % i).decode() for i in range(first, first + 125)]
        call(port, "/v3/kv/txn", {"success": [{"request_put": {"key": key, "value": value}} for key in keys]})


def measure_flood(program: str, flood: Flood, seconds: int, address: str) -> None:
    port = PORTS[0]
    with cluster(program, (port,)), tempfile.NamedTemporaryFile() as body:
        if not flood.request and not serves_v2(port):
            print(f"{flood.name}: this server has no v2 API")
            return
        body.write(flood.request)
        body.flush()
        (fill_v3 if flood.request else fill_v2)(port, flood.keys)
        alone = report("alone", run_quiet_client(port, seconds, address))
        protocol = ["-d", body.name, "-H", "content-type: application/grpc", "-H", "te: trailers"] if flood.request else ["--h1"]
        with subprocess.Popen(
                ["nice", "h2load", "-c", str(flood.connections), "-m", str(flood.streams), "-D", str(seconds + 2), *protocol,
                 f"http://127.0.0.1:{port}{flood.path}"], stdout=subprocess.PIPE, text=True) as load:
            time.sleep(1)
            report(flood.name, run_quiet_client(port, seconds, address), alone)
            summary = load.communicate()[0]
        if not (rate := re.search(r"finished in \S+ (\d+)\S* req/s", summary)) or rate[1] == "0":
            raise SystemExit(f"h2load got no responses:\n{summary}")
        print(f"{'':17} the flood made {rate[1]} requests/s", flush=True)


def measure_disk(program: str, name: str, is_leader: bool, delay_ms: int, seconds: int) -> None:
    with cluster(program, PORTS) as members:
        status = {port: call(port, "/v3/maintenance/status", {}) for port in PORTS}
        leader = next(port for port in PORTS if status[port]["leader"] == status[port]["header"]["member_id"])
        healthy, other = (port for port in PORTS if port != leader)
        with running("strace", "-f", "-qq", "-e", "trace=fdatasync,fsync", "-e", f"inject=fdatasync,fsync:delay_enter={delay_ms}ms",
                     "-p", str(members[leader if is_leader else other])):
            time.sleep(.5)
            report(name, run_quiet_client(healthy, 2.5))
            report("  after 3 s", run_quiet_client(healthy, seconds))


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("server")
    parser.add_argument("--only", default="*", help="names of rows, separated by commas, with wildcards: '*puts,*leader'")
    parser.add_argument("--seconds", type=int, default=10)
    parser.add_argument("--same-address", action="store_true", help="makes the quiet client a connection of the flood's client")
    options = parser.parse_args()
    names = [flood.name for flood in FLOODS] + [name for name, _, _ in DISKS]
    chosen = [name for name in names if any(fnmatch(name, pattern) for pattern in options.only.split(","))]
    if not chosen:
        parser.error(f"--only matches none of: {', '.join(names)}")
    for flood in FLOODS:
        if flood.name in chosen:
            measure_flood(options.server, flood, options.seconds, "127.0.0.1" if options.same_address else "127.0.0.2")
    for name, is_leader, delay_ms in DISKS:
        if name in chosen:
            measure_disk(options.server, name, is_leader, delay_ms, options.seconds)


if __name__ == "__main__":
    main()
