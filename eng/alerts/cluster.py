"""Members on fixed ports in the working directory, and the faults of their disks and networks."""

import base64
import http.client
import json
import os
import queue
import re
import signal
import socket
import subprocess
import threading
import time
from collections.abc import Callable
from contextlib import closing, suppress
from pathlib import Path
from typing import Any

DEADLINE_SECONDS = 240


class CheckError(Exception):
    """A claim does not hold."""


def require(condition: object, problem: str) -> None:
    if not condition:
        raise CheckError(problem)


def wait_until(what: str, condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + DEADLINE_SECONDS
    while True:
        with suppress(OSError, http.client.HTTPException):
            if condition():
                return
        require(time.monotonic() < deadline, f"gave up waiting for {what}")
        time.sleep(0.5)


def fetch(port: int, method: str, path: str, body: str | None = None) -> tuple[int, str]:
    with closing(http.client.HTTPConnection("127.0.0.1", port, timeout=30)) as connection:
        connection.request(method, path, body, {"Content-Type": "application/x-www-form-urlencoded"} if path.startswith("/v2") else {})
        response = connection.getresponse()
        return response.status, response.read().decode()


def encode(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


class Loop:
    """Repeats an action in the background, whether or not the members respond."""

    def __init__(self, pause_seconds: float, action: Callable[[], object]) -> None:
        self._stopped = threading.Event()
        self._thread = threading.Thread(target=self._run, args=(pause_seconds, action), daemon=True)
        self._thread.start()

    def stop(self) -> None:
        self._stopped.set()
        self._thread.join()

    def _run(self, pause_seconds: float, action: Callable[[], object]) -> None:
        while not self._stopped.wait(pause_seconds):
            with suppress(OSError, http.client.HTTPException):
                action()


class Member:
    def __init__(self, number: int) -> None:
        self.name = f"n{number}"
        self.port = number * 10000 + 2379
        self.url = f"http://127.0.0.1:{self.port}"
        self.peer_url = self.listen_peer_url = f"http://127.0.0.1:{self.port + 1}"
        self.data = Path(self.name).resolve()
        self.log = Path(f"{self.name}.log").resolve()
        self.program = os.environ["NETCD_PROGRAM"]
        self.flags = ["--election-timeout=3000", "--heartbeat-interval=200"]  # For a busy machine.
        self.variables: dict[str, str] = {}
        self.process: subprocess.Popen[bytes]

    def start(self, *flags: str) -> None:
        with self.log.open("ab") as log:
            self.process = subprocess.Popen(
                [self.program, f"--name={self.name}", f"--data-dir={self.data}", f"--listen-client-urls={self.url}",
                 f"--advertise-client-urls={self.url}", f"--listen-peer-urls={self.listen_peer_url}",
                 f"--initial-advertise-peer-urls={self.peer_url}", *self.flags, *flags],
                env=os.environ | self.variables, stdout=log, stderr=log)

    def stop(self, how: signal.Signals = signal.SIGTERM) -> None:
        self.process.send_signal(how)
        self.process.wait(DEADLINE_SECONDS)

    def wait_until_healthy(self) -> None:
        def is_healthy() -> bool:
            require(self.process.poll() is None, f"{self.name} has exited, see {self.log}")
            return fetch(self.port, "GET", "/health")[0] == 200

        wait_until(f"{self.name} to be healthy", is_healthy)

    def restart(self, *flags: str) -> None:
        self.stop()
        self.start(*flags)
        self.wait_until_healthy()

    def call(self, path: str, **request: object) -> Any:
        return json.loads(fetch(self.port, "POST", f"/v3/{path}", json.dumps(request))[1])

    def put(self, key: str = "/app/key", value: str = "value") -> bool:
        return "header" in self.call("kv/put", key=encode(key), value=encode(value))

    def metric(self, name: str) -> float:
        return sum(map(float, re.findall(rf"^{name}(?:{{.*}})? (\S+)", fetch(self.port, "GET", "/metrics")[1], re.M)))

    def leads(self) -> bool:
        status = self.call("maintenance/status")
        return "leader" in status and bool(status["leader"] == status["header"]["member_id"])

    def mount_disk(self, mebibytes: int) -> None:
        mount(self.data, mebibytes)

    def delay_syncs(self, seconds: float, file: str | None = None) -> subprocess.Popen[bytes]:
        """Slows the syncs of all files, or of one, until the result is terminated or the member stops."""
        return self._inject("fsync,fdatasync", f"delay_enter={round(seconds * 1000)}ms", file)

    def stall_reads(self, file: str) -> subprocess.Popen[bytes]:
        """Lets them hang until the result is terminated."""
        return self._inject("pread64,preadv", "delay_enter=600s", file)

    def fail_writes(self, file: str) -> subprocess.Popen[bytes]:
        """Gives them an I/O error, until the result is terminated."""
        return self._inject("pwrite64,pwritev", "error=EIO", file)

    def damage(self, value: str) -> None:
        """Changes one byte of a value in db."""
        with (self.data / "member/snap/db").open("r+b") as db:
            copies = list(re.finditer(re.escape(value.encode()), db.read()))
            require(copies, "db lacks the value")
            for copy in copies:
                db.seek(copy.start())
                db.write(b"#")

    def _inject(self, calls: str, fault: str, file: str | None) -> subprocess.Popen[bytes]:
        return subprocess.Popen(
            ["strace", "--quiet=all", "--follow-forks", f"--output={os.devnull}", f"--attach={self.process.pid}", f"--trace={calls}",
             f"--inject={calls}:{fault}", *([f"--trace-path={self.data / file}"] if file else [])])


def mount(folder: Path, mebibytes: int) -> None:
    folder.mkdir()
    subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={mebibytes}m,mode=700", "tmpfs", folder], check=True)


def fill(file: Path, free_bytes: int) -> None:
    """Takes all but some of the space on a disk that was mounted for it."""
    file.parent.mkdir(exist_ok=True)
    with file.open("wb") as filler:
        disk = os.statvfs(file)
        os.posix_fallocate(filler.fileno(), 0, disk.f_bavail * disk.f_frsize - free_bytes)


class Network:
    """Relays the peer connections of members that have not started yet, and delays them in each direction."""

    def __init__(self, members: list[Member]) -> None:
        self.delay_seconds = 0.0
        for member in members:
            member.listen_peer_url = f"http://127.0.0.1:{member.port + 2}"
            listener = socket.create_server(("127.0.0.1", member.port + 1))
            threading.Thread(target=self._accept, args=(listener, member.port + 2), daemon=True).start()

    def _accept(self, listener: socket.socket, port: int) -> None:
        while True:
            near = listener.accept()[0]
            try:
                far = socket.create_connection(("127.0.0.1", port))
            except OSError:
                near.close()
                continue
            for source, sink in (near, far), (far, near):
                sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                in_flight: queue.Queue[tuple[float, bytes]] = queue.Queue()
                threading.Thread(target=self._receive, args=(source, in_flight), daemon=True).start()
                threading.Thread(target=self._deliver, args=(sink, in_flight), daemon=True).start()

    def _receive(self, source: socket.socket, in_flight: queue.Queue[tuple[float, bytes]]) -> None:
        with suppress(OSError):
            while data := source.recv(65536):
                in_flight.put((time.monotonic() + self.delay_seconds, data))
        in_flight.put((0, b""))

    @staticmethod
    def _deliver(sink: socket.socket, in_flight: queue.Queue[tuple[float, bytes]]) -> None:
        with suppress(OSError):
            for due, data in iter(in_flight.get, (0, b"")):
                time.sleep(max(0, due - time.monotonic()))
                sink.sendall(data)
            sink.shutdown(socket.SHUT_RDWR)
