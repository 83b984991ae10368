#!/bin/bash
# Reports the names in a FirstMethods.txt that a native program no longer has. They cost only memory and startup time, so the
# report is a warning. The full list goes to a file beside the symbols.
#   eng/build/report-stale-methods.sh artifacts/native/linux-x64/netcd.dbg src/Netcd/FirstMethods.txt
set -eu -o pipefail
export LC_ALL=C
list=$2
stale=${1%.dbg}-stale-methods.txt

nm --defined-only "$1" | cut -d ' ' -f 3- | sort -u | comm -13 - <(sort -u "$list") >"$stale"
if [ -s "$stale" ]; then
    {
        echo "warning: $(wc -l <"$stale") of $(wc -l <"$list") names in $list no longer exist:"
        head -n 10 "$stale" | sed 's/^/  /'
        echo "$stale lists them all. Run eng/first-methods.py and commit the new list."
    } >&2
fi
