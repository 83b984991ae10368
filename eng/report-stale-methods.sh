#!/bin/bash
# Reports the names in src/Netcd/FirstMethods.txt that a native netcd no longer has. They cost only memory and startup time, so the
# report is a warning. The full list goes to stale-methods.txt beside the symbols.
#   eng/report-stale-methods.sh artifacts/native/linux-x64/netcd.dbg
set -eu -o pipefail
export LC_ALL=C
list=$(dirname "$0")/../src/Netcd/FirstMethods.txt
stale=$(dirname "$1")/stale-methods.txt

nm --defined-only "$1" | cut -d ' ' -f 3- | sort -u | comm -13 - <(sort -u "$list") >"$stale"
if [ -s "$stale" ]; then
    {
        echo "warning: $(wc -l <"$stale") of $(wc -l <"$list") names in src/Netcd/FirstMethods.txt no longer exist:"
        head -n 10 "$stale" | sed 's/^/  /'
        echo "$stale lists them all. Run eng/first-methods.py and commit the new list."
    } >&2
fi
