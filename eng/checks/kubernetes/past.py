"""Follows docs/past.md on an etcd, and compares netcdctl's YAML with Kubernetes' samples and the API server's."""

import base64
import difflib
import json
import os
import re
import time
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

from api import Api
from machine import REPOSITORY, Machine, commands_below, require, wait_until, with_etcd
from proof import connect
from scenario import report, scenario
from undo import CONTROLLER_FLAGS, KUBECONFIG, connection, workload

PAGE = "past.md"
SAMPLES = REPOSITORY / "artifacts/kubernetes-types/usr/share/gocode/src/k8s.io/api/testdata/HEAD"
UID = re.compile(r"^metadata:\n(?:(?: .*)?\n)*?  uid: (.*)", re.M)
COMMAND_CHARACTERS_MAX, PAGE_WORDS_MAX = 70, 800
PROVIDERS = {"aescbc": ["secrets"], "secretbox": ["configmaps"], "aesgcm": ["serviceaccounts", "queues.example.com"]}
CHART = {
    "Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.2.3\n",
    "templates/secret.yaml": "{apiVersion: v1, kind: Secret, metadata: {name: shop}, stringData: {token: {{ .Values.token }} }}\n",
}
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
kubectl wait --for condition=established crd/dbs.example.com crd/queues.example.com
echo '{"apiVersion": "example.com/v1", "kind": "Db", "metadata": {"name": "orders"}, "spec": {"size": 1.5, "tags": [1, true, "2"]}}' |
  k apply --filename -
echo '{"apiVersion": "example.com/v1", "kind": "Queue", "metadata": {"name": "mail"}}' | kubectl apply --filename -
helm install shop ./chart --namespace prod --set token=first-token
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


def write_encryption(path: Path) -> None:
    """Each provider has a second key, which encrypts nothing."""
    def keys() -> list[dict[str, str]]:
        return [{"name": name, "secret": base64.b64encode(os.urandom(32)).decode()} for name in ("new", "old")]

    path.write_text(json.dumps({
        "apiVersion": "apiserver.config.k8s.io/v1", "kind": "EncryptionConfiguration",
        "resources": [{"resources": names, "providers": [{provider: {"keys": keys()}}]} for provider, names in PROVIDERS.items()]}))


def check_page() -> None:
    page = (REPOSITORY / "docs" / PAGE).read_text()
    commands = "".join(re.findall(r"^```sh.*?\n(.*?)^```", page, re.M | re.S)).splitlines()
    require(max(map(len, commands)) <= COMMAND_CHARACTERS_MAX and len(page.split()) <= PAGE_WORDS_MAX, "the page or a command is too long")


def require_equal(expected: dict[str, str], shown: dict[str, str], what: str) -> None:
    different = [
        line for name in sorted(expected.keys() | shown.keys())
        for line in difflib.unified_diff(expected.get(name, "").split("\n"), shown.get(name, "").split("\n"), name, lineterm="")]
    require(expected and not different, f"netcdctl differs from {what}:\n" + "\n".join(different[:200]))


