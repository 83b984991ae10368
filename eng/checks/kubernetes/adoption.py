"""The chart takes over data from elsewhere: etcd's volumes, a snapshot, and copies of its own volumes."""

import base64
import json
import time

from images import ETCD_IMAGE
from machine import ETCD, require, wait_until
from namespace import PASSWORD, SLOW_ELECTIONS, Namespace
from scenario import report
from store import Store, encode


def adopt_volumes(space: Namespace) -> None:
    """Begins with etcd in a StatefulSet that has the names, the paths and the user of Bitnami's chart."""
    domain = f"store-etcd-headless.{space.name}.svc.cluster.local"
    variables = {
        "NAME": "$(POD)", "DATA_DIR": "/bitnami/etcd/data", "HEARTBEAT_INTERVAL": "500", "ELECTION_TIMEOUT": "5000",
        "LISTEN_CLIENT_URLS": "http://0.0.0.0:2379", "ADVERTISE_CLIENT_URLS": f"http://$(POD).{domain}:2379",
        "LISTEN_PEER_URLS": "http://0.0.0.0:2380", "INITIAL_ADVERTISE_PEER_URLS": f"http://$(POD).{domain}:2380",
        "INITIAL_CLUSTER": ",".join(f"store-etcd-{number}=http://store-etcd-{number}.{domain}:2380" for number in range(3)),
    }
    container = {
        "name": "etcd", "image": ETCD_IMAGE, "volumeMounts": [{"name": "data", "mountPath": "/bitnami/etcd"}],
        "env": [{"name": "POD", "valueFrom": {"fieldRef": {"fieldPath": "metadata.name"}}},
                *({"name": f"ETCD_{name}", "value": value} for name, value in variables.items())],
        "securityContext": {"allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]}},
    }
    security = {"runAsUser": 1001, "runAsGroup": 1001, "fsGroup": 1001, "runAsNonRoot": True, "seccompProfile": {"type": "RuntimeDefault"}}
    labels = {"app.kubernetes.io/name": "etcd"}
    claim = {"metadata": {"name": "data"}, "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "8Gi"}}}}
    template = {"metadata": {"labels": labels}, "spec": {"securityContext": security, "containers": [container]}}
    manifest = json.dumps({"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"name": "store-etcd"}, "spec": {
        "replicas": 3, "serviceName": "store-etcd-headless", "podManagementPolicy": "Parallel", "selector": {"matchLabels": labels},
        "template": template, "volumeClaimTemplates": [claim]}})
    service = json.dumps({"apiVersion": "v1", "kind": "Service", "metadata": {"name": "store-etcd-headless"}, "spec": {
        "clusterIP": "None", "publishNotReadyAddresses": True, "selector": labels, "ports": [{"port": 2380}]}})
    space.shell(f"""
        mkdir -p old/templates && printf 'apiVersion: v2\\nname: etcd\\nversion: 1.0.0\\n' >old/Chart.yaml
        echo {base64.b64encode(manifest.encode()).decode()} | base64 -d >old/templates/statefulset.json
        echo '{service}' >old/templates/service.json
        helm install store old""")
    store = Store(space.pods, tls=None, password="")
    store.start()
    before = store.check(3)
    space.shell('kubectl create secret generic store-root --from-literal=password="$ROOT_PASSWORD"')
    space.follow("From Bitnami's chart", SLOW_ELECTIONS, page="bitnami.md")
    store.password = PASSWORD
    space.wait_for_pods("pods of netcd", 3, lambda pod: pod.image != ETCD_IMAGE)
    require(store.check(3) == before, "the members have changed")
    store.stop()
    report(f"netcd has taken over etcd's volumes, with the same members and all {len(store.acknowledged)} writes")


def start_from_snapshot_and_turn_tls_on(space: Namespace) -> Store:
    """Returns a client that goes on writing."""
    space.shell(f"""
        {ETCD}/etcd --data-dir source --listen-client-urls http://127.0.0.1:12379 --advertise-client-urls http://127.0.0.1:12379 \
            --listen-peer-urls http://127.0.0.1:12380 >source.log 2>&1 &
        {ETCD}/etcdctl --endpoints 127.0.0.1:12379 put /w/saved x
        {ETCD}/etcdctl --endpoints 127.0.0.1:12379 snapshot save etcd.db
        kill $!""")
    folder = space.create_claim("snapshots")
    space.node.put(space.home / "etcd.db", f"{folder}/etcd.db")
    space.node.shell(f"chown --recursive 1001 {folder}")
    store = Store(space.pods, space.create_authority(), password="")
    space.follow("Start from a snapshot", SLOW_ELECTIONS)
    store.acknowledged["/w/saved"] = time.monotonic()
    store.start()
    before = store.check(3)
    report("started from a snapshot of etcd")

    space.follow("Turn TLS on")

    def peer_urls() -> list[str]:
        status, response = store.call(space.pods()["store-netcd-0"], "cluster/member/list", {})
        return [url for member in response["members"] for url in member["peerURLs"]] if status == 200 else []

    space.wait_for_pods("pods with TLS", 3, lambda pod: pod.has_tls)
    wait_until("https peer URLs", lambda: [url[:6] for url in peer_urls()] == ["https:"] * 3)
    require(store.check(3) == before, "the members have changed")
    report(f"TLS is on, with the same members and all {len(store.acknowledged)} writes; {store.failures} requests have failed")
    return store


def copy_volumes(original: Namespace, store: Store, copy: Namespace) -> None:
    before = store.check(3)
    copied = set(store.acknowledged.copy())
    for name in before:
        source, target = original.folder_of(f"data-{name}"), copy.create_claim(f"data-{name}")
        original.signal("STOP", name)
        original.node.shell(f"cp --archive {source}/. {target}")
        original.signal("CONT", name)
    copy.shell(f"helm install store packaging/chart --set image.repository=registry.example.com/netcd {SLOW_ELECTIONS}")
    for name in before:
        copy.wait_for_log(name, "its volume belongs to the member at")
    copy.follow("Continue from a survivor")
    client = Store(copy.pods, tls=None, password="")
    copy.wait_for_pods("ready copies", 3, lambda pod: pod.is_ready)
    pod = copy.pods()["store-netcd-0"]
    require(copied <= client.read_keys(pod), "the copy lacks keys")
    wait_until("a write to the copy", lambda: client.call(pod, "kv/put", {"key": encode("/w/copy")})[0] == 200)
    require(store.check(3) == before, "the copy has changed the original's members")
    require("/w/copy" not in store.read_keys(original.pods()["store-netcd-0"]), "the copy has written into the original")
    store.stop()
    report("copied volumes have waited, and become a cluster of their own")

    copy.shell("""
        kubectl scale statefulset store-netcd --replicas 0
        kubectl wait --for=delete pod --selector app.kubernetes.io/instance=store --timeout=5m
        kubectl scale statefulset store-netcd --replicas 1""")
    copy.wait_for_log("store-netcd-0", "Scale up to 3")
    report("one pod of three members asks to be scaled up")
