"""Runs Windows programs in the root file system that eng/checks/wine/run.sh has unpacked."""

import base64
import json
import os
import signal
import ssl
import subprocess
import time
import urllib.request
from collections.abc import Callable
from pathlib import Path
from typing import Any

REPOSITORY = Path(__file__).resolve().parents[3]
ROOT = REPOSITORY / "artifacts/wine"
WORK = REPOSITORY / "artifacts/wine-run"
DRIVE = WORK / "prefix/drive_c"
NETCD = r"Z:\programs\win-x64\netcd.exe"
NETCDCTL = r"Z:\programs\win-x64\netcdctl.exe"
IN_PROCESS = r"Z:\programs\win-x64-in-process\in-process.exe"
LINUX_NETCD = str(REPOSITORY / "src/Netcd/bin/Release/net11.0/netcd")
TIMEOUT_SECONDS = 120
ENVIRONMENT = {
    "PATH": "/usr/sbin:/usr/bin", "HOME": "/state", "LANG": "C.UTF-8", "TERM": "xterm",
    "WINEPREFIX": "/state/prefix", "WINEDEBUG": "-all", "WINEDLLOVERRIDES": "winedbg.exe=",
}

started: list[subprocess.Popen[bytes]] = []


def boot() -> None:
    """Mounts the folders into the root file system and creates Wine's prefix."""
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    system = [(f"/{name}", name) for name in ("dev", "proc", "sys")]  # Wine reads the processors from /sys, and .NET needs them.
    for source, name in [*system, (str(WORK), "state"), (f"{REPOSITORY}/artifacts/native", "programs")]:
        (ROOT / name).mkdir(exist_ok=True)
        subprocess.run(["mount", "--rbind", source, ROOT / name], check=True)
    subprocess.run(["mount", "-t", "tmpfs", "tmpfs", ROOT / "tmp"], check=True)
    DRIVE.mkdir(parents=True)
    server = ["chroot", str(ROOT), "/usr/lib/wine/wineserver64"]
    steps: list[tuple[list[str], dict[str, str]]] = [
        ([*server, "--persistent"], {}),
        (wine("cmd", "/c", "exit"), {"WINEDLLOVERRIDES": "mscoree=;mshtml="}),  # Skip the installers of Mono and Gecko.
        ([*server, "--kill"], {}),  # Restart, or services would inherit that setting. .NET cannot load with it.
        ([*server, "--wait"], {}),
        ([*server, "--persistent"], {}),
        (wine("cmd", "/c", "exit"), {}),
    ]
    with open(WORK / "wine.log", "wb") as log:
        for command, variables in steps:
            subprocess.run(command, env=ENVIRONMENT | variables, stdin=subprocess.DEVNULL, stdout=log, stderr=log, check=True)
    os.chdir(DRIVE)


def trust(authority: Path) -> None:
    """Adds a CA to Wine's system store, until the end of this run."""
    folder = ROOT / "etc/ssl/certs"
    folder.mkdir(parents=True, exist_ok=True)
    subprocess.run(["mount", "-t", "tmpfs", "tmpfs", folder], check=True)
    (folder / "ca-certificates.crt").write_bytes(authority.read_bytes())


def wine(*words: str) -> list[str]:
    """Returns the command that runs a Windows program in C:\\."""
    return ["unshare", f"--root={ROOT}", "--wd=/state/prefix/drive_c", "/usr/lib/wine/wine64", *words]


def start(*words: str, variables: dict[str, str] | None = None, **streams: Any) -> subprocess.Popen[bytes]:
    streams = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.PIPE} | streams
    started.append(subprocess.Popen(wine(*words), env=ENVIRONMENT | (variables or {}), **streams))
    return started[-1]


def run(*words: str, code: int = 0, stdin: bytes = b"", variables: dict[str, str] | None = None) -> str:
    """Checks the exit code. Returns standard output, or standard error if a failure is expected."""
    process = start(*words, variables=variables, stdin=subprocess.PIPE)
    output, errors = process.communicate(stdin, TIMEOUT_SECONDS)
    assert process.returncode == code, f"{words} exited with {process.returncode}: {output[-1000:]!r} {errors[:2000]!r}"
    return (errors if code else output).decode()


def kill_all() -> None:
    while started:
        process = started.pop()
        process.kill()
        process.wait()


def expect(actual: object, expected: object) -> None:
    assert actual == expected, f"expected {str(expected)[:300]!r}, not {str(actual)[:300]!r}"


def expect_in(part: str, text: str) -> None:
    assert part in text, f"no {part!r} in {text[-1000:]!r}"


