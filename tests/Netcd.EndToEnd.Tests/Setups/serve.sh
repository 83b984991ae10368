#!/bin/bash
# Starts a published setup of etcd, /setup.sh, and has it store a key by way of every URL on which it listens for clients.
set -eu
while read -r address _; do
    ip address add "$address" dev lo
done </names
cat /names >>/etc/hosts

mkdir -p /var/log/etcd # The package of an etcd that logs to files makes it.
install /etcd.sh /usr/bin/etcd
install /etcd.sh /usr/local/bin/etcd
sh /setup.sh >/server.log 2>&1 &
server=$!
trap 'cat /server.log; [ ! -e /neighbour.log ] || sed "s/^/neighbour: /" /neighbour.log' EXIT

ask() { # trusting also what --auto-tls makes
    cat /ca.pem "$data/fixtures/client/cert.pem" >/trusted.pem 2>/dev/null || true
    curl --silent --show-error --fail --cacert /trusted.pem --cert /node.pem --key /node-key.pem "$@"
}

until [ -e /settings.yml ]; do
    kill -0 $server
    sleep 0.1
done
data=$(sed -n "s/^data-dir: '\([^']*\)'.*/\1/p" /settings.yml)
# Where there are URLs for HTTP, the others serve gRPC alone.
urls=$(sed -n "s/^listen-client-http-urls: '\([^']*\)'.*/\1/p" /settings.yml | tr ',' ' ')
[ -n "$urls" ] || urls=$(sed -n "s/^listen-client-urls: '\([^']*\)'.*/\1/p" /settings.yml | tr ',' ' ')
[ -n "$urls" ]
for url in $urls; do
    url=$(echo "$url" | sed -e 's/0\.0\.0\.0/localhost/')
    if grep -Eq "^enable-v2: '?false" /settings.yml; then
        value=$(printf %s "$url" | base64 -w 0)
        until response=$(ask "$url/v3/kv/put" -d "{\"key\":\"aw==\",\"value\":\"$value\"}" 2>&1); do
            kill -0 $server && [ $SECONDS -lt 40 ] || { echo "$response"; exit 1; }
            sleep 0.1
        done
        ask "$url/v3/kv/range" -d '{"key":"aw=="}' | grep -F "\"value\":\"$value\""
        ask "$url/v2/keys/" 2>&1 | grep -F 'error: 404'
        echo "served: $url"
        continue
    fi
    until answer=$(ask "$url/v2/keys/message" -XPUT -d "value=$url" 2>&1); do
        kill -0 $server && [ $SECONDS -lt 40 ] || { echo "$answer"; exit 1; }
        sleep 0.1
    done
    case $(ask "$url/v2/keys/message") in
    *"\"value\":\"$url\""*) echo "served: $url" ;;
    *) exit 1 ;;
    esac
done
trap - EXIT
