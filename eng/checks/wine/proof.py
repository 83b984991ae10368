"""Tests the Windows build. eng/checks/wine/run.sh runs this in namespaces of its own, with the names of scenarios as arguments."""

import gzip
import json
import os
import pty
import random
import re
import select
import signal
import ssl
import subprocess
import sys
import termios
import threading
import time
import traceback
from http.client import HTTPException

import windows
from windows import DRIVE, IN_PROCESS, NETCD, NETCDCTL, TIMEOUT_SECONDS, Member, cluster, decode, encode, expect, expect_in, run, wait_until

CTRL_C_EXIT_CODE = 130


def fill(member: Member, prefix: str, count: int) -> dict[str, str]:
    keys = {f"{prefix}{number}": f"value{number}" for number in range(count)}
    for key, value in keys.items():
        member.put(key, value)
    return keys


def start() -> None:
    """Serves both APIs from a long path with spaces, refuses a second server, and stops at Ctrl-C."""
    expect_in("OS/Arch: windows/x64\n", run(NETCD, "--version"))
    member = Member("start\\" + "long name\\" * 30 + "grün").start().ready()
    member.expect_keys(fill(member, "key", 3))
    for private in [member.path, *member.path.glob("member/wal/*.wal")]:
        expect(private.stat().st_mode & 0o007, 0)  # Wine derives the mode from the ACL.
    metrics = member.fetch("/metrics")
    expect_in("\nprocess_max_fds 1.6777216e+07\n", metrics)
    assert re.search(r"\nprocess_resident_memory_bytes [1-9]", metrics)
    expect_in("another process", run(NETCD, *Member(member.directory.upper(), 2).flags(), code=1))
    expect_in("address already in use", run(NETCD, *Member("start\\other").flags(), code=1))
    expect(member.stop(), CTRL_C_EXIT_CODE)
    expect_in("received interrupt signal, shutting down", member.log.read_text())


def kills() -> None:
    """Loses no acknowledged write when the leader of three members, and then all of them, are killed under writes."""
    members = cluster("kills")
    acknowledged: dict[str, str] = {}
    done = threading.Event()

    def write(member: Member) -> None:
        while not done.is_set():
            key = f"{member.name}-{time.monotonic_ns()}"
            try:
                member.put(key, key)
                acknowledged[key] = key
            except (OSError, HTTPException):
                done.wait(0.1)

    def await_writes() -> None:
        target = len(acknowledged) + 100
        wait_until("writes succeed", lambda: len(acknowledged) >= target)

    writers = [threading.Thread(target=write, args=[member], daemon=True) for member in members]
    for writer in writers:
        writer.start()
    try:
        await_writes()
        leader = next(member for member in members if member.call("/v2/stats/self")["state"] == "StateLeader")
        leader.stop(signal.SIGKILL)
        await_writes()
        leader.start().ready()
        await_writes()
        for member in members:
            member.stop(signal.SIGKILL)
    finally:
        done.set()
    for writer in writers:
        writer.join()
    for member in members:
        member.start()
    for member in members:
        member.ready().expect_keys(acknowledged)


def snapshots() -> None:
    """Takes snapshots, purges old snapshots and WAL files, and sends a snapshot to a member that has fallen behind."""
    first, _, behind = cluster("snapshots", "--snapshot-count=40", "--snapshot-catchup-entries=5", "--max-snapshots=1", "--max-wals=1")
    keys = fill(first, "early", 30)
    wait_until("a snapshot is saved", lambda: first.files("snap/*.snap") and behind.files("snap/*.snap"))
    oldest = set(first.files("*/*.snap") + first.files("wal/*.wal"))
    behind.stop(signal.SIGKILL)
    first.ready()
    for _ in range(80):  # A WAL file holds 64 MB.
        first.call("/v2/keys/large", "value=" + "x" * 1_000_000, "PUT")
    keys |= fill(first, "late", 60)
    wait_until("old files are purged", lambda: not oldest & set(first.files("*/*")))
    behind.start().ready().expect_keys(keys)
    expect_in("snapshot at index", behind.log.read_text())
    for member in (first, behind):
        member.stop(signal.SIGKILL)
        member.start().ready().expect_keys(keys)
        assert "failed to purge" not in member.log.read_text()


