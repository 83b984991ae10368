#!/bin/bash
# Restarts three members as the pods of a StatefulSet, which needs no Kubernetes. For StatefulSetTests, in namespaces of its own.
#   pods.sh SCENARIO      with NETCD, NETCDCTL, CA, CERT and KEY set, in an empty folder
# Members 0 to 2 are the pods s-0 to s-2 of one namespace, and 3 to 5 those of another.
set -eu
ip link set lo up
for n in 0 1 2; do printf '127.0.0.1%s s-%s.one.test\n127.0.0.1%s s-%s.two.test\n' "$n" "$n" $((n + 3)) "$n"; done >hosts
mount --bind hosts /etc/hosts
export ETCDCTL_API=3
trap 'tail -n 30 log?' ERR
set -E
pids=()

run() { # member, scheme of its peer port, flags
    local n=$1 scheme=$2 host
    host=s-$((n % 3)).$([ "$n" -lt 3 ] && echo one || echo two).test
    shift 2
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

turn_tls_on() {
    for n in 2 1 0; do
        stop "$n"
        run "$n" https --statefulset --peer-cert-file "$CERT" --peer-key-file "$KEY" --peer-trusted-ca-file "$CA" \
            --peer-client-cert-auth --peer-skip-client-san-verification
        ready 0 1 2
    done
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
    lists 4 'two.test.*false$' 2
    [ "$(at 5 get key --print-value-only)" = old ]
    await at 5 put key copy
    lists 0 'one.test' 3
    [ "$(at 0 get key --print-value-only)" = old ]
}

for n in 0 1 2; do
    run "$n" http --initial-cluster s-0=http://s-0.one.test:2380,s-1=http://s-1.one.test:2380,s-2=http://s-2.one.test:2380
done
ready 0 1 2
await at 0 put key old
for n in 1 2; do await at "$n" put other value; done # Each has then committed the first write.
"$1"