def wait_until(what: str, condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while not condition():
        assert time.monotonic() < deadline, f"timed out waiting until {what}"
        time.sleep(0.1)


class Member:
    """One server. Its number selects its ports."""

    def __init__(self, directory: str, number: int = 1, tls: ssl.SSLContext | None = None) -> None:
        scheme = "https" if tls else "http"
        self.directory, self.name, self.tls = directory, f"m{number}", tls
        self.url, self.peer_url = f"{scheme}://127.0.0.1:{21000 + number}", f"{scheme}://127.0.0.1:{21100 + number}"
        self.path = DRIVE / directory.replace("\\", "/")
        self.log = WORK / f"{self.path.parent.name}-{self.path.name}.log"
        self.extra: list[str] = []
        self.variables: dict[str, str] = {}
        self.process: subprocess.Popen[bytes] | None = None

    def flags(self, directory: str | None = None) -> list[str]:
        return [
            f"--name={self.name}", f"--data-dir={directory or self.directory}", "--enable-v2",
            f"--listen-client-urls={self.url}", f"--advertise-client-urls={self.url}",
            f"--listen-peer-urls={self.peer_url}", f"--initial-advertise-peer-urls={self.peer_url}", *self.extra]

    def start(self, *flags: str) -> "Member":
        with open(self.log, "ab") as log:
            self.process = start(NETCD, *self.flags(), *flags, variables=self.variables, stdout=log, stderr=log)
        return self

    def start_on_linux(self) -> "Member":
        with open(self.log, "ab") as log:
            self.process = subprocess.Popen(
                [LINUX_NETCD, *self.flags(str(self.path))], env=os.environ | self.variables, stdout=log, stderr=log)
        started.append(self.process)
        return self

    def ready(self) -> "Member":
        wait_until(f"{self.directory} is healthy", self.is_healthy)
        return self

    def is_healthy(self) -> bool:
        assert self.process is None or self.process.poll() is None, f"{self.directory} has exited: {self.log.read_text()[-1000:]}"
        try:
            return bool(self.call("/health")["health"] == "true")
        except OSError:
            return False

    def stop(self, number: int = signal.SIGINT) -> int:
        """Returns the exit code. Wine turns SIGINT into Ctrl-C."""
        assert self.process
        self.process.send_signal(number)
        return self.process.wait(TIMEOUT_SECONDS)

    def fetch(self, path: str, body: str | None = None, method: str | None = None) -> str:
        request = urllib.request.Request(self.url + path, None if body is None else body.encode(), method=method)
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=self.tls))
        with opener.open(request, timeout=30) as response:
            return str(response.read().decode())

    def call(self, path: str, body: str | None = None, method: str | None = None) -> Any:
        return json.loads(self.fetch(path, body, method))

    def put(self, key: str, value: str) -> None:
        """Writes the key in both APIs."""
        self.call(f"/v2/keys/{key}", f"value={value}", "PUT")
        self.call("/v3/kv/put", json.dumps({"key": encode(key), "value": encode(value)}))

    def expect_keys(self, expected: dict[str, str]) -> None:
        """Checks that both APIs have the keys."""
        v2 = {node["key"][1:]: node["value"] for node in self.call("/v2/keys/?quorum=true")["node"]["nodes"]}
        everything = self.call("/v3/kv/range", json.dumps({"key": encode("\0"), "range_end": encode("\0")}))
        v3 = {decode(pair["key"]): decode(pair["value"]) for pair in everything["kvs"]}
        for stored in (v2, v3):
            expect([key for key, value in expected.items() if stored.get(key) != value], [])

    def ctl(self, *words: str, api: int = 3, code: int = 0, stdin: bytes = b"", **variables: str) -> str:
        """Raises netcdctl's timeouts: on a busy machine, a TLS handshake under Wine takes longer than their defaults."""
        timeouts = ("--timeout", "--total-timeout") if api == 2 else ("--dial-timeout", "--command-timeout")
        flags = [f"--endpoints={self.url}", *(f"{flag}={TIMEOUT_SECONDS // 2}s" for flag in timeouts)]
        return run(NETCDCTL, *flags, *words, code=code, stdin=stdin, variables={"ETCDCTL_API": str(api), **variables})

    def files(self, pattern: str) -> list[str]:
        return sorted(file.name for file in self.path.glob(f"member/{pattern}"))


def cluster(folder: str, *flags: str, tls: ssl.SSLContext | None = None, **variables: str) -> list[Member]:
    members = [Member(f"{folder}\\m{number}", number, tls) for number in (1, 2, 3)]
    for member in members:
        member.extra = ["--initial-cluster=" + ",".join(f"{one.name}={one.peer_url}" for one in members), *flags]
        member.variables = variables
        member.start()
    return [member.ready() for member in members]


def encode(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def decode(text: str) -> str:
    return base64.b64decode(text).decode()
