#!/bin/sh
# Stands where a published setup has its etcd: starts netcd with the same words and variables.
# Before that, it writes what they mean to /settings.yml, puts certificates where they say, and starts a neighbour if the setup is of a
# cluster: the next member, with the same settings, on a machine of its own.
set -eu
netcd=/shared/netcd
$netcd config "$@" >/settings.new 2>/dev/null || true # It misses the certificates.

value() { # of a setting; of both sections, if it is one of theirs
    sed -n "s/^ *$1: '\{0,1\}\([^'#]*\).*/\1/p" /settings.new
}

place() { # under the names that a setting has
    for file in $(value "$1"); do
        install -D "/$2" "$file"
    done
}

place cert-file node.pem
place key-file node-key.pem
place trusted-ca-file ca.pem
place ca-file ca.pem

own=$(value name | tr -d ' ')
for member in $(value initial-cluster | tr ',' ' '); do
    [ "${member%%=*}" != "$own" ] || continue
    url=${member#*=}
    host=$(echo "$url" | sed 's|.*//\(.*\):.*|\1|')
    address=$(getent ahostsv4 "$host" | sed -n '1s/ .*//p')
    ip address delete "$address/32" dev lo
    ip netns add neighbour
    ip link add neighbour type veth peer name eth0 netns neighbour
    ip link set neighbour up
    ip route add "$address" dev neighbour
    ip -n neighbour address add "$address/32" dev eth0
    ip -n neighbour link set lo up
    ip -n neighbour link set eth0 up
    ip -n neighbour route add default dev eth0
    sed -E -e "s~^name: .*~name: ${member%%=*}~" -e 's~^data-dir: .*~data-dir: /neighbour~' -e 's~^wal-dir: .*~wal-dir:~' \
        -e "s~^(listen|initial-advertise)-peer-urls: .*~\1-peer-urls: $url~" \
        -e "s~^(listen|advertise)-client-urls: .*~\1-client-urls: http://$address:2379~" \
        -e '/^client-transport-security:/,/^[a-z]/s~^( +client-cert-auth:).*~\1 false~' \
        -e 's~^listen-metrics-urls: .*~listen-metrics-urls:~' -e 's~^log-outputs: .*~log-outputs: stderr~' /settings.new >/neighbour.yml
    if [ "$(value initial-cluster-state | tr -d ' ')" = existing ]; then
        # It is the cluster, then, and this member is added to it.
        sed -i -e 's~^initial-cluster-state: .*~initial-cluster-state: new~' -e "s~^initial-cluster: .*~initial-cluster: $member~" /neighbour.yml
    fi
    ip netns exec neighbour "$netcd" --config-file /neighbour.yml 2>/neighbour.log &
    if [ "$(value initial-cluster-state | tr -d ' ')" = existing ]; then
        added="{\"peerURLs\":[\"$(value initial-advertise-peer-urls | tr -d ' ')\"]}"
        until curl -sf "http://$address:2379/v2/members" -H 'Content-Type: application/json' -d "$added"; do
            sleep 0.1
        done
    fi
    break # With this one there is a majority of three.
done

mv /settings.new /settings.yml
exec "$netcd" "$@"
