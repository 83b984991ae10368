"""kubeadm's static pod under the real kubelet: from etcd to netcd and back, with the commands of the manual, under writes."""

import ssl

from api import Api
from images import ETCD_IMAGE
from machine import ETCD_VERSION, require, wait_until
from node import ADDRESS, Node
from pods import Pods
from scenario import report
from store import Store

PKI = "/etc/kubernetes/pki/etcd"


def swap_static_pod(api: Api, node: Node) -> None:
    node.shell(f"""
        cat >member.yaml <<EOF
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {{advertiseAddress: {ADDRESS}}}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: $(kubelet --version | cut -d ' ' -f 2)
encryptionAlgorithm: ECDSA-P256
etcd: {{local: {{imageRepository: registry.example.com/upstream, imageTag: {ETCD_VERSION}-0}}}}
EOF
        for name in ca server peer healthcheck-client; do kubeadm init phase certs etcd-$name --config member.yaml; done
        kubeadm init phase etcd local --config member.yaml""")
    client = node.work / "client.pem"
    client.write_text(node.shell(f"cat {PKI}/healthcheck-client.crt {PKI}/healthcheck-client.key", is_logged=False))
    tls = ssl.create_default_context(cadata=node.shell(f"cat {PKI}/ca.crt"))
    tls.load_cert_chain(client)
    pods = Pods(api, "kube-system", node.work.parent / "static")
    store = Store(pods, tls, password="")
    store.start()
    before = store.check(1)
    for heading, is_etcd in (("Replace a member", False), ("Go back to etcd", True)):
        node.follow(heading)
        wait_until("the new image", lambda: [pod.image == ETCD_IMAGE for pod in pods().values()] == [is_etcd])
        require(store.check(1) == before, "the member has changed")
        require(pods()["node"].restarts == 0, "the kubelet has restarted the member")
        report(f"the static pod runs {pods()['node'].image}, passes kubeadm's probes, and has all {len(store.acknowledged)} writes")
    store.stop()
    node.shell("rm /etc/kubernetes/manifests/etcd.yaml")
    wait_until("the static pod to end", lambda: not pods())
    pods.stop()
