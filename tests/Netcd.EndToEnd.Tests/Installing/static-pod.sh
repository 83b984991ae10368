#!/bin/bash
# Part of container.sh: runs the image with the command, mounts and probes of kubeadm's static pod manifest.
#   run_static_pod MANIFEST

# Creates kubeadm's certificates in the current folder.
create_certificates() { # address
    local name key=(-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes)
    openssl req -x509 "${key[@]}" -keyout ca.key -out ca.crt -subj /CN=etcd-ca 2>/dev/null
    for name in server peer healthcheck-client; do
        openssl req "${key[@]}" -keyout "$name.key" -out "$name.crt" -subj "/CN=$name" -CA ca.crt -CAkey ca.key \
            -addext basicConstraints=CA:FALSE -addext extendedKeyUsage=serverAuth,clientAuth \
            -addext "subjectAltName=IP:127.0.0.1,IP:$1" 2>/dev/null
    done
}

run_static_pod() {
    local manifest=$1 host=$PWD/host pki=/etc/kubernetes/pki/etcd address port path round command paths options=()
    address=$(sed -n 's|.*advertise-client-urls: https://\(.*\):2379|\1|p' "$manifest")
    port=$(sed -n 's/.*containerPort: //p' "$manifest")
    mapfile -t command < <(sed -n '/- command:/,/image:/s/^    - //p' "$manifest")
    mapfile -t paths < <(sed -n '/httpGet:/,/port:/s/.*path: //p' "$manifest")
    expect '/livez /readyz /readyz' "${paths[*]}"
    while read -r path; do
        mkdir -p "$host$path"
        options+=(--volume "$host$path:$path")
    done < <(sed -n 's/.*mountPath: //p' "$manifest")
    ip address add "$address/32" dev lo
    (cd "$host$pki" && create_certificates "$address")

    # The second round is a restart, with the initial corruption check.
    for round in 1 2; do
        docker run --name netcd "${options[@]}" --entrypoint "${command[0]}" netcd "${command[@]:1}"
        for path in "${paths[@]}"; do
            curl --fail --silent --show-error --retry 60 --retry-delay 1 --retry-all-errors "http://127.0.0.1:$port$path"
        done
        expect "$((round + 1))" "$(curl --fail --silent --show-error --cacert "$host$pki/ca.crt" --cert "$host$pki/healthcheck-client.crt" \
            --key "$host$pki/healthcheck-client.key" "https://$address:2379/v3/kv/put" --data '{"key":"aw=="}' |
            sed 's/.*"revision":"\([0-9]*\)".*/\1/')"

        # The Kubernetes manual tells operators to run this with "kubectl exec".
        engine exec netcd etcdctl --endpoints https://127.0.0.1:2379 --cacert "$pki/ca.crt" --cert "$pki/peer.crt" --key "$pki/peer.key" \
            member list | grep -F "started, n1, https://$address:2380"
        engine stop netcd
        expect 0 "$(engine inspect --format '{{.State.ExitCode}}' netcd)"
        expect "$((round - 1))" "$(engine logs netcd 2>&1 | grep -c 'initial corruption checking passed')"
        engine rm netcd
    done
    [ -d "$host/var/lib/etcd/member/wal" ]
}
