#!/usr/bin/env python3
"""Times netcdctl on a backup behind a stand-in for S3 that delays each request. NETCD_PROGRAM and NETCDCTL_PROGRAM name the programs.

day    one write a second; Debian's libfaketime lets the member live through that day in minutes
large  values of 250 KB, beside "snapshot restore"
"""

import argparse
import asyncio
import base64
import bisect
import glob
import http.client
import json
import os
import random
import resource
import shutil
import subprocess
import tempfile
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any
from urllib.parse import parse_qsl, urlsplit

NETCD, NETCDCTL = os.environ["NETCD_PROGRAM"], os.environ["NETCDCTL_PROGRAM"]
MEMBER_PORT, PEER_PORT, BUCKET_PORT = 23790, 23791, 23792
MEMBER_URL, PEER_URL = f"http://127.0.0.1:{MEMBER_PORT}", f"http://127.0.0.1:{PEER_PORT}"
PAGE_NAMES = 1000
SPEEDUP = 1000
DEADLINE_SECONDS = 1800
HEADER = "| command | s | processor s | requests | most at once |\n| --- | ---: | ---: | ---: | ---: |"

# Nothing may lead to a real account.
VARIABLES = {name: value for name, value in os.environ.items() if name == "PATH" or name.startswith("DOTNET_")} | {
    "AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": "test", "AWS_EC2_METADATA_DISABLED": "true", "AWS_REGION": "us-east-1",
    "AWS_ENDPOINT_URL": f"http://127.0.0.1:{BUCKET_PORT}",
}


class Bucket:
    """Serves the files of a folder for reading."""

    def __init__(self, folder: Path, delay_seconds: float) -> None:
        self._folder, self._delay_seconds = folder, delay_seconds
        self.sizes = {str(path.relative_to(folder)): path.stat().st_size for path in folder.rglob("*") if path.is_file()}
        self._names = sorted(self.sizes)
        self.requests = 0
        self.most_waiting = 0
        self._waiting = 0
        loop = asyncio.new_event_loop()
        loop.run_until_complete(asyncio.start_server(self._serve, "127.0.0.1", BUCKET_PORT, backlog=256))
        threading.Thread(target=loop.run_forever, daemon=True).start()

    async def _serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with suppress(asyncio.IncompleteReadError, ConnectionError):
            while True:
                url = urlsplit((await reader.readuntil(b"\r\n\r\n")).split()[1].decode())
                self.requests += 1
                self._waiting += 1
                self.most_waiting = max(self.most_waiting, self._waiting)
                await asyncio.sleep(self._delay_seconds)
                self._waiting -= 1
                status, body = self._read(url.path.removeprefix("/bucket").lstrip("/"), dict(parse_qsl(url.query)))
                writer.write(b"HTTP/1.1 %d -\r\nContent-Length: %d\r\n\r\n%s" % (status, len(body), body))
                await writer.drain()
        writer.close()

    def _read(self, name: str, query: dict[str, str]) -> tuple[int, bytes]:
        if name:
            return (200, (self._folder / name).read_bytes()) if name in self.sizes else (404, b"<Error><Code>NoSuchKey</Code></Error>")
        prefix = query.get("prefix", "")
        first = bisect.bisect_right(self._names, max(prefix, query.get("continuation-token", "") or query.get("start-after", "")))
        names = [found for found in self._names[first:first + PAGE_NAMES + 1] if found.startswith(prefix)]
        page = names[:PAGE_NAMES]
        end = f"true</IsTruncated><NextContinuationToken>{page[-1]}</NextContinuationToken>" if page != names else "false</IsTruncated>"
        contents = "".join(f"<Contents><Key>{found}</Key><Size>{self.sizes[found]}</Size></Contents>" for found in page)
        return 200, f"<ListBucketResult>{contents}<IsTruncated>{end}</ListBucketResult>".encode()


class Member:
    def __init__(self) -> None:
        self._connection = http.client.HTTPConnection("127.0.0.1", MEMBER_PORT, timeout=60)

    def send(self, path: str, request: object = None) -> str:
        deadline = time.monotonic() + 60
        while True:
            with suppress(OSError, http.client.HTTPException):
                self._connection.request("GET" if request is None else "POST", path, None if request is None else json.dumps(request))
                response = self._connection.getresponse()
                text = response.read().decode()
                if response.status == 200:
                    return text
            self._connection.close()
            if time.monotonic() > deadline:
                raise SystemExit(f"the member does not serve {path}")
            time.sleep(0.01)

    def put(self, key: str, value: bytes) -> None:
        self.send("/v3/kv/put", {"key": base64.b64encode(key.encode()).decode(), "value": base64.b64encode(value).decode()})

    def wait_for_backup(self) -> None:
        deadline = time.monotonic() + DEADLINE_SECONDS
        while "\nnetcd_backup_lag_seconds 0\n" not in (text := self.send("/metrics")) or "\nnetcd_backup_last_write_age" not in text:
            if time.monotonic() > deadline:
                raise SystemExit("the backup stays behind")
            time.sleep(0.2)


