#!/usr/bin/env python3
"""Times a restore from the agent's backup of an etcd, beside "etcdutl snapshot restore" of the same data. Needs Linux."""

import argparse
import os
import subprocess
import tempfile
from pathlib import Path

from harness import CLIENT_URL, measure, member, running, wait_for_backup
from undo_namespace import fill_and_delete


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", type=Path, help="the folder with netcd and netcdctl")
    parser.add_argument("etcd", type=Path, help="the folder with etcd 3.5, etcdctl and etcdutl")
    parser.add_argument("--mb", type=int, default=1000, help="the size of all values")
    arguments = parser.parse_args()
    netcdctl, etcd = arguments.programs.resolve() / "netcdctl", arguments.etcd.resolve() / "etcd"
    with tempfile.TemporaryDirectory() as work:
        backup, snapshot = f"{work}/backup", f"{work}/saved.db"
        with member(etcd, "--data-dir", f"{work}/data"):
            revision = fill_and_delete(arguments.mb, count=5000)
            with running([netcdctl.with_name("netcd"), "backup-agent", "--endpoints", CLIENT_URL, "--backup-url", backup,
                          "--data-dir", f"{work}/agent"]):
                wait_for_backup(netcdctl, backup, revision)
            subprocess.run([etcd.with_name("etcdctl"), "--endpoints", CLIENT_URL, "snapshot", "save", snapshot],
                           capture_output=True, check=True)
        print(f"The snapshot file has {os.path.getsize(snapshot) // 10**6} MB.")
        measure({
            "netcdctl restore": [netcdctl, "restore", "--backup-url", backup, "--output-dir", f"{work}/from-backup"],
            "etcdutl snapshot restore": [etcd.with_name("etcdutl"), "snapshot", "restore", snapshot, "--data-dir", f"{work}/from-file"],
        })


if __name__ == "__main__":
    main()
