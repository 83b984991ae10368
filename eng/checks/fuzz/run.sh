#!/bin/bash
# Fuzzes netcd's network parsers with SharpFuzz and AFL++, guided by coverage and without a socket. Fails if it finds something.
#   eng/checks/fuzz/run.sh [--minutes N] [TARGET...]      15 minutes each of http, gateway, tokens, protobuf and peers, one per core
#   eng/checks/fuzz/run.sh --replay TARGET FILE...        runs these inputs, and prints what they throw
# Installs Debian's afl++ if it is missing, which needs root. Works in artifacts/fuzz, or in NETCD_FUZZ_FOLDER.
set -eu -o pipefail
root=$(cd "$(dirname "$0")/../../.." && pwd)
work=${NETCD_FUZZ_FOLDER:-$root/artifacts/fuzz}
project=$root/tests/Netcd.Fuzz
built=$project/bin/Release/net11.0
minutes=15

fail() {
    echo "fuzz: $1" >&2
    exit 2
}

build() {
    dotnet build "$project" -p:RunAnalyzers=false --verbosity quiet --nologo
}

# Works on a copy, so the sources may change during a run. Leaves out the classes that are generated from .proto files.
instrument() {
    local version assembly types
    version=$(sed -n 's/.*"SharpFuzz" Version="\([^"]*\)".*/\1/p' "$root/Directory.Packages.props")
    local tools=$root/artifacts/sharpfuzz-$version
    [ -x "$tools/sharpfuzz" ] || dotnet tool install SharpFuzz.CommandLine --version "$version" --tool-path "$tools"
    rm -rf "$work/instrumented"
    mkdir -p "$work"
    cp -r "$built" "$work/instrumented"
    for assembly in Api.V3 GoText Http Mvcc Raft Server Store.V2 Transport Wire; do
        types=("Netcd.$assembly")
        [ "$assembly" != Api.V3 ] || types=(Netcd.Api.V3.{Auth,Calls,Gateway,Methods})
        DOTNET_ROLL_FORWARD=Major "$tools/sharpfuzz" "$work/instrumented/Netcd.$assembly.dll" "${types[@]}"
    done
}

# An input that takes five seconds is a hang. AFL++ cannot see SharpFuzz's instrumentation in the file, nor its map's size.
fuzz() {
    local folder=$work/$1
    AFL_SKIP_BIN_CHECK=1 AFL_MAP_SIZE=65536 AFL_NO_UI=1 AFL_NO_AFFINITY=1 AFL_SKIP_CPUFREQ=1 AFL_I_DONT_CARE_ABOUT_MISSING_CRASHES=1 \
        AFL_FORKSRV_INIT_TMOUT=60000 DOTNET_EnableDiagnostics=0 \
        afl-fuzz -i "$folder/seeds" -x "$folder/words" -o "$folder" -V $((minutes * 60)) -t 5000 -G 131072 \
        -- "$(command -v dotnet)" "$work/instrumented/Netcd.Fuzz.dll" fuzz "$1" >"$folder/log" 2>&1
}

report() {
    local stats=$work/$1/default/fuzzer_stats
    [ -s "$stats" ] || fail "AFL++ did not run $1; see $work/$1/log"
    awk -v target="$1" '{ stat[$1] = $3 } END { printf "%-9s %8d %11d %6d %7d %8d %6d\n", target, stat["run_time"], stat["execs_done"],
        stat["edges_found"], stat["corpus_count"], stat["saved_crashes"], stat["saved_hangs"] }' "$stats"
}

if [ "${1:-}" = --replay ]; then
    [ $# -ge 3 ] || fail "--replay takes a target and files"
    build
    exec dotnet "$built/Netcd.Fuzz.dll" replay "${@:2}"
fi
if [ "${1:-}" = --minutes ]; then
    [[ ${2:-} =~ ^[1-9][0-9]*$ ]] || fail "--minutes takes a whole number above 0"
    minutes=$2
    shift 2
fi
all=(http gateway tokens protobuf peers)
[ $# -gt 0 ] || set -- "${all[@]}"
for target; do
    [[ " ${all[*]} " == *" $target "* ]] || fail "there is no target $target; choose from: ${all[*]}"
done

command -v afl-fuzz >/dev/null || "$root/eng/install-test-tools.sh" afl++
build
instrument
for target; do
    rm -rf "${work:?}/$target"
    dotnet "$built/Netcd.Fuzz.dll" seed "$target" "$work/$target"
done
for target; do
    [ "$(jobs -pr | wc -l)" -lt "$(nproc)" ] || wait -n || true # The report names a run that failed.
    echo "fuzz: $target, for $minutes min"
    fuzz "$target" &
done
wait

echo "target     seconds  executions  edges  inputs  crashes  hangs"
for target; do
    report "$target"
done
findings=$(for target; do
    find "$work/$target/default/"{crashes,hangs} -name 'id:*' -printf "eng/checks/fuzz/run.sh --replay $target '%p'\n"
done)
[ -z "$findings" ] || { printf 'fuzz: replay each finding:\n%s\n' "$findings"; exit 1; }
