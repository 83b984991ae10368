"""Makes mistakes on an etcd or a netcd without a backup, and follows docs/undo.md and each printed step."""

import argparse
import json
import os
import re
import shutil
import signal
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from machine import Machine, commands_below, require, wait_until, with_etcd
from proof import connect
from scenario import report, scenario
from undo import CONTROLLER_FLAGS, KUBECONFIG, PAGE, connection, restart_controllers, workload

SNAPSHOT = " --snapshot undo.db"
MANAGER = "kube-controller-manager"
Manifest = dict[str, Any]


def manifest(version: str, kind: str, name: str, **fields: object) -> Manifest:
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name}} | fields


class Mistakes:
    """Each mistake has a namespace of its own, which stands for the manual's prod."""

    def __init__(self, machine: Machine, standby: Machine) -> None:
        self._machine, self._standby = machine, standby
        self._space, self._source = "", ""
        (machine.home / "bin/netcdctl").symlink_to(os.environ["NETCDCTL_PROGRAM"])

    def run(self, flags: dict[str, list[str]]) -> None:
        """Begins with one controller manager that holds no election, and goes on with two that do. The flags are the machine's."""
        self._make_mistakes("revisions", source="")
        self._lose_pods_without_a_restart()
        del flags[MANAGER]
        restart_controllers(self._machine)
        self._start_standby()
        self._keep_pods()
        self._outlast_a_restart_of_etcd()
        self._make_mistakes("snapshot", SNAPSHOT)

    def _make_mistakes(self, name: str, source: str) -> None:
        self._source = source
        for mistake in (self._delete_namespace, self._delete_one_object, self._delete_what_hangs, self._delete_a_folder,
                        self._create_anew, self._replace_by_force, self._delete_the_owner):
            self._space = f"{mistake.__name__.strip('_').replace('_', '-')}-{name}"
            mistake()
            report(f"{self._space}: everything is back")

    def _start_standby(self) -> None:
        self._machine.restarted_pods = self._standby.restarted_pods = (MANAGER,)
        shutil.copytree(self._machine.config, self._standby.config, dirs_exist_ok=True, ignore=shutil.ignore_patterns("manifests"))
        shutil.copy(self._machine.config / f"manifests/{MANAGER}.yaml", self._standby.home)
        (self._standby.home / f"{MANAGER}.yaml").rename(self._standby.config / f"manifests/{MANAGER}.yaml")
        wait_until("a leading manager", self._leader)
        log = self._standby.home / f"{MANAGER}.log"
        wait_until("a second manager", lambda: log.exists() and b"attempting to acquire" in log.read_bytes())

    def _lose_pods_without_a_restart(self) -> None:
        """Shows that the check of the next two proofs can fail."""
        self._delete_deployment("no-election")
        require("Last, restart kube-controller-manager" in self._undo("--only deployments/web"), "undo does not ask for a restart")
        pods = self._relabel_a_pod()
        wait_until("the garbage collector to delete restored pods", lambda: not pods <= self._pods())
        report("without an election, undo asks for a restart, and the garbage collector deletes restored pods until then")

    def _keep_pods(self) -> None:
        self._delete_deployment("two-managers")
        leader, exits = self._leader(), self._count_exits()
        require("would restart kube-controller-manager" in self._undo("--only deployments/web --dry-run"), "the dry run does not say so")
        require(self._leader() == leader, "the dry run has taken the Lease")
        require("Last, restart" not in self._undo("--only deployments/web"), "undo leaves the restart to the operator")
        require(self._count_exits() == exits + 1, "the leading manager, and only that, must have exited")
        self._require_lasting_pods()
        report("with two managers, undo has restarted the leading one, and the restored pods stay")

    def _outlast_a_restart_of_etcd(self) -> None:
        """In k3s, the member exits with the controller manager."""
        self._delete_deployment("as-k3s")
        pod, aside, exits = self._machine.config / "manifests/etcd.yaml", self._machine.home / "etcd.yaml", self._count_exits()
        with ThreadPoolExecutor() as pool:
            undoing = pool.submit(self._undo, "--only deployments/web")
            wait_until("the manager to exit", lambda: self._count_exits() > exits)
            self._machine.restarted_pods = (MANAGER, "etcd")
            member = self._machine.process_id("etcd")
            pod.rename(aside)
            os.kill(member, signal.SIGKILL)
            time.sleep(45)  # Longer than the Lease lasts, and than a request waits.
            aside.rename(pod)
            require("The cluster does not respond" in undoing.result(), "undo has not met the outage")
        wait_until("the API server", lambda: self._shell("kubectl get --raw /readyz || true") == "ok")
        self._require_lasting_pods()
        report("undo has outlasted a restart of etcd, and the restored pods stay")

    def _delete_deployment(self, space: str) -> None:
        self._space = space
        self._install("Retain", self._web())
        self._kubectl("scale deployment/web --replicas 4")
        wait_until("4 pods", lambda: len(self._pods()) == 4)
        self._kubectl("delete deployment/web")
        wait_until("the garbage collector", lambda: not self._pods())

    def _relabel_a_pod(self) -> set[str]:
        """The garbage collector then examines the replica set and its pods. Returns the other pods."""
        wait_until("4 pods", lambda: len(self._pods()) == 4)
        pods = self._pods()
        self._kubectl(f"label {pods.pop()} app=debug --overwrite")
        return pods

    def _require_lasting_pods(self) -> None:
        """The managers start their garbage collector late, so this first sees it work."""
        wait_until("4 pods", lambda: len(self._pods()) == 4)
        before = self._read_state()
        self._kubectl("create configmap owner")
        uid = self._kubectl("get configmap/owner --output jsonpath={.metadata.uid}")
        owner = {"apiVersion": "v1", "kind": "ConfigMap", "name": "owner", "uid": uid}
        dependent = manifest("v1", "ConfigMap", "", metadata={"name": "dependent", "ownerReferences": [owner]})
        self._kubectl(f"create --filename - <<'END'\n{json.dumps(dependent)}\nEND")
        self._kubectl("delete configmap/owner")
        wait_until("a working garbage collector", lambda: "dependent" not in self._kubectl("get configmaps --output name"))
        pods = self._relabel_a_pod()
        time.sleep(10)  # The garbage collector gets time to do harm.
        require(pods <= self._pods() and before == self._read_state(), "restored objects were deleted again")

    def _pods(self) -> set[str]:
        return set(self._kubectl("get pods --selector app=web --output name").split())

    def _leader(self) -> str:
        return self._shell(f"kubectl get --namespace kube-system lease/{MANAGER} --ignore-not-found -o jsonpath={{.spec.holderIdentity}}")

    def _count_exits(self) -> int:
        return self._machine.exits + self._standby.exits

    def _delete_namespace(self) -> None:
        before = self._install("Delete", self._web())
        self._follow("The first minute")  # Also before: without a kubelet, no pod holds the claim for that minute.
        self._shell(f"kubectl delete namespace {self._space}")
        self._follow("The first minute")
        if self._source:
            self._shell("netcdctl compaction $(netcdctl get x --write-out json | grep -oP '\"revision\":\\K\\d+')")
            require("--snapshot with a file" in self._shell(f"! netcdctl undo /registry/ --namespace {self._space} 2>&1"),
                    "compacted revisions are not named as such")
        self._follow("Bring back a namespace")
        self._require_state(before)

    def _delete_one_object(self) -> None:
        before = self._install("Retain", self._web(), manifest("v1", "ConfigMap", "obsolete"))
        self._kubectl("delete configmap/obsolete deployment/web")
        wait_until("the garbage collector", lambda: not self._kubectl("get replicasets --output name"))
        self._follow("The first minute")
        require("  DELETE deployments/web\n" in self._follow("Bring back one object"), "the list of changes lacks the deletion")
        self._require_state({line for line in before if " obsolete " not in line})

    def _delete_what_hangs(self) -> None:
        before = self._install("Delete", self._web())
        self._kubectl("""patch pvc data-db-0 --type merge --patch '{"metadata":{"finalizers":["example.com/operator"]}}'""")
        self._shell(f"kubectl delete namespace {self._space} --wait=false")
        wait_until("the deletion to hang", lambda: "example.com/operator" in self._kubectl(f"get namespace {self._space} --output yaml")
                   and not self._kubectl("get statefulsets,deployments,pods --output name"))
        output = self._take_steps(self._undo("", status=4), status=4)
        require(" Retain " in self._shell(f"kubectl get pv {self._space}"), "the steps have not retained the volume")
        require("! web: it could finish" in output, f"a workload was restarted during the deletion:\n{output}")
        self._take_steps(output)
        self._undo("--revision " + re.findall(r"--revision (\d+)", output)[0])
        self._require_state(before)

    def _delete_a_folder(self) -> None:
        before = self._install("Retain", self._web(), manifest("v1", "ConfigMap", "settings"))
        self._kubectl(f"delete configmap/settings deployment/web namespace/{self._space} pv/{self._space}")
        self._take_steps(self._undo("", status=4))
        self._undo("")
        self._require_state(before)

    def _create_anew(self) -> None:
        before = self._install("Retain")
        self._shell(f"kubectl delete namespace {self._space}")
        self._install("Delete", volume=f"{self._space}-empty")
        self._take_steps(self._undo("", status=4))
        self._require_state({line for line in before if line.startswith(("PersistentVolume", "StatefulSet"))}, among_others=True)
        self._shell(f"kubectl get pv {self._space}-empty | grep Retain")

    def _replace_by_force(self) -> None:
        before = self._install("Retain", self._web())
        revision = json.loads(self._shell("netcdctl get x --write-out json"))["header"]["revision"]
        self._kubectl(f"replace --force --filename - <<'END'\n{json.dumps(self._web()).replace('pause:1', 'bad:1')}\nEND")
        wait_until("the bad image", lambda: self._kubectl("get replicasets --output jsonpath={..image}").endswith("bad:1")
                   and len(self._kubectl("get replicasets --output name").split()) == 1)
        self._take_steps(self._undo(f"--revision {revision}", status=4, key=f"deployments/{self._space}/web"))
        self._require_state(before)

    def _delete_the_owner(self) -> None:
        before = self._install("Retain")
        uid = self._shell(f"kubectl create clusterrole {self._space} --verb get --resource pods --output jsonpath={{.metadata.uid}}")
        owner = {"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "ClusterRole", "name": self._space, "uid": uid}
        self._shell(f"""kubectl patch namespace {self._space} --patch '{json.dumps({"metadata": {"ownerReferences": [owner]}})}'
            kubectl delete clusterrole {self._space}
            kubectl wait --timeout 5m --for delete namespace/{self._space}""")
        self._take_steps(self._undo("", status=4))
        self._undo("")
        self._require_state(before)

    @staticmethod
    def _web() -> Manifest:
        return manifest("apps/v1", "Deployment", "web", spec=workload("web", 1))

    def _install(self, policy: str, *others: Manifest, volume: str = "") -> set[str]:
        """Creates the namespace, with a stateful set on a volume. Returns its state."""
        disk = {"accessModes": ["ReadWriteOnce"], "storageClassName": self._space}
        claim = {"metadata": {"name": "data"}, "spec": disk | {"resources": {"requests": {"storage": "1Gi"}}}}
        items = [
            manifest("v1", "Namespace", self._space),
            manifest("v1", "PersistentVolume", volume or self._space, spec=disk | {
                "capacity": {"storage": "1Gi"}, "csi": {"driver": "example.com", "volumeHandle": "a"},
                "persistentVolumeReclaimPolicy": policy}),
            manifest("apps/v1", "StatefulSet", "db", spec=workload("db", 1) | {"volumeClaimTemplates": [claim]}), *others]
        self._kubectl(f"create --filename - <<'END'\n{json.dumps({'apiVersion': 'v1', 'kind': 'List', 'items': items})}\nEND")
        workloads = sum(item["kind"] in ("Deployment", "StatefulSet") for item in items)
        wait_until("the pods and the claim", lambda: len(self._kubectl("get pods --output name").split()) == workloads
                   and "Bound" in self._kubectl("get pvc"))
        return self._read_state()

    def _undo(self, flags: str, status: int = 0, key: str = "") -> str:
        target = f"/registry/{key} --exact" if key else f"/registry/ --namespace {self._space}"
        save = "netcdctl snapshot save undo.db\n" if self._source else ""
        return self._expect_status(f"{save}netcdctl undo {target} {flags}{self._source}", status)

    def _take_steps(self, output: str, status: int = 0) -> str:
        """Pastes the commands of an output. Only the last may fail."""
        commands = re.findall(r"^  ((?:kubectl|netcdctl) .*)", output, re.M)
        require(commands, f"there is no step in:\n{output}")
        return self._expect_status("\n".join(commands), status)

    def _expect_status(self, script: str, status: int) -> str:
        output = self._shell(f"status=0\n{script} 2>&1 || status=$?\necho status $status")
        require(output.endswith(f"status {status}\n"), f"expected status {status}:\n{script}\n{output}")
        return output

    def _follow(self, heading: str) -> str:
        return self._shell(commands_below(heading, PAGE).replace("prod", self._space).replace(SNAPSHOT, self._source))

    def _read_state(self) -> set[str]:
        columns = ":.kind,:.metadata.name,:.metadata.uid,:.metadata.ownerReferences[*].uid,:.metadata.deletionTimestamp,:.status.phase"
        get = f"get --no-headers --output 'custom-columns={columns}'"
        text = self._kubectl(f"{get} deploy,rs,sts,pvc,cm") + self._kubectl(f"{get} --ignore-not-found pv/{self._space}")
        return {" ".join(line.split()) for line in text.splitlines() if "kube-root-ca.crt" not in line}  # An active namespace gets one.

    def _require_state(self, wanted: set[str], among_others: bool = False) -> None:
        wait_until(f"{self._space} to have {sorted(wanted)}",
                   lambda: wanted <= self._read_state() if among_others else wanted == self._read_state())
        wait_until("the pod of the stateful set", lambda: "db-0" in self._kubectl("get pods --output name"))

    def _kubectl(self, arguments: str) -> str:
        return self._shell(f"kubectl --namespace {self._space} {arguments}")

    def _shell(self, script: str) -> str:
        return self._machine.shell(f"{KUBECONFIG}{connection()}{script}")


def main() -> None:
    parser = argparse.ArgumentParser(prog="eng/checks/kubernetes/run.sh mistakes")
    parser.add_argument("image", choices=("etcd", "netcd"))
    # No compaction may fall between a mistake and its undo. One mistake makes its own.
    flags = CONTROLLER_FLAGS | {"kube-apiserver": ["--etcd-compaction-interval=0"]}
    with (scenario(parser) as arguments,
          Machine(1, arguments.work, arguments.netcd, extra_flags=flags) as machine,
          Machine(2, arguments.work, arguments.netcd, pods=(MANAGER,), extra_flags={}) as standby):
        is_etcd = arguments.image == "etcd"
        machine.follow("A new cluster with stacked members", lambda commands: with_etcd(commands) if is_etcd else commands)
        connect(machine)
        require(machine.runs_netcd() != is_etcd, f"the member is no {arguments.image}")
        Mistakes(machine, standby).run(flags)
        machine.check_pods()
        standby.check_pods()


if __name__ == "__main__":
    main()
