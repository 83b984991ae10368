#!/usr/bin/env python3
"""Measures gRPC calls to netcd and etcd with a client that is not ours: h2load, of Debian's nghttp2-client.

Usage: bench/h2load.py [netcd]. Both servers stay up and take short turns, so that both meet the same machine. All calls are of one key.
"""
import contextlib
import re
import shutil
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

ROUNDS = 15
TURN_MS = 400
KEY = b"\x0a\x05bench"
CALLS = [("put", "Put", KEY + b"\x12\x80\x02" + b"x" * 256), ("get", "Range", KEY), ("serializable get", "Range", KEY + b"\x38\x01")]


@contextlib.contextmanager
def serving(program, port):
    url = f"http://127.0.0.1:{port}"
    flags = ["--listen-client-urls", url, "--advertise-client-urls", url, "--listen-peer-urls", f"http://127.0.0.1:{port + 1}"]
    with tempfile.TemporaryDirectory() as data, subprocess.Popen([program, "--data-dir", data, *flags], stderr=subprocess.DEVNULL) as server:
        try:
            subprocess.run(["curl", "-fs", "--retry", "5", "--retry-connrefused", f"{url}/health"], check=True, capture_output=True)
            if server.poll() is not None:
                sys.exit(f"{program} ended at once; are the ports {port} and {port + 1} free?")
            yield url
        finally:
            server.kill()


def rate(url, body, clients):
    headers = ["-H", "content-type: application/grpc", "-H", "te: trailers"]
    report = subprocess.check_output(["h2load", "-c", str(clients), "-D", f"{TURN_MS}ms", *headers, "-d", body, url], text=True)
    answers = int(re.search(r"(\d+) succeeded", report)[1])
    # An error of gRPC has the status 200, too, but no message. The header of a message alone has more than 20 bytes.
    if int(re.search(r"\((\d+)\) data", report)[1]) <= 20 * answers:
        sys.exit(f"calls to {url} failed:\n{report}")
    return answers * 1000 / TURN_MS


def main():
    netcd = sys.argv[1] if len(sys.argv) > 1 else str(Path(__file__).parent.parent / "artifacts/native/linux-x64/netcd")
    for program, remedy in [(netcd, "eng/package.sh linux-x64"), ("etcd", "apt install etcd-server"), ("h2load", "apt install nghttp2-client")]:
        if not shutil.which(program):
            sys.exit(f"{program} is missing; run: {remedy}")

    print("| call | clients | netcd /s | etcd /s | ratio |\n| --- | ---: | ---: | ---: | ---: |")
    with serving(netcd, 19400) as ours, serving("etcd", 19402) as theirs, tempfile.NamedTemporaryFile() as body:
        for name, method, message in CALLS:
            Path(body.name).write_bytes(len(message).to_bytes(5, "big") + message)
            for clients in (1, 64, 256):
                pairs = [[rate(f"{url}/etcdserverpb.KV/{method}", body.name, clients) for url in (ours, theirs)] for _ in range(ROUNDS)]
                rates = " | ".join(f"{statistics.median(side):,.0f}" for side in zip(*pairs))
                print(f"| {name} | {clients} | {rates} | {statistics.median(one / other for one, other in pairs):.2f} |", flush=True)


main()
