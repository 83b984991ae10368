#!/bin/bash
# Restarts three members as the pods of a StatefulSet, which needs no Kubernetes. For StatefulSetTests, in namespaces of its own.
#   pods.sh SCENARIO      with NETCD, NETCDCTL, CA, CERT and KEY set, in an empty folder
# Members 0 to 2 are the pods s-0 to s-2 of one namespace, and 3 to 5 those of another.
set -eu
ip link set lo up
for n in 0 1 2; do printf '127.0.0.1%s s-%s.one.test\n127.0.0.1%s s-%s.two.test\n' "$n" "$n" $((n + 3)) "$n"; done >hosts
echo '127.0.0.1 api.one.test' >>hosts
mount --bind hosts /etc/hosts
export ETCDCTL_API=3
trap 'tail -n 30 log?' ERR
set -E
pids=()

run() { # member, scheme of its peer port, flags
    local n=$1 scheme=$2 host
    host=s-$((n % 3)).$([ "$n" -lt 3 ] && echo one || echo two).test
    shift 2
    setpriv --inh-caps -all --bounding-set -dac_override,-dac_read_search \
        "$NETCD" --name "${host%%.*}" --data-dir "data$n" --listen-client-urls "http://127.0.0.1$n:2379" \
        --advertise-client-urls "http://127.0.0.1$n:2379" --listen-peer-urls "$scheme://127.0.0.1$n:2380" \
        --initial-advertise-peer-urls "$scheme://$host:2380" "$@" >"log$n" 2>&1 &
    pids[n]=$!
}
stop() { for m; do kill -KILL "${pids[m]}"; wait "${pids[m]}" || true; done; }
at() { "$NETCDCTL" --endpoints "127.0.0.1$1:2379" "${@:2}"; }
await() {
    local end=$((SECONDS + 60))
    until "$@" >/dev/null 2>&1; do
        [ "$SECONDS" -lt "$end" ] || { echo "timed out: $*" && return 1; }
        sleep 0.1
    done
}
ready() { for m; do await curl --fail --max-time 5 "http://127.0.0.1$m:2379/readyz"; done; }
lists() { [ "$(at "$1" member list | grep --count "$2")" = "$3" ]; }
refuses_plain() { ! curl --fail --max-time 5 "http://127.0.0.1$1:2380/version"; }

has_key() { [ "$(at "$1" get key --print-value-only)" = old ]; }
restart_with_tls() {
    for pod; do
        stop "$pod"
        run "$pod" https --statefulset --peer-cert-file "$CERT" --peer-key-file "$KEY" --peer-trusted-ca-file "$CA" \
            --peer-client-cert-auth --peer-skip-client-san-verification
        ready 0 1 2
    done
}

# A mock of the Kubernetes API serves the files that "scale" writes.
mock_kubernetes() {
    local account=/var/run/secrets/kubernetes.io/serviceaccount
    mount -t tmpfs tmpfs /var/run
    mkdir -p "$account" apis/apps/v1/namespaces/n/statefulsets api/v1/namespaces/n
    echo n >"$account/namespace"
    echo token >"$account/token"
    cp "$CA" "$account/ca.crt"
    openssl s_server -quiet -WWW -accept 127.0.0.1:6443 -cert "$CERT" -key "$KEY" >/dev/null 2>&1 &
    export KUBERNETES_SERVICE_HOST=api.one.test KUBERNETES_SERVICE_PORT=6443
}
scale() { # replicas, ordinals of the claims
    local claims
    echo "{\"spec\":{\"replicas\":$1,\"volumeClaimTemplates\":[{\"metadata\":{\"name\":\"data\"}}]}}" \
        >apis/apps/v1/namespaces/n/statefulsets/s
    claims=$(printf '{"metadata":{"name":"data-s-%s"}},' "${@:2}")
    echo "{\"items\":[${claims%,}]}" >api/v1/namespaces/n/persistentvolumeclaims
}

turn_tls_on() {
    restart_with_tls 2 1 0
    await lists 0 'https://s-..one.test:2380' 3
    for n in 0 1 2; do
        await refuses_plain "$n"
        await at "$n" put key new
    done
}

