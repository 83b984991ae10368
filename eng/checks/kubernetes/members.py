"""Inspects the members with etcd's own etcdctl."""

import base64
import json
import subprocess
from typing import Any

from machine import ETCD, Machine, require, wait_until


class Members:
    def __init__(self, machines: list[Machine]) -> None:
        self._machines = machines

    def check(self) -> tuple[int, int]:
        """Checks probes, hashes and alarms. Returns the revision that was compared and the compacted one."""
        for machine in self._machines:
            wait_until(f"the probes of {machine.name}", machine.passes_probes)
        hashes: list[Any] = []

        def fetch_comparable_hashes() -> bool:
            status = self._try("endpoint", "status")
            revision = min(member["Status"]["header"]["revision"] for member in status) if status else 0
            responses = self._try("endpoint", "hashkv", f"--rev={revision}") if revision else None
            hashes[:] = [(revision, member["HashKV"]["compact_revision"], member["HashKV"]["hash"]) for member in responses or []]
            return len({compacted for _, compacted, _ in hashes}) == 1

        wait_until("hashes with the same compacted revision", fetch_comparable_hashes)
        require(len(hashes) == len(self._machines) and len(set(hashes)) == 1, f"the hashes differ: {hashes}")
        alarms = self._try("alarm", "list")
        require(alarms is not None and not alarms.get("alarms"), f"alarm list: {alarms}")
        for machine in self._machines:
            require("DATA INCONSISTENCY" not in (machine.home / "etcd.log").read_text(), f"{machine.name} logged a difference")
        return hashes[0][0], hashes[0][1]

    def move_leader(self, machine: Machine) -> None:
        def is_leader() -> bool:
            if not (responses := self._try("endpoint", "status")):
                return False
            status = responses[self._machines.index(machine)]["Status"]
            if status.get("leader") == status["header"]["member_id"]:
                return True
            self._run("move-leader", f"{status['header']['member_id']:x}")
            return False

        wait_until(f"{machine.name} to lead", is_leader)

    def read_versions(self, machine: Machine, prefix: str) -> dict[str, int]:
        """Reads the mod revisions of keys from one member, past the API server's cache."""
        done = self._run("get", prefix, "--prefix", "--keys-only", machines=[machine])
        require(done.returncode == 0, done.stderr)
        pairs = json.loads(done.stdout)["kvs"]
        return {base64.b64decode(pair["key"]).decode().removeprefix(prefix): pair["mod_revision"] for pair in pairs}

    def _try(self, *arguments: str) -> Any:
        done = self._run(*arguments)
        return json.loads(done.stdout) if done.returncode == 0 else None

    def _run(self, *arguments: str, machines: list[Machine] | None = None) -> subprocess.CompletedProcess[str]:
        pki = self._machines[0].config / "pki/etcd"
        endpoints = ",".join(f"https://{machine.address}:2379" for machine in machines or self._machines)
        return subprocess.run(
            [str(ETCD / "etcdctl"), f"--endpoints={endpoints}", f"--cacert={pki}/ca.crt", f"--cert={pki}/healthcheck-client.crt",
             f"--key={pki}/healthcheck-client.key", "--dial-timeout=30s", "--command-timeout=30s", "--write-out=json", *arguments],
            env={"ETCDCTL_API": "3"}, capture_output=True, text=True)
