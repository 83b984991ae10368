# shellcheck shell=bash
# Makes the mistake of docs/undo.md. A function runs before the first block under the heading that it is named after.

keys() {
    netcd --data-dir n1.netcd 2>n1.log &
    curl --retry 60 --retry-delay 1 --retry-all-errors http://127.0.0.1:2379/health 2>/dev/null
    netcdctl put /app/color blue
    netcdctl del /app/ --prefix
    export REVISION=2
}
