"""What each script that run.sh starts begins and ends with."""

import argparse
import http.client
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from machine import ProofError

STARTED_AT = time.monotonic()


def report(text: str) -> None:
    print(f"{time.monotonic() - STARTED_AT:4.0f} s  {text}", flush=True)


@contextmanager
def scenario(parser: argparse.ArgumentParser | None = None) -> Iterator[argparse.Namespace]:
    """Yields the parser's arguments, with "netcd" and "work". A failure ends the script with its message."""
    parser = parser or argparse.ArgumentParser()
    parser.add_argument("--netcd", type=Path, required=True, help=argparse.SUPPRESS)
    parser.add_argument("--work", type=Path, required=True, help=argparse.SUPPRESS)
    arguments = parser.parse_args()
    _isolate(arguments.work)
    try:
        yield arguments
    except (ProofError, OSError, http.client.HTTPException) as failure:
        sys.exit(f"kubernetes: failed: {failure}\nThe logs are in {arguments.work}.")
    print("kubernetes: passed", file=sys.stderr)


def _isolate(work: Path) -> None:
    """Creates kubeadm's folders without changing this machine."""
    subprocess.run(["sh", "-ec", """
        ip link set lo up
        # Members check a peer's source address against its certificate. kubeadm puts 127.0.0.1 into each.
        ip route add local 192.0.2.0/24 dev lo src 127.0.0.1
        mkdir layers && mount -t tmpfs tmpfs layers
        for folder in /etc /var/lib; do
            mkdir -p "layers/upper$folder" "layers/work$folder"
            mount -t overlay overlay -o "lowerdir=$folder,upperdir=layers/upper$folder,workdir=layers/work$folder" "$folder"
        done
        mkdir -p /etc/kubernetes /var/lib/etcd /var/lib/kubelet
        echo "containerRuntimeEndpoint: unix://$PWD/no-runtime.sock" >/var/lib/kubelet/instance-config.yaml
        printf '192.0.2.%s node%s\\n' 1 1 2 2 3 3 >>/etc/hosts
        """], cwd=work, check=True)
