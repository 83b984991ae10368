#!/usr/bin/python3
"""Measures three members on the disks and networks of a cloud: syncs of milliseconds, one slow disk, zones far apart.

Usage: bench/disks.py [--only NAMES] [--seconds N] SERVER... Each SERVER is a netcd or an etcd, and gets a column. LEADER+FOLLOWER is a
mixed cluster. It needs h2load (Debian's nghttp2-client).
"""
import argparse
import asyncio
import contextlib
import http.client
import multiprocessing
import random
import re
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from fnmatch import fnmatch
from functools import partial
from pathlib import Path
from typing import NamedTuple

from neighbours import call, running, varint

PORTS = (23440, 23443, 23446)  # The leader, a follower, and the follower that clients use.
PEER, RELAY = 1, 2  # Offsets from a client port. Across zones, peers dial the relay.
WRITERS, PAUSE_SECONDS, LEASE = 4, 0.02, 7


class Setting(NamedTuple):
    name: str
    sync_ms: float  # Added to each sync, which takes about half a millisecond by itself.
    follower_sync_ms: int = 0  # Instead of that, at the follower that clients use.
    round_trip_ms: int = 0


SETTINGS = [
    Setting("syncs of 11 ms", sync_ms=10.5),
    Setting("syncs of 3 ms", sync_ms=2.5),
    Setting("a follower's syncs of 200 ms", sync_ms=10.5, follower_sync_ms=200),
    Setting("round trips of 20 ms", sync_ms=0, round_trip_ms=20),
]
RATE = Setting("updates/s of 64 clients, syncs of 3 ms", sync_ms=2.5)


def relay(delay_seconds: float) -> None:
    """Passes the peers' bytes on after a delay."""
    async def forward(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        def write(data: bytes) -> None:
            if not writer.is_closing():
                writer.write(data)

        with contextlib.suppress(OSError):
            while data := await reader.read(1 << 16):
                asyncio.get_running_loop().call_later(delay_seconds, write, data)
        asyncio.get_running_loop().call_later(delay_seconds, writer.close)

    async def accept(port: int, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with contextlib.suppress(OSError):
            far_reader, far_writer = await asyncio.open_connection("127.0.0.1", port + PEER)
            await asyncio.gather(forward(reader, far_writer), forward(far_reader, writer))
        writer.close()

    async def serve() -> None:
        servers = [await asyncio.start_server(partial(accept, port), "127.0.0.1", port + RELAY) for port in PORTS]
        await asyncio.gather(*(server.serve_forever() for server in servers))

    asyncio.run(serve())


def member(program: str, port: int, setting: Setting, data: str) -> contextlib.AbstractContextManager[int]:
    peers = {other: f"http://127.0.0.1:{other + (RELAY if setting.round_trip_ms else PEER)}" for other in PORTS}
    sync_ms = setting.follower_sync_ms if setting.follower_sync_ms and port == PORTS[-1] else setting.sync_ms
    prefix = [str(Path(__file__).with_name("slow_syncs.py")), str(sync_ms)] if sync_ms else []
    return running(
        *prefix, program, "--name", f"m{port}", "--data-dir", f"{data}/{port}",
        "--initial-cluster", ",".join(f"m{other}={url}" for other, url in peers.items()),
        "--listen-client-urls", f"http://127.0.0.1:{port}", "--advertise-client-urls", f"http://127.0.0.1:{port}",
        "--listen-peer-urls", f"http://127.0.0.1:{port + PEER}", "--initial-advertise-peer-urls", peers[port])


def lead_at_first_port() -> None:
    deadline = time.monotonic() + 60
    while time.monotonic() < deadline:
        with contextlib.suppress(OSError, KeyError):
            ids = {port: call(port, "/v3/kv/put", {"key": "cg=="})["header"]["member_id"] for port in PORTS}
            leader = call(PORTS[0], "/v3/maintenance/status", {})["leader"]
            if leader == ids[PORTS[0]]:
                return
            call(next(port for port in PORTS if ids[port] == leader), "/v3/maintenance/transfer-leadership", {"targetID": ids[PORTS[0]]})
        time.sleep(0.2)
    raise SystemExit("the cluster has no leader")


@contextlib.contextmanager
def cluster(server: str, setting: Setting) -> Iterator[None]:
    leader, _, follower = server.partition("+")
    with tempfile.TemporaryDirectory() as data, contextlib.ExitStack() as stack:
        if setting.round_trip_ms:
            links = multiprocessing.Process(target=relay, args=(setting.round_trip_ms / 2000,), daemon=True)
            links.start()
            stack.callback(links.kill)
        for port in PORTS:
            stack.enter_context(member(leader if port == PORTS[0] else follower or leader, port, setting, data))
        lead_at_first_port()
        yield


def connect(port: int) -> contextlib.closing[http.client.HTTPConnection]:
    return contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=10))


def post(connection: http.client.HTTPConnection, path: str, body: str) -> None:
    connection.request("POST", "/v3/" + path, body)
    if b"revision" not in (response := connection.getresponse().read()):
        raise OSError(f"{path}: {response!r}")