class Past:
    def __init__(self, machine: Machine, api: Api, encryption: Path) -> None:
        self._machine, self._api = machine, api
        self._zone_hours = 12 - datetime.now(UTC).hour  # There it is about noon, so the day does not change.
        self._times: dict[str, str] = {}
        self._variables = f"export TZ=Etc/GMT{-self._zone_hours:+}\n" + commands_below("Set up once", PAGE).replace(
            "s3://bucket/prod", "$PWD/backup").replace("/etc/kubernetes/enc.yaml", str(encryption))
        (machine.home / "bin/netcdctl").symlink_to(os.environ["NETCDCTL_PROGRAM"])

    def run(self) -> None:
        (self._machine.home / "objects.json").write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": more_objects()}))
        (self._machine.home / "bytes").write_bytes(bytes(range(256)))
        (self._machine.home / "backup.key").write_text(os.urandom(32).hex())
        (self._machine.home / "chart/templates").mkdir(parents=True)
        for name, text in CHART.items():
            (self._machine.home / "chart" / name).write_text(text)
        self._shell(OBJECTS + "netcd backup-agent --backup-url $PWD/backup --backup-key-file backup.key --data-dir agent >agent.log 2>&1 &")
        wait_until("the pods", lambda: self._shell("kubectl --namespace prod get pods --output name").count("pod/web-") == 2)
        self._wait_for_backup()
        self._find_the_change()
        self._read_secrets()
        self._patch_and_undo()
        self._undo_definitions()
        self._apply_the_export()
        self._compare_cluster()
        self._compare_samples()

    def _find_the_change(self) -> None:
        self._mark("14:00")
        self._shell("kubectl --namespace prod set image deployment/web web=registry.example.com/web:1.5")
        self._shell("""kubectl --namespace prod patch secret db --patch '{"stringData": {"password": "other"}}'""")
        self._shell("helm upgrade shop ./chart --namespace prod --set token=second-token")
        wait_until("the rollout", lambda: "web:1.5" in self._shell("kubectl --namespace prod get replicasets --output wide"))
        self._wait_for_backup()
        listed = self._follow("Find the change")
        changes = set(re.findall(r"revision \d+  (.*)", listed))
        made = {"UPDATE deployments/web  via kubectl-set", "UPDATE secrets/db  via kubectl-patch", "UPDATE secrets/shop  via helm"}
        require(made <= changes and all("secrets/sh.helm" in one for one in changes - made), f"the list is not what people did: {listed}")
        require(re.search(r"Left out \d+ changes: .*controller owns.*only the status", listed), f"the rest is not counted: {listed}")
        diff = self._follow("See the diff")
        change = "\n".join(re.findall(r"^(?:[-+] | {5}).*", (REPOSITORY / "docs" / PAGE).read_text(), re.M))
        require(change in diff and "+++ deployments/web in prod, now, via kubectl-set\n" in diff, f"the diff is not the page's: {diff}")
        report("the page lists what people have changed, and who, and shows the Deployment's diff")

    def _read_secrets(self) -> None:
        masked = self._shell(f"netcdctl diff --namespace prod --at {self._times['14:00']}")
        require("+  password: '*** (after)'" in masked and "+chart: shop-1.2.3" in masked, f"the diff lacks a Secret: {masked}")
        require(not re.search("aHVudGVyMg|b3RoZXI|second-token|c2Vjb25kLXRva2Vu", masked), "a Secret is not masked")
        shown = self._follow("Read Secrets and Helm releases")
        manifest = self._shell("helm get manifest shop --namespace prod").strip().splitlines()
        expected = ["\n  password: aHVudGVyMg==", "+  password: b3RoZXI=", "+values:\n+  token: second-token"]
        require(all(part in shown for part in [*expected, *(f"+  {line}" for line in manifest)]), f"a Secret is not shown: {shown}")
        report("encrypted Secrets and the Helm release are masked, and are shown on request")

    def _patch_and_undo(self) -> None:
        """The API server compares the texts of a patch as bytes."""
        def read_web() -> Any:
            return self._api.call("GET", "/apis/apps/v1/namespaces/prod/deployments/web")

        self._shell("""kubectl -n prod annotate deploy/web 'example.com/note=<é> & "c"\t\U0001f600'""")
        self._shell("kubectl -n prod set env deploy/web 'A=x && y'")
        self._mark("14:30")
        self._shell("kubectl -n prod label deploy/web later=kept; kubectl -n prod set resources deploy/web --limits memory=1Gi")
        self._wait_for_backup()
        self._follow("Revert one change, and keep the later ones")
        web = read_web()
        container = web["spec"]["template"]["spec"]["containers"][0]
        require(container["image"].endswith(":1.4") and "env" not in container and "example.com/note" not in web["metadata"]["annotations"],
                f"the patch has not reverted the change: {web}")
        require(container["resources"]["limits"]["memory"] == "1Gi" and "later" in web["metadata"]["labels"], "a later change is lost")
        patch = "kubectl -n prod patch deploy/web --type json --patch-file p.json"
        self._shell(f"! {patch}")
        self._shell(f"netcdctl diff --namespace prod --only deploy/web --at {self._times['14:00']} --to-at {self._times['14:30']} "
                    f"--patch forward >p.json\nkubectl -n prod set env deploy/web B=other\n{patch} && exit 1\n"
                    f"kubectl -n prod set env deploy/web B-\n{patch}")
        require(read_web()["spec"]["template"]["spec"]["containers"][0]["env"][0]["value"] == "x && y", "the change is not repeated")
        report("a patch reverts or repeats one change, keeps the later ones, and fails if its fields have changed")

        require("Last, restart" not in self._follow("Undo it"), "a revert asks for a restart")
        wait_until("the old version", lambda: (web := read_web())["status"]["observedGeneration"] == web["metadata"]["generation"])
        web = read_web()
        require(web["spec"]["template"]["spec"]["containers"][0]["image"].endswith(":1.4") and "later" not in web["metadata"]["labels"],
                "the Deployment is not as it was")
        require(self._api.call("GET", "/api/v1/namespaces/prod/secrets/db")["data"]["password"] == "b3RoZXI=", "undo has changed more")
        self._shell(f"netcdctl undo --namespace prod --only secret/db --at {self._times['14:00']}")
        require(self._api.call("GET", "/api/v1/namespaces/prod/secrets/db")["data"]["password"] == "aHVudGVyMg==", "the Secret is not back")
        report("undo reverts only the named Deployment, and an encrypted Secret")

    def _undo_definitions(self) -> None:
        uids = "kubectl get dbs,queues --all-namespaces --output 'jsonpath={..uid}'"
        before = self._shell(uids)
        self._shell("kubectl delete crd dbs.example.com queues.example.com")
        self._wait_for_backup()
        output = self._shell("netcdctl undo --only crd/dbs.example.com --only crd/queues.example.com 2>&1")
        require("4 objects put back" in output and not re.search("restart|aggregated", output), f"unexpected output: {output}")
        wait_until("the custom resources", lambda: self._shell(f"{uids} || true") == before)
        report("deleted definitions come back with their objects, and without a restart of the controller manager")

    def _mark(self, page_time: str) -> None:
        """Lets this moment stand for a time of the page. The agent times a write when it arrives."""
        time.sleep(3)
        self._times[page_time] = f"{datetime.now(UTC) + timedelta(hours=self._zone_hours):%H:%M:%S}"
        time.sleep(2)

    def _follow(self, heading: str) -> str:
        commands: str = re.sub(r"14:\d0", lambda found: self._times[found[0]], commands_below(heading, PAGE))
        return self._shell(f"exec 2>&1\n{commands}")

    def _apply_the_export(self) -> None:
        """The copy cannot have the same node port."""
        self._follow("Export old objects")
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
        for provider, names in PROVIDERS.items():
            raw = self._shell(f"netcdctl get -A --only {','.join(names)} --snapshot past.db --encryption-provider-config=").splitlines()
            require(all(f"encrypted at rest with {provider}:v1:new" in line for line in raw[::2]) and raw, f"{names} are not encrypted")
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
                "netcdctl get /registry/ --prefix --snapshot past.db --print-value-only --show-managed-fields --show-secrets"
                " | grep -v '^#'"))
        require_equal(expected, shown, "kubectl")
        report(f"all {len(expected)} objects of the cluster, of {len({one['kind'] for one in objects})} kinds, are as kubectl prints them, "
               f"also those under {', '.join(PROVIDERS)}")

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
            int(found) >= revision for found in re.findall(r"revision (\d+)", self._shell("netcdctl archive list || true"))))

    def _shell(self, commands: str) -> str:
        """A busy etcd is slow to say which API it has."""
        return self._machine.shell(f"{KUBECONFIG}{connection()}{self._variables}export ETCDCTL_API=3\n{commands}")


def main() -> None:
    with scenario() as arguments:
        check_page()
        encryption = arguments.work / "encryption.json"
        write_encryption(encryption)
        prove(arguments.work, arguments.netcd, encryption)


def prove(work: Path, netcd: Path, encryption: Path) -> None:
    flags = CONTROLLER_FLAGS | {"kube-apiserver": [
        "--etcd-compaction-interval=0", "--feature-gates=CBORServingAndStorage=true", f"--encryption-provider-config={encryption}"]}
    with Machine(1, work, netcd, extra_flags=flags) as machine:
        machine.follow("A new cluster with stacked members", with_etcd)
        api = connect(machine)
        require(not machine.runs_netcd(), "the member is no etcd")
        Past(machine, api, encryption).run()
        machine.check_pods()


if __name__ == "__main__":
    main()
