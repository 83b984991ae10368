# What a reader has before the first command of a page: netcd and netcdctl on the PATH, an empty directory, and a clone of the repository.
# REPOSITORY, RUN_SCRIPT, NETCD, NETCDCTL, LOAD_TEST, BENCHMARKS and SIMULATION are set by the test.
set -e -o pipefail
unset "${!NETCD_@}"
export ETCD_BCRYPT_COST=4 # On busy cores, a hash of the default cost outlasts the dial timeout of etcdctl.
export CURL_HOME=$PWD
echo silent >.curlrc
echo show-error >>.curlrc
echo fail >>.curlrc

mkdir bin
printf '#!/bin/sh\nexec setpriv --pdeathsig KILL -- %s "$@"\n' "$NETCD" >bin/netcd
printf '#!/bin/sh\nexec %s "$@"\n' "$NETCDCTL" >bin/netcdctl
chmod +x bin/*
PATH=$PWD/bin:$PATH

for part in bench eng packaging src tests netcd.slnx; do ln -s "$REPOSITORY/$part" .; done

fail() {
    echo "$*" >&2
    exit 1
}

# The status that a comment names, and a command of curl.
answers() {
    local status
    status=$("${@:2}" --no-fail --output answer --write-out '%{http_code}')
    cat answer
    [ "$status" = "$1" ] || fail "${*:2} is answered with $status, not with $1"
}

# For a page that shows its output: both streams go to one file, as they go to one terminal.
keep_transcript() { exec >>transcript 2>&1; }

# Waits, as a reader does, until a job in the background has printed its part of the block's lines.
await_lines() {
    local deadline=$((SECONDS + 30))
    until [ "$(awk '/^== .* ==$/ { marker = NR } END { print NR - marker }' transcript)" -ge "$1" ]; do
        [ "$SECONDS" -lt "$deadline" ] || fail "the block has printed fewer than $1 lines"
        sleep 0.1
    done
}

# The README serves in one shell and goes on in another.
eng/run.sh() {
    setpriv --pdeathsig KILL -- "$RUN_SCRIPT" --data-dir "$PWD/default.etcd" "$@" >run.log 2>&1 &
    until curl http://127.0.0.1:2379/health >/dev/null 2>&1; do
        kill -0 $! || fail "eng/run.sh has ended: $(cat run.log)"
        sleep 0.1
    done
}

# Only the test that builds netcd also builds netcdctl.
eng/netcdctl.sh() {
    if [ "$RUN_SCRIPT" = "$NETCD" ]; then
        netcdctl "$@"
    else
        "$REPOSITORY/eng/netcdctl.sh" "$@" 2>netcdctl.log || fail "$(cat netcdctl.log)"
    fi
}

# What follows stands in for commands that take too long: CommandSubstitute.cs has them, and the reasons.

# The script, and the arguments that it is given.
check_script() {
    [ -x "$1" ] || fail "$1 is no script"
    for argument in "${@:2}"; do
        case "$argument" in
        [0-9]*) ;;
        *) grep -qF -e "$argument" "$1" || fail "$1 does not know $argument" ;;
        esac
    done
}

check_release_arguments() {
    check_script eng/check.sh
    for argument; do
        grep -qF -e "(\"$argument\"," eng/checks/runner/{main,checks}.py || fail "eng/check.sh does not know $argument"
    done
}

# A project, the names that a filter has, and the variables that are set for it.
check_tests() {
    local project=netcd.slnx names=
    while [ $# -gt 0 ]; do
        case "$1" in
        -c | --logger) shift ;;
        --filter) names=$(echo "$2" | sed 's/FullyQualifiedName~//g; s/|/ /g') && shift ;;
        -p:Tier=*) grep -qw "${1#*=}" tests/Directory.Build.props || fail "there is no tier ${1#*=}" ;;
        -*) fail "dotnet test $1 is not known here" ;;
        *) project=$1 ;;
        esac
        shift
    done
    [ -e "$project" ] || fail "there is no $project"
    [ -d "$project" ] || project=tests/
    for name in $names; do
        grep -rqE --include='*.cs' "^ *(namespace|.* (class|void|Task)) [^(]*$name" "$project/" || fail "$project has no test that is called $name"
    done
    for variable in "${!NETCD_@}"; do
        grep -rqF --include='*.cs' "\"$variable\"" tests/ || fail "no test reads $variable"
    done
}

# The package that dotnet tool install gets, and where from.
check_tool() {
    grep -qF "<PackageId>$1</PackageId>" src/*/*.csproj || fail "no project makes the package $1"
    [ "$2" = --source ] && grep -qF "$3" eng/package.sh || fail "eng/package.sh does not write to $3"
}

# A program in one file, and the projects that it uses.
check_program() {
    [ -f "$1" ] || fail "there is no $1"
    sed -n 's/^#:project //p' "$1" | while read -r project; do
        [ -f "$(dirname "$1")/$project" ] || fail "$1 uses $project, which is gone"
    done
}

measure_once() { "$LOAD_TEST" "$@" --rounds 1 --seconds 1 --netcd "$NETCD" --etcd "$NETCD"; } # Which starts sooner than etcd.

check_workloads() { "$LOAD_TEST" --list "${@:2}"; } # The first is the -- of dotnet run.

check_benchmarks() { [ -n "$("$BENCHMARKS" --list flat "${@:2}" | grep Benchmarks)" ] || fail "no benchmark fits ${*:2}"; }

simulate_once() {
    local usage
    usage=$("$SIMULATION" 2>&1) || true # It is one that fails.
    for option in "${@:2}"; do
        case "$option" in
        --*) [[ "$usage" == *"$option "* ]] || fail "the simulator does not know $option" ;;
        esac
    done
    "$SIMULATION" "${@:2}" --seeds 1
}

check_prometheus() {
    [ "$1" = --config.file ] || fail "prometheus $1 is not known here"
    promtool check config "$2"
}

trap 'kill $(jobs -p) 2>/dev/null || true; wait' EXIT
