#!/bin/sh
# Prints how many test methods a run has left out and, as the last line, the sum of its .trx files. Needs no Python.
#   eng/sum-quick-results.sh FOLDER
set -eu
cd "$(dirname "$0")/.."
all=$(find tests -name '*.cs' ! -path '*/obj/*' -exec cat {} + | grep -cE '^ *\[(Fact|Theory)\b')
ran=$(sed -n 's/.*<TestMethod .* className="\([^"]*\)" name="\([^"(]*\).*/\1.\2/p' "$1"/*.trx | sort -u | wc -l)
echo "left out: $((all - ran)) of $all test methods, which take long or need more than the SDK; eng/test.sh runs those"
awk -F '"' '/<Counters total=/ { passed += $6; failed += $4 - $6; skipped += $2 - $4 }
    END {
        printf "total: %d passed, %d failed%s\n", passed, failed, skipped ? ", " skipped " skipped" : ""
        exit failed || !passed
    }' "$1"/*.trx