def store() -> None:
    """Reads values from db, replaces the open db with a received one, and shrinks it."""
    heap = f"{256 << 20:X}"  # Memory then keeps 16 MB of values, and 8 MB of log.
    members = cluster("store", "--election-timeout=10000", DOTNET_GCHeapHardLimit=heap)  # Requests time out later too.
    first, _, behind = members
    values = {f"key{number:03}": random.Random(number).randbytes(50_000).hex() for number in range(300)}

    def size(member: Member) -> int:
        return (member.path / "member/snap/db").stat().st_size

    def put(keys: list[str]) -> None:
        for key in keys:
            first.call("/v3/kv/put", json.dumps({"key": encode(key), "value": encode(values[key])}))

    def expect_values(member: Member) -> None:
        for key, value in values.items():
            expect(decode(member.call("/v3/kv/range", json.dumps({"key": encode(key)}))["kvs"][0]["value"]), value)

    put(list(values)[:50])
    wait_until("db has the first values", lambda: size(behind) > 5_000_000)
    behind.stop(signal.SIGKILL)
    first.ready()
    put(list(values)[50:])
    expect_values(first)
    expect_values(behind.start().ready())
    expect_in("snapshot at index", behind.log.read_text())
    wait_until("the replaced db is gone", lambda: not behind.files("snap/tmp*") + behind.files("snap/*.snap.db"))

    assert min(map(size, members)) > 30_000_000
    for key in [key for key in values if not key.endswith("0")]:
        revision = first.call("/v3/kv/deleterange", json.dumps({"key": encode(key)}))["header"]["revision"]
        del values[key]
    first.call("/v3/kv/compaction", json.dumps({"revision": revision}))
    wait_until("each db has shrunk to 1.5 times its content", lambda: max(map(size, members)) < 4_500_000)
    expect_values(behind)
    behind.stop(signal.SIGKILL)
    expect_values(behind.start().ready())
    hashes = [member.call("/v3/maintenance/hash", "{}")["hash"] for member in members]
    expect(hashes, hashes[:1] * len(members))


def backups() -> None:
    """Backs up a running member, saves a snapshot over an older one, restores both, and defragments."""
    member = Member("backups\\original").start().ready()
    keys = fill(member, "key", 20)
    run(NETCDCTL, "backup", f"--data-dir={member.directory}", "--backup-dir=backups\\copy")
    for _ in range(2):
        member.ctl("snapshot", "save", "backups\\saved.db")
    member.ctl("defrag")
    member.stop()

    peers = f"--initial-cluster={member.name}={member.peer_url}"
    run(NETCDCTL, "restore", "--data-dir=backups\\copy", "--output-dir=backups\\restored", peers)
    for folder, is_forced in [("restored\\m1", "false"), ("copy", "true")]:
        restored = Member(f"backups\\{folder}")
        restored.start(f"--force-new-cluster={is_forced}").ready().expect_keys(keys)
        restored.stop()

    restored = Member("backups\\from-snapshot")
    restored.ctl(
        "snapshot", "restore", "backups\\saved.db", f"--data-dir={restored.directory}", f"--name={member.name}", peers,
        f"--initial-advertise-peer-urls={member.peer_url}")
    restored.ctl("defrag", f"--data-dir={restored.directory}")
    expect(restored.start().ready().ctl("get", "key19"), "key19\nvalue19\n")


def commands() -> None:
    """Runs netcdctl on both APIs, with pipes, an editor and child processes."""
    member = Member("commands\\member").start().ready()
    expect(member.ctl("set", "/colour", "grün", api=2), "grün\n")
    expect(member.ctl("put", "colour", stdin="grün\r\n\x1a.".encode()), "OK\n")
    expect(member.ctl("get", "colour"), "colour\ngrün\r\n\x1a.\n")
    expect(member.ctl("lock", "job", "--", "cmd", "/c", "echo locked"), "locked\r\n")
    expect_in("exit status 7", member.ctl("lock", "job", "--", "cmd", "/c", "exit 7", code=7))
    (DRIVE / "commands/editor.cmd").write_bytes(b"@echo edited>%1\r\n")
    member.ctl("edit", "/colour", api=2, EDITOR="commands\\editor.cmd")
    expect(member.ctl("get", "/colour", api=2), "edited\n")

    watch = windows.start(NETCDCTL, f"--endpoints={member.url}", "watch", "colour", "--rev=1", variables={"ETCDCTL_API": "3"})
    assert watch.stdout
    expect(watch.stdout.readline(), b"PUT\n")
    watch.stdout.close()
    member.put("colour", "blue")
    expect(watch.wait(TIMEOUT_SECONDS), 141)


