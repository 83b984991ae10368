#!/usr/bin/env python3
"""Measures how long netcdctl and etcdctl 3.5 take from start to exit, against one netcd.

Usage: bench/ctl-startup.py [folder with the native netcd and netcdctl]. The programs alternate, so that both meet the same machine.
"""
import os
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from harness import CLIENT_URL as URL, PORT, member

ROUNDS = 50
ROOT = Path(__file__).parent.parent
TLS_URL = f"https://127.0.0.1:{PORT + 2}"


def milliseconds(program: Path, api: str, arguments: list[str]) -> float:
    start = time.perf_counter()
    subprocess.run([program, *arguments], env={**os.environ, "ETCDCTL_API": api}, check=True, stdout=subprocess.DEVNULL)
    return (time.perf_counter() - start) * 1000


def main() -> None:
    folder = Path(sys.argv[1]) if len(sys.argv) > 1 else ROOT / "artifacts/native/linux-x64"
    programs = [folder / "netcdctl", ROOT / "artifacts/etcd-3.5/etcdctl"]
    for program in [folder / "netcd", *programs]:
        if not program.exists():
            sys.exit(f"{program} is missing; run eng/package.sh linux-x64 and eng/tools/etcd35.sh")

    with tempfile.TemporaryDirectory() as data:
        cert, key = f"{data}/cert.pem", f"{data}/key.pem"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=bench", "-out", cert, "-keyout", key,
                        "-addext", "subjectAltName=IP:127.0.0.1"], check=True, capture_output=True)
        calls = [
            ("version", "3", ["version"]),
            ("v3 put", "3", ["--endpoints", URL, "put", "k", "v"]),
            ("v3 get", "3", ["--endpoints", URL, "get", "k"]),
            ("v3 get over TLS", "3", ["--endpoints", TLS_URL, "--cacert", cert, "get", "k"]),
            ("v2 set", "2", ["--endpoints", URL, "set", "k", "v"]),
            ("v2 get", "2", ["--endpoints", URL, "get", "k"]),
        ]
        flags = ["--data-dir", f"{data}/member", "--cert-file", cert, "--key-file", key]
        with member(folder / "netcd", *flags, client_urls=f"{URL},{TLS_URL}"):
            print("| command | netcdctl ms | etcdctl ms | ratio |\n| --- | ---: | ---: | ---: |")
            for name, api, arguments in calls:
                pairs = [[milliseconds(program, api, arguments) for program in programs] for _ in range(ROUNDS)]
                ours, theirs = (statistics.median(side) for side in zip(*pairs, strict=True))
                print(f"| {name} | {ours:.1f} | {theirs:.1f} | {theirs / ours:.2f} |", flush=True)


main()