def repeat(seconds: int, measure: Callable[[], float]) -> list[float]:
    """Returns the milliseconds of requests at random times."""
    waits, end = [], time.monotonic() + seconds
    while time.monotonic() < end:
        time.sleep(random.expovariate(1 / PAUSE_SECONDS))
        waits.append(measure() * 1000)
    return waits


def time_requests(path: str, body: str, port: int, seconds: int) -> list[float]:
    def measure() -> float:
        began = time.monotonic()
        post(connection, path, body)
        return time.monotonic() - began

    with connect(port) as connection:
        return repeat(seconds, measure)


def time_events(port: int, seconds: int) -> list[float]:
    """Times a put at the other follower until its event arrives at this member."""
    def measure() -> float:
        began = time.monotonic()
        writer.request("POST", "/v3/kv/put", f'{{"key":"{key}"}}')
        events.readline()
        took = time.monotonic() - began
        writer.getresponse().read()
        return took

    key = "dw==" if port == PORTS[0] else "eA=="
    with connect(port) as watcher, connect(PORTS[1]) as writer:
        watcher.request("POST", "/v3/watch", f'{{"create_request":{{"key":"{key}"}}}}')
        events = watcher.getresponse()
        events.readline()
        return repeat(seconds, measure)


# The name, how many clients at each of the two members, and what they do.
CLIENTS: list[tuple[str, int, Callable[[int, int], list[float]]]] = [
    ("put", WRITERS, partial(time_requests, "kv/put", '{"key":"cQ=="}')),
    ("linearizable get", 1, partial(time_requests, "kv/range", '{"key":"cg=="}')),
    ("lease renewal", 1, partial(time_requests, "lease/keepalive", f'{{"ID":{LEASE}}}')),
    ("watch event", 1, time_events),
]


def measure_latencies(server: str, setting: Setting, seconds: int) -> list[str]:
    """Returns a cell for each of CLIENTS."""
    def summarize(waits: list[float]) -> str:
        return f"{sorted(waits)[len(waits) // 2]:.1f} ({sorted(waits)[len(waits) * 99 // 100]:.0f})"

    with cluster(server, setting), ThreadPoolExecutor(2 * sum(count for _, count, _ in CLIENTS)) as pool:
        call(PORTS[0], "/v3/lease/grant", {"ID": LEASE, "TTL": 60})
        runs = [[[pool.submit(client, port, seconds) for _ in range(count)] for port in (PORTS[0], PORTS[-1])]
                for _, count, client in CLIENTS]
        return [" / ".join(summarize([wait for run in at_member for wait in run.result()]) for at_member in row) for row in runs]


def measure_rate(server: str, seconds: int) -> str:
    """Sends the leader the transaction of a Kubernetes update: compare the revision, put 1 KB, else get."""
    def field(number: int, value: bytes) -> bytes:
        return varint(number << 3 | 2) + varint(len(value)) + value

    key = field(1, b"r")
    update = field(1, b"\x08\x01\x10\x02" + field(3, b"r") + b"\x30\x00") + field(2, field(2, key + field(2, b"x" * 1024)))
    update += field(3, field(1, key))
    with cluster(server, RATE), tempfile.NamedTemporaryFile() as body:
        body.write(len(update).to_bytes(5, "big") + update)
        body.flush()
        before = int(call(PORTS[0], "/v3/kv/range", {"key": "cg=="})["header"]["revision"])
        summary = subprocess.run(
            ["h2load", "-c", "64", "-D", str(seconds), "-d", body.name, "-H", "content-type: application/grpc", "-H", "te: trailers",
             f"http://127.0.0.1:{PORTS[0]}/etcdserverpb.KV/Txn"], capture_output=True, text=True, check=True).stdout
        if not re.search(r" 0 failed", summary):
            raise SystemExit(f"h2load failed:\n{summary}")
        return f"{(int(call(PORTS[0], '/v3/kv/range', {'key': 'cg=='})['header']['revision']) - before) / seconds:,.0f}"


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("server", nargs="+")
    parser.add_argument("--only", default="*", help="names of settings, separated by commas, with wildcards: '*11 ms,updates*'")
    parser.add_argument("--seconds", type=int, default=10)
    options = parser.parse_args()
    chosen = [setting for setting in [*SETTINGS, RATE] if any(fnmatch(setting.name, pattern) for pattern in options.only.split(","))]
    if not chosen:
        parser.error(f"--only matches none of: {'; '.join(setting.name for setting in [*SETTINGS, RATE])}")
    print(f"| Median (p99) in ms, at the leader / a follower | {' | '.join(options.server)} |\n| --- |{' ---: |' * len(options.server)}")
    for setting in chosen:
        if setting == RATE:
            print(f"| {RATE.name} | {' | '.join(measure_rate(server, options.seconds) for server in options.server)} |", flush=True)
            continue
        columns = [measure_latencies(server, setting, options.seconds) for server in options.server]
        for (name, _, _), *cells in zip(CLIENTS, *columns):
            print(f"| {setting.name}: {name} | {' | '.join(cells)} |", flush=True)


if __name__ == "__main__":
    main()
