# shellcheck shell=bash
# The reader of docs/backup-agent.md has etcd 3.5, the first release with etcdutl, and an https bucket that the system trusts.
PATH=$REPOSITORY/artifacts/etcd-3.5:$PATH
unset "${!AWS_@}"
export AWS_ENDPOINT_URL=https://127.0.0.1:9000 AWS_DEFAULT_REGION=lab-1 AWS_ACCESS_KEY_ID=reader AWS_SECRET_ACCESS_KEY=secret
export AWS_EC2_METADATA_DISABLED=true SSL_CERT_FILE=$PWD/bucket.pem NO_PROXY=127.0.0.1 no_proxy=127.0.0.1

start_the_agent() {
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout bucket-key.pem -out bucket.pem -subj /CN=bucket \
        -addext subjectAltName=IP:127.0.0.1 2>openssl.log
    echo "$AWS_ACCESS_KEY_ID" >login
    python3 "$REPOSITORY/tests/Netcd.EndToEnd.Tests/Documents/bucket.py" 9000 bucket.pem bucket-key.pem login 2>bucket.log &
    curl --no-fail --retry 60 --retry-delay 1 --retry-connrefused --cacert bucket.pem "$AWS_ENDPOINT_URL" 2>curl.log
}

# The members and the agent are gone, with all their files.
restore_the_whole_cluster() {
    local lost
    mapfile -t lost < <(jobs -p | tail -n +2)
    {
        kill -KILL "${lost[@]}"
        wait "${lost[@]}" || true
    } 2>/dev/null
    rm -r n?.etcd agent
}