def prompt() -> None:
    """Reads a password from a console without echo, and writes UTF-8 to it."""
    member = Member("prompt\\member").start().ready()
    terminal, console = pty.openpty()
    process = windows.start(
        NETCDCTL, f"--endpoints={member.url}", "user", "add", "jürgen", variables={"ETCDCTL_API": "3"},
        stdin=console, stdout=console, stderr=console)
    screen = bytearray()

    def shows(text: str) -> bool:
        while select.select([terminal], [], [], 0)[0]:
            screen.extend(os.read(terminal, 4096))
        return text.encode() in screen

    # Wine takes the terminal over at the first read, after the prompt. Until then Linux would echo, and translate the Enter key.
    wait_until("Wine reads the terminal", lambda: not termios.tcgetattr(console)[3] & termios.ICANON)
    for text in ("jürgen:", "confirmation:"):
        wait_until(f"the console shows {text}", lambda: shows(text))
        os.write(terminal, "secret-ß\r".encode())
    wait_until("the user is created", lambda: shows("created"))
    expect(process.wait(TIMEOUT_SECONDS), 0)
    assert not shows("secret"), screen
    for words in (["user", "add", "root:root"], ["user", "grant-role", "root", "root"], ["auth", "enable"]):
        member.ctl(*words)
    assert member.call("/v3/auth/authenticate", '{"name":"jürgen","password":"secret-ß"}')["token"]


