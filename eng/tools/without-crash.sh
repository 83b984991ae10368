#!/bin/sh
# Runs a check, and also fails if the runtime has ended a program in it. A check that kills and restarts members would not notice.
#   eng/tools/without-crash.sh FOLDER COMMAND...
# FOLDER gets the check's logs, as *.log at any depth. Those of earlier runs do not count.
set -u
folder=$1
shift
started=$(date +%s.%N)
status=0
setpriv --pdeathsig KILL -- "$@" || status=$?
crashes=$(find "$folder" -type f -name '*.log' -newermt "@$started" -exec grep -aH -m 1 -A 20 'Process terminated' {} +)
[ -z "$crashes" ] || { printf 'A program has crashed:\n%s\n' "$crashes" >&2; exit 1; }
exit "$status"
