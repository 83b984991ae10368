"""Follows docs/backup-agent.md on a kubeadm control plane with etcd."""

import base64
import json
import os
import re
import signal
from pathlib import Path
from typing import Any

from api import Api, send
from load import Load
from machine import DIRECT, PODS, REPOSITORY, Machine, commands_below, require, wait_until, with_etcd
from members import Members
from proof import WRITES_PER_STEP, connect
from scenario import report, scenario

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

    machine.restarted_pods = ("kube-controller-manager",)  # undo takes its lease.
    undo_a_namespace(api, agent)
    agent.shell("netcdctl archive verify $backup")
    require(len(agent.shell("etcdctl member list").splitlines()) == 1, "the members have changed")
    members.check()
    report("the backup restores, and etcd has no new member")
    start_the_chart(machine, api, agent)


def start_the_chart(machine: Machine, api: Api, agent: Agent) -> None:
    backup = machine.home / "chart-backup"
    backup.mkdir()
    (machine.home / "packaging").symlink_to(REPOSITORY / "packaging")
    (machine.home / "bucket.env").write_text("AWS_EC2_METADATA_DISABLED=true\n")
    login = "export KUBECONFIG=/etc/kubernetes/super-admin.conf\n"
    machine.shell(login + commands_below("Install the chart", PAGE).replace("s3://bucket/prod", str(backup)))
    template = api.call("GET", f"/apis/apps/v1/namespaces/kube-system/daemonsets/{POD}")["spec"]["template"]
    spec = with_volumes(template["spec"], api, machine.home / "volumes")
    pod = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": POD}, "spec": spec}
    (machine.home / "pod.json").write_text(json.dumps(pod))
    (machine.home / "pod.json").rename(machine.config / f"manifests/{POD}.yaml")
    status = f"netcdctl archive status --backup-url {backup} --backup-key-file backup.key || true"
    wait_until("the chart's backup", lambda: "is current and verified" in machine.shell(status))
    require(agent.passes("livenessProbe"), "the chart's agent fails its probe")
    report("the chart's agent writes a backup that is current and verified")

    for distribution in ("k3s", "rke2", "talos"):
        machine.shell(f"""{login}helm upgrade {POD} packaging/agent-chart --namespace kube-system --reuse-values \
            --set distribution={distribution},backup.url=s3://bucket/prod,backup.caConfigMapName=ca,seLinuxOptions.type=spc_t""")
    report("the API server accepts the settings for k3s, RKE2 and Talos, which are not run")


def with_volumes(spec: dict[str, Any], api: Api, folder: Path) -> dict[str, Any]:
    """The stand-in for the kubelet mounts nothing. So this fills the volumes, and gives each flag the path of its volume."""
    def read_secret(name: str) -> dict[str, str]:
        entries = api.call("GET", f"/api/v1/namespaces/kube-system/secrets/{name}")["data"]
        return {key: base64.b64decode(value).decode() for key, value in entries.items()}

    container, sources = spec["containers"][0], {}
    for volume in spec["volumes"]:
        if "hostPath" in volume:
            sources[volume["name"]] = volume["hostPath"]["path"]
            continue
        own = sources[volume["name"]] = folder / volume["name"]
        own.mkdir(parents=True)
        for key, value in read_secret(volume["secret"]["secretName"]).items() if "secret" in volume else ():
            (own / key).write_text(value)
    for index, flag in enumerate(container["command"]):
        name, _, path = flag.partition("=")
        if path.startswith("/"):
            mounts = [mount for mount in container["volumeMounts"] if Path(path).is_relative_to(mount["mountPath"])]
            require(mounts, f"no volume has {flag}")
            container["command"][index] = f"{name}={sources[mounts[0]['name']]}{path.removeprefix(mounts[0]['mountPath'])}"
    variables = read_secret(container["envFrom"][0]["secretRef"]["name"])
    container["env"] = [{"name": name, "value": value} for name, value in variables.items()]
    return spec


def undo_a_namespace(api: Api, agent: Agent) -> None:
    api.call("POST", "/api/v1/namespaces", {"metadata": {"name": "prod"}})
    uid = api.call("POST", f"{NAMESPACE}/configmaps", {"metadata": {"name": "precious"}})["metadata"]["uid"]
    api.call("DELETE", NAMESPACE)
    wait_until("the deletion in the backup", lambda: "DELETE" in agent.shell("netcdctl archive changes /registry/namespaces/prod $backup"))
    agent.shell("etcdctl compaction $(etcdctl get x --write-out fields | grep -oP '\"Revision\" : \\K\\d+') || true")
    agent.shell(commands_below("Bring back a namespace", PAGE))
    wait_until("the config map to return", lambda: uid in send(api.connect(), "GET", f"{NAMESPACE}/configmaps/precious")[1])
    report("a deleted and compacted namespace has come back from the agent's backup")


def main() -> None:
    with scenario() as arguments, Machine(1, arguments.work, arguments.netcd, (*PODS, POD)) as machine:
        prove(machine)


if __name__ == "__main__":
    main()
