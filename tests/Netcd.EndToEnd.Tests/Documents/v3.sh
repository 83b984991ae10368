# shellcheck shell=bash
# Starts the member that docs/v3.md assumes.
netcd --data-dir n1.netcd 2>n1.log &
curl --retry 60 --retry-delay 1 --retry-all-errors http://127.0.0.1:2379/health >/dev/null 2>&1
