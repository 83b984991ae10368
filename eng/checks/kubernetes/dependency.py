"""Installs the chart as applications do: copied into their own chart, under a condition and aliases. No pod is started."""

import json
from collections.abc import Callable
from typing import Any

from machine import require
from scenario import report

PARENT = {"apiVersion": "v2", "name": "app", "version": "1.0.0", "dependencies": [
    {"name": "netcd", "version": "*", "alias": alias, "condition": f"{alias}.enabled"} for alias in ("etcd", "locks", "unused")]}
VALUES = {
    "etcd": {
        "enabled": True,
        "replicas": 0,
        "avoidLeadership": [0, 2],
        "podLabels": {"team": "gateway"},
        "priorityClassName": "system-cluster-critical",
        "podSecurityContext": {"runAsNonRoot": True, "runAsUser": 2000},
        "service": {"type": "NodePort", "nodePort": 32379, "annotations": {"owner": "gateway"}},
        "extraVolumes": [{"name": "limits", "emptyDir": {}}],
        "extraVolumeMounts": [{"name": "limits", "mountPath": "/etc/limits"}],
        "extraEnv": [{"name": "TZ", "value": "UTC"}],
        "monitoring": {"prometheus": True, "dashboard": True},
    },
    "locks": {"replicas": 0, "nameOverride": "netcd"},  # The name that an alias would change.
    "unused": {"enabled": False},
}


def check_as_dependency(shell: Callable[[str], str]) -> None:
    def find(kind: str) -> dict[str, Any]:
        return {item["metadata"]["name"]: item["spec"] for item in json.loads(shell(f"kubectl get {kind} --output json"))["items"]}

    shell(f"""
        mkdir -p app/charts && cp -r packaging/chart app/charts/netcd
        echo '{json.dumps(PARENT)}' >app/Chart.yaml
        echo '{json.dumps(VALUES)}' >app/values.yaml
        helm install app app
        helm upgrade app app --set locks.nameOverride=""")
    sets, services = find("statefulsets"), find("services")
    require(sorted(sets) == ["app-etcd", "app-netcd"], f"the StatefulSets are {sorted(sets)}")
    require(services["app-etcd"]["selector"] != services["app-netcd"]["selector"], "two aliases share a selector")
    require(services["app-etcd"]["ports"][0].get("nodePort") == 32379, "the Service lacks its node port")
    template = sets["app-etcd"]["template"]
    pod, container = template["spec"], template["spec"]["containers"][0]
    require(template["metadata"]["labels"].get("team") == "gateway", "the pod lacks its label")
    require(pod.get("priorityClassName") == "system-cluster-critical", "the pod lacks its priority class")
    require(pod["securityContext"]["runAsUser"] == 2000 and "seccompProfile" in pod["securityContext"], "the security context is wrong")
    require([pod["volumes"][-1]["name"], container["volumeMounts"][-1]["name"]] == ["limits"] * 2, "the pod lacks its extra volume")
    require(container["env"][-1]["name"] == "TZ", "the pod lacks its extra variable")
    require("--avoid-leadership-pods=app-etcd-0,app-etcd-2" in container["args"], "no pod avoids the leadership")
    require(shell("helm get manifest app").count("--avoid-leadership") == 1, "pods avoid the leadership by default")
    require(shell("helm get manifest app").count("runAsNonRoot:") == len(sets), "a key is rendered twice")
    report("the chart works as a dependency, twice")
