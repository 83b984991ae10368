"""Follows docs/past.md on an etcd, and compares netcdctl's YAML with Kubernetes' samples and the API server's."""

import base64
import difflib
import json
import os
import re
import time
from datetime import datetime, timezone
from typing import Any

from api import Api
from machine import REPOSITORY, Machine, commands_below, require, wait_until, with_etcd
from proof import connect
from scenario import report, scenario
from undo import CONTROLLER_FLAGS, KUBECONFIG, connection, workload

PAGE = "past.md"
SAMPLES = REPOSITORY / "artifacts/kubernetes-types/usr/share/gocode/src/k8s.io/api/testdata/HEAD"
UID = re.compile(r"^metadata:\n(?:(?: .*)?\n)*?  uid: (.*)", re.M)
BACKUP = "--backup-url $PWD/backup"
OBJECTS = r"""
kubectl create namespace prod
k() { kubectl --namespace prod "$@"; }
k create deployment web --image registry.example.com/web:1.4 --replicas 2
k expose deployment web --port 80 --type NodePort
k autoscale deployment web --min 2 --max 3
k create service clusterip db --clusterip None
k create secret generic db --from-literal password=hunter2 --from-literal empty= --save-config
k create configmap settings --from-literal on=yes --from-literal "script=$(printf 'a: b\n\tc\n')" --from-file bytes
k create job once --image none
k create cronjob often --image none --schedule '0 0 1 1 *'
k create ingress web --rule 'example.com/*=web:80,tls=db'
k create poddisruptionbudget web --selector app=web --min-available 50%
k create quota small --hard pods=100,services=10
k create role reader --verb get --resource pods
k create rolebinding reader --role reader --user alice
k apply --filename objects.json
kubectl wait --for condition=established crd/dbs.example.com
echo '{"apiVersion": "example.com/v1", "kind": "Db", "metadata": {"name": "orders"}, "spec": {"size": 1.5, "tags": [1, true, "2"]}}' |
  k apply --filename -
"""


def more_objects() -> list[dict[str, Any]]:
    def of(version: str, kind: str, name: str, **fields: object) -> dict[str, Any]:
        return {"apiVersion": version, "kind": kind, "metadata": {"name": name}} | fields

    claim = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}
    schema = {"type": "object", "x-kubernetes-preserve-unknown-fields": True, "description": "It's a database: " + "very " * 30 + "large"}
    column = {"name": "Size", "type": "number", "jsonPath": ".spec.size"}
    version = {"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": schema}, "additionalPrinterColumns": [column]}
    client = {"url": "https://127.0.0.1:9/"}
    daemons = {name: value for name, value in workload("logs", 0).items() if name != "replicas"}
    return [
        of("apiextensions.k8s.io/v1", "CustomResourceDefinition", "dbs.example.com", spec={
            "group": "example.com", "scope": "Namespaced", "names": {"plural": "dbs", "kind": "Db"},
            "versions": [version | {"subresources": {"status": {}}}]}),
        of("apiextensions.k8s.io/v1", "CustomResourceDefinition", "queues.example.com", spec={
            "group": "example.com", "scope": "Cluster", "names": {"plural": "queues", "kind": "Queue"},
            "versions": [version, version | {"name": "v1beta1", "served": False, "storage": False, "additionalPrinterColumns": []}],
            "conversion": {"strategy": "Webhook", "webhook": {"clientConfig": client, "conversionReviewVersions": ["v1"]}}}),
        of("apps/v1", "StatefulSet", "db", spec=workload("db", 1) | {"volumeClaimTemplates": [{"metadata": {"name": "d"}, "spec": claim}]}),
        of("apps/v1", "DaemonSet", "logs", spec=daemons),
        of("v1", "Node", "idle"),
        of("v1", "LimitRange", "small", spec={"limits": [{"type": "Container", "default": {"cpu": "500m"}}]}),
        of("v1", "PersistentVolume", "disk", spec={
            "accessModes": ["ReadWriteOnce"], "capacity": {"storage": 2**30}, "hostPath": {"path": "/d"}}),
        of("v1", "PersistentVolume", "spare", spec={
            "accessModes": ["ReadWriteOnce"], "capacity": {"storage": 2**30}, "hostPath": {"path": "/s"}}),
        of("networking.k8s.io/v1", "NetworkPolicy", "closed", spec={"podSelector": {}, "ingress": [{}, {"ports": [{"port": "http"}]}]}),
        of("storage.k8s.io/v1", "StorageClass", "slow", provisioner="example.com/none"),
        of("storage.k8s.io/v1", "CSIDriver", "example.com", spec={}),
        of("node.k8s.io/v1", "RuntimeClass", "other", handler="other"),
        of("resource.k8s.io/v1", "ResourceClaim", "gpu", spec={
            "devices": {"requests": [{"name": "a", "exactly": {"deviceClassName": "b"}}]}}),
        of("admissionregistration.k8s.io/v1", "ValidatingWebhookConfiguration", "idle", webhooks=[
            {"name": "idle.example.com", "clientConfig": client, "sideEffects": "None", "admissionReviewVersions": ["v1"]}]),
    ]


