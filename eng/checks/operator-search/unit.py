"""One machine: a server process, its data directory, and its JSON API."""
import http.client
import json
import shutil
import signal
import subprocess
import threading
from pathlib import Path
from typing import Any

from network import Link

RESTART_SECONDS = 5
STOP_SECONDS = 20
CLIENT_PORT, PEER_PORT = 2379, 2380


class Unit:
    """With a supervisor, it starts the server again after each failure, as netcd.service does."""

    def __init__(self, directory: Path, log: Path, is_supervised: bool) -> None:
        self.directory = directory
        self.log = log
        self.is_supervised = is_supervised
        self.link = Link()
        self.client_url = f"http://{self.link.address}:{CLIENT_PORT}"
        self.peer_url = f"http://{self.link.address}:{PEER_PORT}"
        self.has_exited = False
        self.stop_signal = signal.SIGKILL
        self.stopping = threading.Event()
        self.supervisor: threading.Thread | None = None

    def start(self, server: Path, flags: list[str]) -> None:
        command = [
            *self.link.launcher, str(server), f"--name={self.directory.name}", f"--data-dir={self.directory}",
            f"--listen-client-urls={self.client_url}", f"--advertise-client-urls={self.client_url}",
            f"--listen-peer-urls={self.peer_url}", f"--initial-advertise-peer-urls={self.peer_url}", *flags,
        ]
        self.has_exited = False
        self.stopping.clear()
        self.supervisor = threading.Thread(target=self.supervise, args=(command,), daemon=True)
        self.supervisor.start()

    def begin_stop(self, stop_signal: signal.Signals) -> None:
        self.stop_signal = stop_signal
        self.stopping.set()

    def await_stop(self) -> None:
        if self.supervisor:
            self.supervisor.join()

    def supervise(self, command: list[str]) -> None:
        while not self.stopping.is_set():
            with self.log.open("ab") as log, subprocess.Popen(command, stdout=log, stderr=log) as process:
                while process.poll() is None and not self.stopping.wait(0.2):
                    pass
                process.send_signal(self.stop_signal)
                try:
                    process.wait(STOP_SECONDS)
                except subprocess.TimeoutExpired:
                    process.kill()
            self.has_exited = True
            self.stopping.wait(RESTART_SECONDS if process.returncode and self.is_supervised else None)

    def wipe(self, keeps_directory: bool) -> None:
        for path in list(self.directory.glob("*")) if keeps_directory else [self.directory]:
            subprocess.run(["rm", "-rf", path], check=True)

    def copy_without_dot_files(self) -> None:
        """Replaces the directory by a copy, which has no extended attributes either."""
        original = self.directory.rename(self.directory.with_suffix(".original"))
        subprocess.run(["cp", "--recursive", "--sparse=always", original, self.directory], check=True)
        shutil.rmtree(original)
        for hidden in list(self.directory.rglob(".*")):
            hidden.unlink()

    def has_started_or_exited(self) -> bool:
        return self.has_exited or request(self.link.address, PEER_PORT, "GET", "/version", None) is not None

    def call(self, method: str, **fields: object) -> dict[str, Any] | None:
        """Returns the response to a v3 request, or None after any failure."""
        return request(self.link.address, CLIENT_PORT, "POST", f"/v3/{method}", json.dumps(fields))


def request(address: str, port: int, verb: str, path: str, body: str | None) -> dict[str, Any] | None:
    connection = http.client.HTTPConnection(address, port, timeout=3)
    try:
        connection.request(verb, path, body)
        response = connection.getresponse()
        return dict(json.load(response)) if response.status == http.HTTPStatus.OK else None
    except (OSError, http.client.HTTPException):
        return None
    finally:
        connection.close()