@contextmanager
def running(work: Path, flags: list[str], variables: dict[str, str]) -> Iterator[Member]:
    with (work / "log").open("w") as log, subprocess.Popen(
        [NETCD, f"--data-dir={work / 'data'}", f"--backup-url={work / 'backup'}", f"--listen-client-urls={MEMBER_URL}",
         f"--advertise-client-urls={MEMBER_URL}", f"--listen-peer-urls={PEER_URL}", f"--initial-advertise-peer-urls={PEER_URL}",
         f"--initial-cluster=default={PEER_URL}", "--quota-backend-bytes=-1", *flags], env=VARIABLES | variables, stderr=log
    ) as process:
        try:
            member = Member()
            member.wait_for_backup()
            yield member
        finally:
            process.kill()
    shutil.rmtree(work / "data")


def netcdctl(*arguments: object) -> str:
    done = subprocess.run([NETCDCTL, *map(str, arguments)], env=VARIABLES, capture_output=True, text=True, timeout=DEADLINE_SECONDS)
    if done.returncode != 0:
        raise SystemExit(f"netcdctl {arguments[0]}: {done.stderr}")
    return done.stdout


def report(what: str, bucket: Bucket, output: Path, *arguments: object) -> None:
    began, requests, before = time.monotonic(), bucket.requests, resource.getrusage(resource.RUSAGE_CHILDREN)
    bucket.most_waiting = 0
    netcdctl(*arguments)
    seconds, after = time.monotonic() - began, resource.getrusage(resource.RUSAGE_CHILDREN)
    processor = after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime
    print(f"| {what} | {seconds:.1f} | {processor:.1f} | {bucket.requests - requests:,} | {bucket.most_waiting} |", flush=True)
    shutil.rmtree(output, ignore_errors=True)


def restore_arguments(output: Path) -> list[object]:
    return ["restore", "--backup-url=s3://bucket", "--output-dir", output, f"--initial-cluster=default={PEER_URL}"]


def write_day(work: Path, segments: int) -> None:
    """Two writes make a segment, as at one write a second."""
    fast = {"LD_PRELOAD": glob.glob("/usr/lib/*/faketime/libfaketimeMT.so.1")[0], "FAKETIME": f"-30d x{SPEEDUP}"}
    with running(work, ["--heartbeat-interval=10000", "--election-timeout=50000", "--backup-retention=30d"], fast) as member:
        count = 0
        while count < segments:
            for number in range(max(100, (segments - count) // 4)):
                began = time.monotonic()
                member.put(f"/app/{number % 1000}", random.randbytes(100))
                time.sleep(max(0.0, began + 1 / SPEEDUP - time.monotonic()))
            count = sum(len(files) for _, _, files in os.walk(work / "backup" / "log"))
        member.wait_for_backup()


def day(work: Path, options: argparse.Namespace) -> None:
    if not (work / "backup").exists():
        write_day(work, options.segments)
    bucket, output = Bucket(work / "backup", options.delay_ms / 1000), work / "out"
    span: Any = json.loads(netcdctl("-o", "json", "archive", "list", "--backup-url=s3://bucket").splitlines()[-1])
    print(f"{len(bucket.sizes):,} objects, {sum(bucket.sizes.values()) / 1e6:.0f} MB, {span['bases']} bases")
    print(HEADER)
    first, last = span["from"]["revision"], span["to"]["revision"]
    for step in range(1, options.points + 1):
        revision = first + (last - first) * step // options.points
        report(f"restore --revision {revision}", bucket, output, *restore_arguments(output), "--revision", revision)
    report("archive verify", bucket, output, "archive", "verify", "--backup-url=s3://bucket")
    report("archive changes", bucket, output, "archive", "changes", "/app/7", "--backup-url=s3://bucket")


def large(work: Path, options: argparse.Namespace) -> None:
    if not (work / "backup").exists():
        with running(work, [], {}) as member:
            for number in range(4 * options.megabytes):
                member.put(f"/large/{number}", random.randbytes(62_500) * 4)
            member.wait_for_backup()
            netcdctl("--endpoints", MEMBER_URL, "snapshot", "save", work / "saved.db")
    bucket, output = Bucket(work / "backup", options.delay_ms / 1000), work / "out"
    print(HEADER)
    report("restore", bucket, output, *restore_arguments(output))
    report("snapshot restore", bucket, output, "snapshot", "restore", work / "saved.db", "--data-dir", output)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("workload", choices=["day", "large"])
    parser.add_argument("--delay-ms", type=float, default=30)
    parser.add_argument("--segments", type=int, default=43_200)
    parser.add_argument("--points", type=int, default=13, help="the points in time to restore, evenly spread")
    parser.add_argument("--megabytes", type=int, default=2000)
    parser.add_argument("--keep", type=Path, help="a folder that keeps the backup for the next run")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as temporary:
        work = options.keep or Path(temporary)
        work.mkdir(exist_ok=True)
        {"day": day, "large": large}[options.workload](work, options)


if __name__ == "__main__":
    main()
