"""Follows docs/backup-agent.md on a kubeadm control plane with etcd. Run by eng/kubernetes.sh."""

import argparse
import json
import os
import re
import signal
import sys
from pathlib import Path

from api import Api, send
from load import Load
from machine import DIRECT, PODS, REPOSITORY, Machine, ProofError, commands_below, require, wait_until, with_etcd
from members import Members
from proof import WRITES_PER_STEP, connect, isolate, report

PAGE = "backup-agent.md"
POD = "netcd-backup-agent"
NAMESPACE = "/api/v1/namespaces/prod"


class Agent:
    """The agent's static pod and its operator."""

    def __init__(self, machine: Machine) -> None:
        self._machine = machine
        self._backup = machine.home / "backup"
        (machine.home / "bin/netcdctl").symlink_to(os.environ["NETCDCTL_PROGRAM"])
        manifest = (REPOSITORY / "packaging" / f"{POD}.yaml").read_text()
        (machine.home / f"{POD}.yaml").write_text(manifest.replace("/mnt/netcd-backup", str(self._backup)))

    def shell(self, commands: str) -> str:
        variables = "".join(re.findall(r"^(?:pki=|export |backup=).*\n", commands_below("Bring back a namespace", PAGE), re.M))
        return self._machine.shell((variables + commands).replace("/mnt/netcd-backup", str(self._backup)))

    def passes(self, kind: str) -> bool:
        """Runs a probe of the manifest."""
        container = json.loads(self._machine.started_manifests()[POD])["spec"]["containers"][0]
        probe = container[kind]["httpGet"]
        port = next(port["containerPort"] for port in container["ports"] if port["name"] == probe["port"])
        try:
            DIRECT.open(f"http://{probe['host']}:{port}{probe['path']}", timeout=container[kind]["timeoutSeconds"]).close()
        except OSError:
            return False
        return True

    def require_mounts(self) -> None:
        """The stand-in for the kubelet mounts nothing, so this checks that a real one would supply each path."""
        spec = json.loads(self._machine.started_manifests()[POD])["spec"]
        sources = {volume["name"]: volume["hostPath"]["path"] for volume in spec["volumes"]}
        mounted = {mount["mountPath"] for mount in spec["containers"][0]["volumeMounts"] if sources[mount["name"]] == mount["mountPath"]}
        needed = {flag.split("=")[1] for flag in spec["containers"][0]["command"] if "=/" in flag}
        require(mounted == needed, f"the flags and the mounts differ in {mounted ^ needed}")


def prove(machine: Machine) -> None:
    machine.follow("A new cluster with stacked members", with_etcd)
    api, members, agent = connect(machine), Members([machine]), Agent(machine)
    load = Load(api)
    agent.shell(commands_below("On kubeadm", PAGE))
    agent.require_mounts()
    kubectl = "kubectl --kubeconfig /etc/kubernetes/super-admin.conf --namespace kube-system"
    machine.shell(f"until {kubectl} get serviceaccount default; do sleep 1; done\n"  # The API server admits no pod before that.
                  f"{kubectl} apply --dry-run=server --validate=strict -f {POD}.yaml")
    require(agent.passes("livenessProbe") and agent.passes("readinessProbe"), "the agent fails its probes")
    report("the API server accepts the manifest, and the agent passes its probes")

    os.kill(machine.process_id(POD), signal.SIGSTOP)
    wait_until("a failing liveness probe", lambda: not agent.passes("livenessProbe"))
    load.wait_for_writes(WRITES_PER_STEP)
    os.kill(machine.process_id(POD), signal.SIGCONT)
    wait_until("a current backup", lambda: agent.passes("readinessProbe"))
    load.finish()
    require(not load.failures, f"requests failed: {load.failures[:3]}")
    report("a frozen agent fails its liveness probe, and no request to the API server has failed")

    undo_a_namespace(api, agent)
    agent.shell("netcdctl archive verify $backup")
    require(len(agent.shell("etcdctl member list").splitlines()) == 1, "the members have changed")
    members.check()
    report("the backup restores, and etcd has no new member")


def undo_a_namespace(api: Api, agent: Agent) -> None:
    api.call("POST", "/api/v1/namespaces", {"metadata": {"name": "prod"}})
    uid = api.call("POST", f"{NAMESPACE}/configmaps", {"metadata": {"name": "precious"}})["metadata"]["uid"]
    api.call("DELETE", NAMESPACE)
    wait_until("the deletion in the backup", lambda: "DELETE" in agent.shell("netcdctl archive changes /registry/namespaces/prod $backup"))
    agent.shell("etcdctl compaction $(etcdctl get x --write-out fields | grep -oP '\"Revision\" : \\K\\d+') || true")
    agent.shell(commands_below("Bring back a namespace", PAGE))
    wait_until("the config map to return", lambda: uid in send(api.connect(), "GET", f"{NAMESPACE}/configmaps/precious")[1])
    report("a deleted and compacted namespace has come back from the agent's backup")


def main() -> int:
    parser = argparse.ArgumentParser()
    parser.add_argument("--netcd", type=Path, required=True)
    parser.add_argument("--work", type=Path, required=True)
    arguments = parser.parse_args()
    isolate(arguments.work)
    machine = Machine(1, arguments.work, arguments.netcd, (*PODS, POD))
    try:
        prove(machine)
    except (ProofError, OSError) as failure:
        print(f"kubernetes: agent failed: {failure}\nThe logs are in {arguments.work}.", file=sys.stderr)
        return 1
    finally:
        machine.stop()
    return 0


if __name__ == "__main__":
    sys.exit(main())
