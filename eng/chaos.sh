#!/bin/sh
# Plays faults of all kinds against a cluster of real processes under load and checks what its clients were told:
#   eng/chaos.sh [--seed N] [--members 3|5] [--etcds 0..N] [--etcd FOLDER] [--released 0..N] [--seconds N]
# Default: a new seed, three members, all netcd, 900 seconds. The seed decides the faults; a failure prints the command again.
# With an odd seed the etcds are 3.5, and with an even one 3.4. Beside etcds, the seeds 2, 6, 10 and so on have no users.
# --etcd names the folder of any other release. From 3.6 on there are no v2 clients, and the members' files are checked.
# --released is the number of further members that run the last release of netcd.
# NETCD_PROGRAM names another netcd than the one that is built here, such as the file that is installed. NETCD_NO_BUILD=1 builds nothing.
# As root it also fills disks and cuts the power. What the members log is kept in the directory that NETCD_E2E_LOGS names, if it is set.
set -eu

usage() {
    echo "chaos: $1; usage: eng/chaos.sh [--seed N] [--members N] [--etcds N] [--etcd FOLDER] [--released N] [--seconds N]" >&2
    exit 2
}

export NETCD_CHAOS_MEMBERS=3 NETCD_CHAOS_ETCDS=0 NETCD_CHAOS_RELEASED=0 NETCD_CHAOS_SECONDS=900
while [ $# -gt 0 ]; do
    if [ "$1" = --etcd ]; then
        [ -x "${2:-}/etcd" ] || usage "--etcd needs a folder with the program etcd, not '${2:-}'"
        NETCD_ETCD=$(realpath "$2")
        export NETCD_ETCD
        shift 2
        continue
    fi
    [ $# -ge 2 ] || usage "$1 needs a number"
    case "$2" in
    '' | *[!0-9]*) usage "$1 needs a number, not '$2'" ;;
    esac
    case "$1" in
    --seed) export NETCD_SEED="$2" ;;
    --members) NETCD_CHAOS_MEMBERS="$2" ;;
    --etcds) NETCD_CHAOS_ETCDS="$2" ;;
    --released) NETCD_CHAOS_RELEASED="$2" ;;
    --seconds) NETCD_CHAOS_SECONDS="$2" ;;
    *) usage "unknown: $1" ;;
    esac
    shift 2
done
[ "$NETCD_CHAOS_MEMBERS" -ge 3 ] || usage "--members must be 3 or more, or no fault could be survived"
[ "$NETCD_CHAOS_ETCDS" -le "$NETCD_CHAOS_MEMBERS" ] || usage "--etcds must not be more than --members"
[ $((NETCD_CHAOS_ETCDS + NETCD_CHAOS_RELEASED)) -le "$NETCD_CHAOS_MEMBERS" ] || usage "--etcds and --released must not be more than --members"
[ -z "${NETCD_ETCD:-}" ] || [ "$NETCD_CHAOS_ETCDS" -gt 0 ] || usage "--etcd needs --etcds, the number of members that run it"

cd "$(dirname "$0")/.."
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
eng/install-test-tools.sh
eng/tools/etcd35.sh
[ -n "${NETCD_NO_BUILD:-}" ] || dotnet build tests/Netcd.EndToEnd.Tests --configuration Release --verbosity quiet
exec dotnet test tests/Netcd.EndToEnd.Tests --configuration Release --no-build --filter FullyQualifiedName~ChaosTests.The_client_history \
    --logger 'console;verbosity=detailed'