def logs() -> None:
    """Appends to log files that are truncated from outside, and rotates and compresses them while they are open."""
    member = Member("logs\\member")
    folder = DRIVE / "logs"
    folder.mkdir()
    (folder / "netcd.log").write_text("old\n" * (1024 * 1024 // 4 - 100))
    member.start(
        "--logger=zap", "--log-outputs=logs\\netcd.log", "--audit-log=logs\\audit.log", "--enable-log-rotation",
        '--log-rotation-config-json={"maxsize":1,"compress":true}').ready()
    wait_until("the log is rotated", lambda: list(folder.glob("netcd-*.log.gz")) and not list(folder.glob("netcd-*.log")))
    assert gzip.decompress(next(folder.glob("netcd-*.log.gz")).read_bytes()).startswith(b"old\n")
    audit = folder / "audit.log"
    for user in ("first", "second"):
        audit.write_text("")
        member.call("/v3/auth/user/add", f'{{"name":"{user}","password":"secret"}}')
        wait_until("the audit log has the user", lambda: user in audit.read_text())
        assert "\0" not in audit.read_text()


def tls() -> None:
    """Serves, dials and rejects with keys from PEM files. Wine loads only RSA keys, and has no client certificates."""
    (DRIVE / "tls").mkdir()
    names = "subjectAltName=IP:127.0.0.1,DNS:127.0.0.1"  # Wine matches only DNS names.
    signed = ["-CA", "tls/ca.pem", "-CAkey", "tls/ca.key", "-addext", names, "-addext", "basicConstraints=CA:FALSE"]
    for name in ("ca", "own"):
        subprocess.run(
            ["openssl", "req", "-x509", "-nodes", "-subj", f"/CN={name}", "-out", f"tls/{name}.pem", "-keyout", f"tls/{name}.key",
             "-newkey", "rsa", *(signed if name == "own" else [])], check=True, capture_output=True)
    context = ssl.create_default_context(cafile="tls/ca.pem")
    context.load_cert_chain("tls/own.pem", "tls/own.key")
    files = [f"--{kind}{name}-file=tls/own.{end}" for kind in ("", "peer-") for name, end in [("cert", "pem"), ("key", "key")]]
    strict = ["--trusted-ca-file=tls/ca.pem", "--client-cert-auth"]

    wine, native = (Member(f"tls\\m{number}", number, context) for number in (1, 2))
    wine.extra = [*files, f"--initial-cluster=m1={wine.peer_url},m2={native.peer_url}"]
    native.extra = [*wine.extra, *strict]
    native.variables = {"SSL_CERT_FILE": str(DRIVE / "tls/ca.pem")}
    windows.trust(DRIVE / "tls/ca.pem")  # --peer-trusted-ca-file would also require certificates.
    wine.start()
    native.start_on_linux().ready().expect_keys(fill(wine.ready(), "key", 3))
    expect(wine.ctl("--cacert=tls/ca.pem", "get", "key0"), "key0\nvalue0\n")
    by_name = f"--endpoints={wine.url.replace('127.0.0.1', 'localhost')}"
    expect_in("not valid for localhost", run(NETCDCTL, by_name, "--cacert=tls/ca.pem", "get", "a", code=1, variables={"ETCDCTL_API": "3"}))
    expect(wine.ctl("--ca-file=tls/ca.pem", "get", "key0", api=2), "value0\n")
    expect_in("does not match", native.ctl("--cacert=tls/ca.pem", "--cert=tls/own.pem", "--key=tls/ca.key", "get", "key0", code=128))

    rejecting = Member("tls\\rejecting", 3, ssl.create_default_context(cafile="tls/ca.pem")).start(*files, *strict)
    wait_until("a client is rejected", lambda: not rejecting.is_healthy() and "didn't provide a certificate" in rejecting.log.read_text())


def libraries() -> None:
    """Runs an embedded member twice on one directory, and the test cluster."""
    expect([run(IN_PROCESS, "embedded") for _ in range(2)], ["x,100", "xx,200"])
    assert b"netcd\0" in (DRIVE / "embedded/member/snap/db").read_bytes()[:8192]  # Only a commit in place signs a meta page.
    expect(run(IN_PROCESS), "blue,green,100")


def linux() -> None:
    """Moves a directory with snapshots from Windows to Linux, and back."""
    member = Member("linux\\member")
    member.extra = ["--snapshot-count=20"]
    keys = fill(member.start().ready(), "windows", 25)
    wait_until("a snapshot is saved", lambda: member.files("snap/*.snap"))
    member.stop(signal.SIGKILL)
    member.start_on_linux().ready().expect_keys(keys)
    keys |= fill(member, "linux", 25)
    member.stop()
    member.start().ready().expect_keys(keys)


def service() -> None:
    """Starts, stops and restarts netcd with the service manager, and reports a failed start."""
    expect_in("service manager", run(NETCD, "service", code=1))
    member = Member("service\\member")
    command = " ".join([NETCD, "service", *member.flags("C:\\service\\member")])
    log = DRIVE / "service.log"
    run("sc", "create", "netcd", "binPath=", f"{command} --log-outputs=C:\\service.log")
    run("sc", "start", "netcd")
    keys = fill(member.ready(), "key", 3)
    run("sc", "stop", "netcd")
    wait_until("the service has stopped", lambda: "STOPPED" in run("sc", "query", "netcd"))
    expect_in("received terminated signal, shutting down", log.read_text())
    assert re.search(r"WIN32_EXIT_CODE\s*: 0\b", run("sc", "query", "netcd"))

    run("sc", "create", "again", "binPath=", command)  # This one logs to the event log.
    run("sc", "start", "again")
    member.ready().expect_keys(keys)
    windows.start("sc", "start", "netcd").wait(TIMEOUT_SECONDS)
    wait_until("the second service has failed", lambda: re.search(r"SERVICE_EXIT_CODE\s*: 1\b", run("sc", "query", "netcd")))
    run("sc", "stop", "again")
    wait_until("the service has stopped", lambda: "STOPPED" in run("sc", "query", "again"))


def main() -> int:
    functions = (start, kills, snapshots, store, backups, commands, prompt, logs, tls, libraries, linux, service)
    scenarios = {one.__name__: one for one in functions}
    if unknown := set(sys.argv[1:]) - set(scenarios):
        sys.exit(f"wine: no scenario {', '.join(unknown)}; there are {', '.join(scenarios)}")

    windows.boot()
    failed = []
    for name in sys.argv[1:] or scenarios:
        begun = time.monotonic()
        try:
            scenarios[name]()
        except Exception:
            traceback.print_exc()
            failed.append(name)
        windows.kill_all()
        print(f"{name}: {'FAILED' if name in failed else 'passed'} in {time.monotonic() - begun:.0f} s", flush=True)

    print(f"wine: failed: {' '.join(failed)}; the logs are in {windows.WORK}" if failed else "wine: passed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
