"""A member with the memory of a container. Its files are in the working directory."""

import base64
import http.client
import json
import re
import subprocess
import threading
import time
from collections.abc import Callable, Sequence
from contextlib import closing, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from connection import Connection, field

DEADLINE_SECONDS = 30


@dataclass(frozen=True)
class Build:
    name: str
    netcd: Path
    memory_mib: int


def wait_until(what: str, condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + DEADLINE_SECONDS
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(f"waited {DEADLINE_SECONDS} s until {what}")
        time.sleep(0.02)


def encode(data: bytes) -> str:
    return base64.b64encode(data).decode()


def key_of(number: int) -> bytes:
    return b"/registry/configmaps/default/%08d" % number


def put_keys(connection: Connection, numbers: range, value: bytes) -> None:
    value_field = field(2, value)
    connection.call("KV/Txn", b"".join(field(2, field(2, field(1, key_of(number)) + value_field)) for number in numbers))


class Member:
    def __init__(self, build: Build, number: int) -> None:
        self.name, self.port = f"n{number}", 20_000 + 10 * number
        self.url, self.peer_url = f"http://127.0.0.1:{self.port}", f"http://127.0.0.1:{self.port + 1}"
        self.db = Path(self.name, "member/snap/db")
        self.build = build
        self._process: subprocess.Popen[bytes] | None = None
        self._is_over_limit = False

    def __enter__(self) -> "Member":
        return self

    def __exit__(self, *_: object) -> None:
        if self._process:
            self._process.kill()
            self._process.wait()
            mark, stack = Path(f"{self.name}.log").read_text(errors="replace").partition("Process terminated")[1:]
            if mark:
                raise SystemExit(f"{self.build.netcd} has crashed: {mark}{stack}")

    @property
    def death(self) -> str:
        """Why the process has ended; empty while it runs."""
        if self._is_over_limit:
            return "killed"
        return f"exit {self._process.returncode}" if self._process and self._process.poll() is not None else ""

    def start(self, cluster: Sequence["Member"], *flags: str, launcher: Sequence[str] = ()) -> None:
        command = [
            *launcher, str(self.build.netcd), f"--name={self.name}", f"--data-dir={self.name}", f"--listen-client-urls={self.url}",
            f"--advertise-client-urls={self.url}", f"--listen-peer-urls={self.peer_url}", f"--initial-advertise-peer-urls={self.peer_url}",
            "--initial-cluster=" + ",".join(f"{member.name}={member.peer_url}" for member in cluster), *flags]
        variables = {"DOTNET_GCTotalPhysicalMemory": f"{self.build.memory_mib << 20:x}"}  # The runtime takes it for a container's limit.
        with open(f"{self.name}.log", "ab") as log:
            self._process = subprocess.Popen(command, env=variables, stdout=log, stderr=log)
        threading.Thread(target=self._enforce_limit, args=[self._process], daemon=True).start()

    def stop(self) -> None:
        if self._process:
            self._process.terminate()
            self._process.wait(DEADLINE_SECONDS)

    def request(self, method: str, path: str, body: str | None = None) -> bytes | None:
        """Returns None after an error."""
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=5)
        with suppress(OSError, http.client.HTTPException), closing(connection):
            connection.request(method, path, body)
            response = connection.getresponse()
            return response.read() if response.status == 200 else None
        return None

    def call(self, path: str, **request: object) -> Any:
        """Calls the JSON gateway. Returns an empty object after an error."""
        return json.loads(self.request("POST", f"/v3/{path}", json.dumps(request)) or "{}")

    def put(self, key: bytes = b"other") -> bool:
        return bool(self.call("kv/put", key=encode(key)))

    def _enforce_limit(self, process: subprocess.Popen[bytes]) -> None:
        """Stands in for the kernel, which cannot reclaim anonymous memory."""
        with suppress(OSError):
            while found := re.search(r"RssAnon:\s*(\d+) kB", Path(f"/proc/{process.pid}/status").read_text()):
                if int(found[1]) > self.build.memory_mib << 10:
                    self._is_over_limit = True
                    process.kill()
                time.sleep(0.05)
