#!/usr/bin/python3
"""Measures how long a member of three takes to repair itself under writes, and what a client of another member sees meanwhile.

Usage: bench/repair.py SERVER [--megabytes N] [--pairs N]. SERVER is a netcd. The three directories, and a damaged copy, lie in TMPDIR.
"""
import argparse
import base64
import contextlib
import http.client
import json
import mmap
import shutil
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

PORTS = (23440, 23442, 23444)
VALUE_BYTES = 1_000_000
FAILURES = (OSError, http.client.HTTPException)


def encode(raw: bytes) -> str:
    return base64.b64encode(raw).decode()


def call(port: int, path: str, body: object) -> Any:
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=10)) as connection:
        connection.request("POST", path, json.dumps(body))
        response = connection.getresponse()
        if response.status != 200:
            raise OSError(response.read().decode())
        return json.load(response)


def put(port: int, key: bytes, value: bytes) -> None:
    call(port, "/v3/kv/put", {"key": encode(key), "value": encode(value)})


def await_key(port: int, key: bytes) -> None:
    deadline = time.monotonic() + 600
    while time.monotonic() < deadline:
        with contextlib.suppress(*FAILURES):
            call(port, "/v3/kv/range", {"key": encode(key)})
            return
        time.sleep(0.05)
    raise TimeoutError(f"the member at port {port} does not serve {key!r}")


def flip(path: Path, mark: bytes) -> None:
    with path.open("r+b") as file, mmap.mmap(file.fileno(), 0) as content:
        offset = content.find(mark)
        if offset < 0:
            raise LookupError(f"{path} does not hold {mark!r}")
        while offset >= 0:
            content[offset] ^= 1
            offset = content.find(mark, offset)


class Member:
    def __init__(self, server: str, folder: Path, port: int) -> None:
        self.port = port
        self.files = folder / str(port) / "member"
        url, peer = f"http://127.0.0.1:{port}", f"http://127.0.0.1:{port + 1}"
        self.command = [
            server, f"--name=m{port}", f"--data-dir={folder / str(port)}", f"--listen-client-urls={url}", f"--advertise-client-urls={url}",
            f"--listen-peer-urls={peer}", f"--initial-advertise-peer-urls={peer}", "--quota-backend-bytes=-1", "--max-wals=1",
            "--initial-cluster=" + ",".join(f"m{other}=http://127.0.0.1:{other + 1}" for other in PORTS),
            *(["--avoid-leadership"] if port == PORTS[-1] else [])]
        self.start()

    def start(self) -> None:
        self.process = subprocess.Popen(self.command, stderr=subprocess.DEVNULL)

    def stop(self) -> None:
        self.process.terminate()
        self.process.wait()

    def rejoin(self) -> None:
        self.command.append(f"--rejoin=http://127.0.0.1:{PORTS[0]}")
        self.restart_after(lambda: shutil.rmtree(self.files))

    def restart_after(self, damage: Callable[[], None]) -> None:
        self.stop()
        damage()
        self.start()


def measure(name: str, damage: Callable[[], None]) -> None:
    """Prints the time until the last member serves the first key again, and the puts of one client meanwhile."""
    times: list[float] = []
    failures: list[Exception] = []
    done = threading.Event()

    def write() -> None:
        while not done.wait(0.005):
            began = time.monotonic()
            try:
                put(PORTS[0], b"small", b"<small>")
            except FAILURES as failure:
                failures.append(failure)
            times.append(1000 * (time.monotonic() - began))

    writer = threading.Thread(target=write)
    writer.start()
    try:
        damage()
        began = time.monotonic()
        await_key(PORTS[-1], b"0")
        seconds = time.monotonic() - began
    finally:
        done.set()
        writer.join()
    times.sort()
    median = times[len(times) // 2]
    print(f"| {name} | {seconds:.1f} s | {median:.0f} ms | {times[-1]:.0f} ms | {len(failures)} of {len(times)} |", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("server")
    parser.add_argument("--megabytes", type=int, default=2000)
    parser.add_argument("--pairs", type=int, default=0, help="only alternates a join and a lost db, so many times")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as stops:
        members = [Member(options.server, Path(folder), port) for port in PORTS]
        for member in members:
            stops.callback(member.stop)
        await_key(PORTS[0], b"0")
        for number in range(options.megabytes):
            put(PORTS[0], b"%d" % number, (b"<value %d>" % number).ljust(VALUE_BYTES, b"."))
        victim = members[-1]
        db = victim.files / "snap" / "db"
        await_key(victim.port, b"0")
        print("| Damage | Serves again after | Median put | Slowest put | Failed puts |\n| --- | --- | --- | --- | --- |")
        for _ in range(options.pairs):
            measure("none: it joins as a new member", victim.rejoin)
            measure("`db` is lost", lambda: victim.restart_after(db.unlink))
        if options.pairs:
            return
        measure("none: a restart", lambda: victim.restart_after(lambda: None))
        measure("a value, while running", lambda: flip(db, b"<value 0>"))
        measure("a value, at a start", lambda: victim.restart_after(lambda: flip(db, b"<value 0>")))
        measure("`db` is lost", lambda: victim.restart_after(db.unlink))
        measure("the end of the WAL", lambda: victim.restart_after(lambda: flip(max((victim.files / "wal").glob("*.wal")), b"<small>")))
        measure("none: it joins as a new member", victim.rejoin)


if __name__ == "__main__":
    main()