def require_equal(expected: dict[str, str], shown: dict[str, str], what: str) -> None:
    different = [
        line for name in sorted(expected.keys() | shown.keys())
        for line in difflib.unified_diff(expected.get(name, "").split("\n"), shown.get(name, "").split("\n"), name, lineterm="")]
    require(expected and not different, f"netcdctl differs from {what}:\n" + "\n".join(different[:200]))


class Past:
    def __init__(self, machine: Machine, api: Api) -> None:
        self._machine, self._api = machine, api
        (machine.home / "bin/netcdctl").symlink_to(os.environ["NETCDCTL_PROGRAM"])

    def run(self) -> None:
        (self._machine.home / "objects.json").write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": more_objects()}))
        (self._machine.home / "bytes").write_bytes(bytes(range(256)))
        self._shell(OBJECTS + f"netcd backup-agent {BACKUP} --data-dir agent >agent.log 2>&1 &")
        wait_until("the pods", lambda: self._shell("kubectl --namespace prod get pods --output name").count("pod/web-") == 2)
        self._wait_for_backup()
        self._follow_the_page()
        self._apply_the_export()
        self._compare_cluster()
        self._compare_samples()

    def _follow_the_page(self) -> None:
        before = datetime.now(timezone.utc).isoformat(timespec="milliseconds")
        time.sleep(2)  # The agent times a write when it arrives.
        self._shell("kubectl --namespace prod set image deployment/web web=registry.example.com/web:1.5")
        self._shell("""kubectl --namespace prod patch secret db --patch '{"stringData": {"password": "other"}}'""")
        wait_until("the rollout", lambda: "web:1.5" in self._shell("kubectl --namespace prod get replicasets --output wide"))
        self._wait_for_backup()

        def follow(heading: str) -> str:
            commands = re.sub(r"^backup=.*\n", "", commands_below(heading, PAGE)).replace("2026-03-01T14:24:00Z", before)
            return self._shell(f'backup="{BACKUP}"\n{commands}')

        require("UPDATE deployments/web\n" in follow("Find the change"), "the list lacks the change")
        change = "\n".join(re.findall(r"^(?:[-+] | {5}).*", (REPOSITORY / "docs" / PAGE).read_text(), re.M))
        require(change in follow("See the diff"), "the diff differs from the page's")
        whole = self._shell(f"netcdctl diff /registry/ --namespace prod {BACKUP} --at {before}")
        require("+  password: '*** (after)'" in whole and base64.b64encode(b"hunter2").decode() not in whole, "the Secret is not masked")
        require("+      - image: registry.example.com/web:1.4" in follow("Undo just that"), "the dry run shows no diff")
        columns = r"'custom-columns=A:..image,B:..deployment\.kubernetes\.io/revision'"
        wait_until("the old version", lambda: re.search("web:1.4 +3", self._shell(f"kubectl -n prod get replicasets -o {columns}")))
        require("web:1.4" in self._shell("kubectl --namespace prod get deployment/web --output wide"), "the Deployment is not as it was")
        require(self._api.call("GET", "/api/v1/namespaces/prod/secrets/db")["data"]["password"] == "b3RoZXI=", "undo has changed more")
        require("image: registry.example.com/web:1.4" in follow("Read or export old objects"), "get does not show the old Deployment")
        report("the page leads from the list of changes to the Deployment's diff, and undoes only that")

    def _apply_the_export(self) -> None:
        """The copy cannot have the same node port."""
        self._shell("kubectl apply --filename prod.yaml")
        created = self._shell(
            r"sed -E 's/nodePort: .*/nodePort: 0/; s/\bprod\b/copy/g' prod.yaml | kubectl apply --filename -").splitlines()
        require(len(created) > 15, f"the export has only {created}")
        wait_until("the copy's claim", lambda: "Bound" in self._shell("kubectl --namespace copy get pvc"))
        report(f"kubectl applies the export of {len(created)} objects, to their namespace and to a new one")

    def _compare_cluster(self) -> None:
        """kubectl prints what the API server has listed at one revision."""
        self._shell("etcdctl snapshot save past.db")
        revision = json.loads(self._shell("etcdutl snapshot status past.db --write-out json"))["revision"]
        stored = self._shell("netcdctl get /registry/example.com/dbs/prod/orders --snapshot past.db --print-value-only --hex")
        require(stored.startswith(r"\xd9\xd9\xf7"), "the custom resource is not stored as CBOR")
        objects = []
        versions = [group["preferredVersion"]["groupVersion"] for group in self._api.call("GET", "/apis")["groups"]]
        for version in ["v1", *(one for one in versions if not one.startswith("events."))]:  # That group serves v1's events again.
            path = "/api/v1" if version == "v1" else f"/apis/{version}"
            for resource in self._api.call("GET", path)["resources"]:
                if "watch" in resource["verbs"]:
                    listed = self._api.call("GET", f"{path}/{resource['name']}?resourceVersion={revision}&resourceVersionMatch=Exact")
                    objects += [{"apiVersion": version, "kind": resource["kind"]} | item for item in listed["items"]]
        (self._machine.home / "listed.json").write_text("\n".join(map(json.dumps, objects)))
        expected, shown = (
            {uid[1]: text for text in re.split(r"(?m)^---\n", self._shell(command)) if (uid := UID.search(text))}
            for command in (
                "kubectl annotate --local --filename listed.json none- --output yaml --show-managed-fields | grep -vx '  annotations: {}'",
                "netcdctl get /registry/ --prefix --snapshot past.db --print-value-only --show-managed-fields --show-secrets"))
        require_equal(expected, shown, "kubectl")
        report(f"all {len(expected)} objects of the cluster, of {len({one['kind'] for one in objects})} kinds, are as kubectl prints them")

    def _compare_samples(self) -> None:
        """Only a kind with metadata can be stored."""
        expected = {file.stem: text for file in sorted(SAMPLES.glob("*.yaml"))
                    if "\n  creationTimestamp:" in (text := file.read_text()) and "after_roundtrip" not in file.name}
        keys = {name: {"base64": base64.b64encode((SAMPLES / f"{name}.pb").read_bytes()).decode()} for name in expected}
        (self._machine.home / "samples.json").write_text(json.dumps(keys))
        self._shell("netcdctl import samples.json /samples/ --api 3")
        printed = self._shell("netcdctl get /samples/ --prefix --print-value-only --show-managed-fields --show-secrets")
        printed = printed.replace("- apiVersion: v1\n    kind: PersistentVolumeClaim\n   ", "-")  # Only an API server adds that.
        texts = re.sub(r'(?m)^  resourceVersion: "\d+"$', "  resourceVersion: resourceVersionValue", printed).split("---\n")
        require_equal(expected, dict(zip(sorted(expected), texts)),
                      "Kubernetes' samples (if they are newer, run eng/build/kubernetes-types.py)")
        report(f"all {len(expected)} samples of kinds with metadata are as Kubernetes' own YAML")

    def _wait_for_backup(self) -> None:
        revision = json.loads(self._shell("etcdctl get / --write-out json"))["header"]["revision"]
        wait_until("the backup", lambda: any(
            int(found) >= revision for found in re.findall(r"revision (\d+)", self._shell(f"netcdctl archive list {BACKUP} || true"))))

    def _shell(self, commands: str) -> str:
        return self._machine.shell(f"{KUBECONFIG}{connection()}export ETCDCTL_API=3\n{commands}")  # A busy etcd is slow to say so.


def main() -> None:
    flags = CONTROLLER_FLAGS | {"kube-apiserver": ["--etcd-compaction-interval=0", "--feature-gates=CBORServingAndStorage=true"]}
    with scenario() as arguments, Machine(1, arguments.work, arguments.netcd, extra_flags=flags) as machine:
        machine.follow("A new cluster with stacked members", with_etcd)
        api = connect(machine)
        require(not machine.runs_netcd(), "the member is no etcd")
        Past(machine, api).run()
        machine.check_pods()


if __name__ == "__main__":
    main()
