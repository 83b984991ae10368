#!/usr/bin/env python3
"""Times a restore from the agent's backup of an etcd, beside "etcdutl snapshot restore" of the same data. Needs Linux."""

import argparse
import os
import subprocess
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from undo_namespace import CLIENT_URL, PEER_URL, fill_and_delete, wait_for_backup, wait_for_member

Command = list[str | Path]


@contextmanager
def running(command: Command) -> Iterator[None]:
    with subprocess.Popen(command, stderr=subprocess.DEVNULL) as process:
        try:
            yield
        finally:
            process.terminate()


def measure(name: str, command: Command) -> None:
    os.sync()
    began = time.monotonic()
    _, status, usage = os.wait4(subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL).pid, 0)
    if status != 0:
        raise RuntimeError(f"{name} has failed")
    print(f"{name}: {time.monotonic() - began:.1f} s, {usage.ru_utime + usage.ru_stime:.1f} s of CPU, at most {usage.ru_maxrss >> 10} MiB")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", type=Path, help="the folder with netcd and netcdctl")
    parser.add_argument("etcd", type=Path, help="the folder with etcd 3.5, etcdctl and etcdutl")
    parser.add_argument("--mb", type=int, default=1000, help="the size of all values")
    arguments = parser.parse_args()
    netcdctl, etcd = arguments.programs.resolve() / "netcdctl", arguments.etcd.resolve() / "etcd"
    with tempfile.TemporaryDirectory() as work:
        backup, snapshot = f"{work}/backup", f"{work}/saved.db"
        with running([etcd, "--data-dir", f"{work}/data", "--listen-peer-urls", PEER_URL, "--listen-client-urls", CLIENT_URL,
                      "--advertise-client-urls", CLIENT_URL, "--quota-backend-bytes", str(8 << 30)]):
            wait_for_member()
            revision = fill_and_delete(arguments.mb, count=5000)
            with running([netcdctl.with_name("netcd"), "backup-agent", "--endpoints", CLIENT_URL, "--backup-url", backup,
                          "--data-dir", f"{work}/agent"]):
                wait_for_backup(netcdctl, backup, revision)
            subprocess.run([etcd.with_name("etcdctl"), "--endpoints", CLIENT_URL, "snapshot", "save", snapshot],
                           capture_output=True, check=True)
        print(f"The snapshot file has {os.path.getsize(snapshot) // 10**6} MB.")
        measure("netcdctl restore", [netcdctl, "restore", "--backup-url", backup, "--output-dir", f"{work}/from-backup"])
        measure("etcdutl snapshot restore", [etcd.with_name("etcdutl"), "snapshot", "restore", snapshot, "--data-dir", f"{work}/from-file"])


if __name__ == "__main__":
    main()
