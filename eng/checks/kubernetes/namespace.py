"""A namespace on the real node that enforces the restricted security profile, and what the scenarios do in it."""

import json
import ssl
import time
from collections.abc import Callable

from api import Api
from machine import Machine, commands_below, wait_until
from node import Node
from pods import Pod, Pods

PASSWORD = "a secret"
SLOW_ELECTIONS = "--set 'extraArgs={--heartbeat-interval=500,--election-timeout=5000}'"
KEY = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc"


class Namespace:
    def __init__(self, name: str, machine: Machine, api: Api, node: Node) -> None:
        self.name, self._machine, self.api, self.node, self.home = name, machine, api, node, machine.home
        api.call("POST", "/api/v1/namespaces", {"metadata": {"name": name, "labels": {"pod-security.kubernetes.io/enforce": "restricted"}}})
        self.pods = Pods(api, name, machine.home.parent / name)
        self._prelude = f"export KUBECONFIG=$HOME/{name}.conf ROOT_PASSWORD='{PASSWORD}'\n"
        self.shell(f"cp /etc/kubernetes/super-admin.conf $KUBECONFIG && kubectl config set-context --current --namespace {name}")

    def shell(self, script: str) -> str:
        return self._machine.shell(self._prelude + script)

    def follow(self, heading: str, flags: str = "", edit: Callable[[str], str] = str, page: str = "helm.md") -> None:
        """Runs the commands below a heading of the manual, with more flags for helm."""
        self.shell(edit(commands_below(heading, page).replace("packaging/chart", f"packaging/chart {flags}")))

    def create_claim(self, name: str) -> str:
        """Returns the folder of its volume on the node."""
        folder = self.node.add_volumes(1, {"namespace": self.name, "name": name})[0]
        spec = {"accessModes": ["ReadWriteMany"], "resources": {"requests": {"storage": "1Gi"}}}
        self.api.call("POST", f"/api/v1/namespaces/{self.name}/persistentvolumeclaims", {"metadata": {"name": name}, "spec": spec})
        return folder

    def folder_of(self, claim: str) -> str:
        volume = self.api.call("GET", f"/api/v1/namespaces/{self.name}/persistentvolumeclaims/{claim}")["spec"]["volumeName"]
        return str(self.api.call("GET", f"/api/v1/persistentvolumes/{volume}")["spec"]["local"]["path"])

    def wait_for_log(self, pod: str, text: str) -> None:
        wait_until(f"{pod} to log '{text}'", lambda: text in self.pods.log_of(pod))

    def wait_for_pods(self, what: str, count: int, condition: Callable[[Pod], bool]) -> None:
        wait_until(what, lambda: sum(map(condition, self.pods().values())) == count)

    def signal(self, name: str, *pods: str) -> None:
        processes = " ".join(f"$(cat {self.pods()[pod].cgroup}/cgroup.procs)" for pod in pods)
        self.node.shell(f"kill -{name} {processes}")

    def lose_volumes(self, *pods: str) -> float:
        """Returns the time of the loss. A dying machine hands nothing over, so the processes are frozen first."""
        self.shell("kubectl delete --wait=false pvc " + " ".join(f"data-{pod}" for pod in pods))
        lost_at = time.monotonic()
        self.signal("STOP", *pods)
        self.shell("kubectl delete pod --grace-period 1 " + " ".join(pods))
        return lost_at

    def create_authority(self) -> ssl.SSLContext:
        self.shell(f"openssl req -x509 {KEY} -keyout ca.key -out ca.crt -subj /CN=proof -days 90")
        self.issue_certificate()
        return ssl.create_default_context(cafile=self.home / "ca.crt")

    def issue_certificate(self) -> bytes:
        """Stands in for cert-manager: makes or renews the secret that the chart's Certificate asks for. Returns the certificate."""
        rendered = self.shell(
            "helm template store packaging/chart --set tls.issuerRef.name=proof --show-only templates/certificate.yaml "
            "| kubectl create --dry-run=client --output json --filename -")
        spec = json.loads(rendered)["spec"]
        names = ",".join([*(f"DNS:{name}" for name in spec["dnsNames"]), *(f"IP:{address}" for address in spec["ipAddresses"])])
        self.shell(f"""
            openssl req -x509 {KEY} -keyout tls.key -out tls.crt -subj /CN={spec['commonName']} -CA ca.crt -CAkey ca.key -days 90 \
                -addext basicConstraints=CA:FALSE -addext extendedKeyUsage=serverAuth,clientAuth -addext 'subjectAltName={names}'
            kubectl create secret generic {spec['secretName']} --from-file ca.crt --from-file tls.crt --from-file tls.key \
                --dry-run=client --output json | kubectl apply --filename -""")
        return ssl.PEM_cert_to_DER_cert((self.home / "tls.crt").read_text())

    def delete(self) -> None:
        """Frees the node for the next scenario."""
        self.shell("kubectl delete statefulset --all --cascade=orphan && kubectl delete pod --all --grace-period 1")
        self.pods.stop()