copy_and_survive() {
    stop 1 2
    cp -a data1 data4
    cp -a data2 data5
    for n in 1 2 4 5; do run "$n" http --statefulset; done
    await grep 'its volume belongs to the member at http://s-1.one.test:2380' log4
    stop 4
    run 4 http --statefulset --force-new-cluster-pod s-1
    await lists 4 'two.test.*false$' 2
    stop 4
    run 4 http --statefulset --force-new-cluster-pod s-1
    ready 0 1 2 4 5
    grep --quiet "does nothing, since .* Unset the chart's value survivor" log4
    stop 4
    run 4 http --statefulset
    ready 4 5
    lists 4 'two.test.*false$' 2
    [ "$(at 5 get key --print-value-only)" = old ]
    await at 5 put key copy
    lists 0 'one.test' 3
    [ "$(at 0 get key --print-value-only)" = old ]
}

keep_tls_on() {
    await at 0 member add other --peer-urls http://127.0.0.13:2380
    restart_with_tls 2 1 0
    await grep 'names no pod (move that member to https with netcdctl member update)' log0 log1 log2
    await at 0 member update "$(at 0 member list | grep 127.0.0.13 | cut -d, -f1)" --peer-urls https://127.0.0.13:2380
    for n in 0 1 2; do await lists "$n" 'https://s-..one.test:2380' 3; done
    await at 2 put other value
    stop 2
    run 2 http --statefulset
    await grep "set the chart's tls values again, and delete this pod" log2
    restart_with_tls 2
    await has_key 2
}

found_from_copies() {
    at 0 snapshot save saved
    stop 0 1 2
    mock_kubernetes
    scale 1 0
    run 3 http --statefulset --backup-url backup --restore-snapshot claim/snapshot
    await grep 'snapshot does not exist. Put it there' log3
    mkdir --mode 000 claim
    mv saved claim/snapshot
    await grep 'snapshot: permission denied. Let the' log3
    chmod 700 claim
    await has_key 3
    await "$NETCDCTL" restore --backup-url backup --output-file probe
    stop 3
    rm -r data3
    run 3 http --statefulset --backup-url backup
    await grep 'Set --restore-at, .*After changing a flag, delete this pod' log3
    stop 3
    run 3 http --statefulset --backup-url wrong --restore-at latest
    await grep 'finds no backup there. Correct the URL' log3
    stop 3
    run 3 http --statefulset --backup-url backup --restore-at latest
    await has_key 3
}

settle_doubts() {
    mock_kubernetes
    scale 3 0 1 2
    stop 0 1 2
    rm -r data1 data2
    run 0 http --statefulset --force-new-cluster-pod s-0
    run 1 http --initial-cluster s-1=http://s-1.one.test:2380
    ready 0 1
    run 2 http --statefulset
    await grep 'different clusters .*Delete the claims of the wrong one' log2
    stop 1
    rm -r data1
    run 1 http --statefulset
    for n in 1 2; do await has_key "$n"; done

    stop 0 1 2
    rm -r data0
    scale 1 0 1 2
    run 0 http --statefulset
    await grep 'the claim data-s-2 has no pod (scale up to s-2,' log0
    scale 3 0 1 2
    for n in 1 2; do run "$n" http --statefulset; done
    await has_key 0

    scale 2 0 1 2
    kill -TERM "${pids[2]}"
    wait "${pids[2]}" || true
    stop 0 1
    rm -r data0 data1
    scale 3 0 1 2
    for n in 0 1 2; do run "$n" http --statefulset; done
    await grep 's-2 keeps the data of a former member (restore it as docs/helm.md says' log0
    mkdir former
    cp -a data2/member.before-rejoin-* former/member
    "$NETCDCTL" restore --data-dir former --initial-cluster s-2=http://s-2.one.test:2380 --output-dir new
    mv new/s-2/member data2
    stop 2
    run 2 http --statefulset
    for n in 2 0 1; do await has_key "$n"; done
}

for n in 0 1 2; do
    run "$n" http --initial-cluster s-0=http://s-0.one.test:2380,s-1=http://s-1.one.test:2380,s-2=http://s-2.one.test:2380
done
ready 0 1 2
await at 0 put key old
for n in 1 2; do await at "$n" put other value; done # Each has then committed the first write.
"$1"
