"""One machine: a server process under a supervisor, and its JSON API."""
import http.client
import json
import signal
import subprocess
import threading
from pathlib import Path
from typing import Any

RESTART_SECONDS = 5
STOP_SECONDS = 20


class Unit:
    """Starts the server again after each failure, as netcd.service does."""

    def __init__(self, program: Path, directory: Path, port: int) -> None:
        self.program = program
        self.directory = directory
        self.port = port
        self.client_url = f"http://127.0.0.1:{port}"
        self.peer_url = f"http://127.0.0.1:{port + 1}"
        self.has_exited = False
        self.stop_signal = signal.SIGKILL
        self.stopping = threading.Event()
        self.supervisor: threading.Thread | None = None

    def start(self, flags: list[str]) -> None:
        command = [
            str(self.program), f"--name={self.directory.name}", f"--data-dir={self.directory}",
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
            with self.directory.with_suffix(".log").open("ab") as log, subprocess.Popen(command, stdout=log, stderr=log) as process:
                while process.poll() is None and not self.stopping.wait(0.2):
                    pass
                process.send_signal(self.stop_signal)
                try:
                    process.wait(STOP_SECONDS)
                except subprocess.TimeoutExpired:
                    process.kill()
            self.has_exited = True
            self.stopping.wait(RESTART_SECONDS if process.returncode else None)

    def has_started_or_exited(self) -> bool:
        return self.has_exited or request(self.port + 1, "GET", "/version", None) is not None

    def call(self, method: str, **fields: object) -> dict[str, Any] | None:
        """Returns the response to a v3 request, or None after any failure."""
        return request(self.port, "POST", f"/v3/{method}", json.dumps(fields))


def request(port: int, verb: str, path: str, body: str | None) -> dict[str, Any] | None:
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=3)
    try:
        connection.request(verb, path, body)
        response = connection.getresponse()
        return dict(json.load(response)) if response.status == http.HTTPStatus.OK else None
    except (OSError, http.client.HTTPException):
        return None
    finally:
        connection.close()
