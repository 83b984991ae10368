#!/bin/bash
# Runs etcd 3.5's own end-to-end tests (tests/e2e, as Debian ships them) with netcd in the place of etcd:
#   eng/checks/etcd-e2e/run.sh [PATTERN]      PATTERN: an extended regular expression for the names of the tests
#
# The first run downloads Go, etcd and its sources from Debian, and builds the tests; nothing is installed. A test counts if
# Debian's etcd passes it, and that result is cached. A failed test gets a second try, with either server. Exits with 1 if netcd
# fails a test that docs/dev/differences.md does not name. Each test has its own network and process namespace, so this needs root;
# also apt, curl and ip.
#
#   NETCD_PROGRAM    another netcd than the one that is built here
#   ETCD_E2E_CACHE   the folder for packages, programs and logs (default: artifacts/etcd-e2e)
#   ETCD_E2E_JOBS    tests at a time (default: 4)
set -euo pipefail

server=${NETCD_PROGRAM:+$(realpath "$NETCD_PROGRAM")}
pattern=${1:-.}
suite=forky
cache=${ETCD_E2E_CACHE:+$(realpath -m "$ETCD_E2E_CACHE")}
cd "$(dirname "$0")/../../.."
cache=${cache:-$PWD/artifacts/etcd-e2e}/$suite
limit=180 # Seconds for one test. netcd gets at most 30 more than three times what etcd took.
root=$cache/root
tests=$root/usr/share/gocode/src/go.etcd.io/etcd/tests/e2e

unpack() {
    local mirror apt sources packages deb
    rm -rf "$cache"
    mkdir -p "$cache/lists/partial" "$cache/debs" "$root"
    # shellcheck disable=SC2016 # apt expands it.
    mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n 1p)
    [ -n "$mirror" ] || { echo "apt knows no mirror of Debian: run apt-get update" >&2; exit 2; }
    echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $suite main" >"$cache/sources.list"
    apt=(-o "Dir::Etc::sourcelist=$cache/sources.list" -o Dir::Etc::sourceparts=- -o "Dir::State::lists=$cache/lists"
        -o Dir::State::status=/dev/null -o "Dir::Cache=$cache" -o Dir::Cache::pkgcache=pkgcache.bin -o APT::Sandbox::User=root)
    apt-get "${apt[@]}" -qq update

    # The package of the sources depends on many times what they import: take what the server was built with.
    # One library has moved to a source package of another name since.
    sources=$(apt-cache "${apt[@]}" show etcd-server | sed -n 's/^Static-Built-Using://p' | sed 's/([^)]*)//g; s/,//g')
    packages=$(apt-cache "${apt[@]}" dumpavail | awk -v sources="$sources etcd golang-github-cespare-xxhash-v2" '
        BEGIN { n = split(sources, s); for (i = 1; i <= n; i++) wanted[s[i]] = 1 }
        $1 == "Package:" { name = source = $2 }
        $1 == "Source:" { source = $2 }
        $0 == "" && source in wanted && name ~ /^golang-(.*-dev|1\.[0-9]+-(go|src))$/ { print name }')
    # shellcheck disable=SC2086 # One word per package.
    (cd "$cache/debs" && apt-get "${apt[@]}" -qq download etcd-server etcd-client $packages)
    for deb in "$cache"/debs/*.deb; do dpkg-deb -x "$deb" "$root"; done
}

build() (
    cd "$tests"
    # One test adds a member at an address of a private network, which the servers would dial.
    sed -i 's|//10\.0\.0\.|//127.0.0.|' ./*_test.go
    # Debian skips most of the tests because its newer curl uses GnuTLS. Those that fail with etcd here are not counted anyway.
    sed -i '/t\.Skip("Debian-\(disabled\|local\)/d' ./*_test.go
    GOROOT=$(echo "$root"/usr/lib/go-1.*)
    export GOROOT GOPATH=$root/usr/share/gocode GOCACHE=$cache/go-cache GO111MODULE=off GOFLAGS='' GOENV=off GOPROXY=off \
        GOTOOLCHAIN=local CGO_ENABLED=0 GOGC=400
    "$GOROOT/bin/go" test -c -vet=off -gcflags='all=-N -l -dwarf=false' -ldflags='-s -w' -o "$cache/e2e.test" .
)

# run_test SIDE NAME SECONDS writes SIDE/NAME.log, and SIDE/NAME.result with PASS, FAIL or SKIP and the time.
run_test() {
    local side=$1 name=$2 seconds=$3 scratch start result
    for _ in 1 2; do
        scratch=$(mktemp -d)
        mkdir "$scratch/e2e"
        ln -s "$tests/../fixtures" "$scratch/"
        start=$SECONDS
        (cd "$scratch/e2e" && timeout -s KILL $((seconds + 10)) env -i PATH="$PATH" TMPDIR="$scratch" EXPECT_DEBUG=1 \
            unshare --net --pid --fork --kill-child --mount-proc sh -c 'ip link set lo up && "$@"' sh \
            "$cache/e2e.test" -bin-dir "$side/bin" -test.v -test.run "^$name\$" -test.timeout "${seconds}s") \
            </dev/null >"$side/$name.log" 2>&1 || true
        rm -rf "$scratch"
        result=$(LC_ALL=C sed -n "s/.*--- \([A-Z]*\): $name (.*/\1/p" "$side/$name.log")
        # A test of which every part is skipped says nothing about the server.
        if [ "$result" = PASS ] && grep -aq '^ *--- SKIP' "$side/$name.log" && ! grep -aq '^  *--- PASS' "$side/$name.log"; then
            result=SKIP
        fi
        [ "${result:=FAIL}" = FAIL ] || break
    done
    echo "$result $((SECONDS - start))" >"$side/$name.result"
}

# run_side SIDE SERVER reads lines of NAME SECONDS.
run_side() {
    mkdir -p "$1/bin"
    ln -sf "$2" "$1/bin/etcd"
    ln -sf "$root/usr/bin/etcdctl" "$root/usr/bin/etcdutl" "$1/bin/"
    xargs -r -L 1 -P "${ETCD_E2E_JOBS:-4}" bash -c 'run_test "$@"' bash "$1"
}

# Writes a wrapper that gives a server etcd 3.5's defaults, and prints its path.
wrap() {
    cat >"$cache/netcd.sh" <<WRAPPER
#!/bin/sh
case "\${1:--}" in
-*) exec "$server" --dialect 3.5 --logger zap "\$@" ;;
*) exec "$server" "\$@" ;;
esac
WRAPPER
    chmod +x "$cache/netcd.sh"
    echo "$cache/netcd.sh"
}

[ "$(id -u)" -eq 0 ] || { echo "etcd-e2e: run this as root: each test gets its own network namespace" >&2; exit 2; }
if [ -z "$server" ]; then
    dotnet build src/Netcd -c Release --nologo -v quiet
    server=$PWD/src/Netcd/bin/Release/net11.0/netcd
fi

export -f run_test
export cache tests
[ -x "$cache/e2e.test" ] || { unpack; build; }
"$root/usr/bin/etcd" --version | grep '^etcd Version: 3\.5\.' || { echo "Debian $suite no longer has etcd 3.5" >&2; exit 2; }

names=$(cd "$tests" && "$cache/e2e.test" -test.list '^Test' | grep -E "$pattern") ||
    { echo "no test has such a name" >&2; exit 2; }
for name in $names; do
    [ -f "$cache/etcd/$name.result" ] || echo "$name $limit"
done | run_side "$cache/etcd" "$root/usr/bin/etcd"

counted=$(for name in $names; do
    read -r result seconds <"$cache/etcd/$name.result"
    [ "$result" != PASS ] || echo "$name $((30 + 3 * seconds < limit ? 30 + 3 * seconds : limit))"
done)
[ -n "$counted" ] || { echo "etcd passes none of these tests: see $cache/etcd" >&2; exit 2; }
rm -rf "$cache/netcd"
run_side "$cache/netcd" "$(wrap)" <<<"$counted"

passed=0 total=0 unexpected=0
while read -r name _; do
    total=$((total + 1))
    if grep -aq 'Process terminated' "$cache/netcd/$name.log"; then
        echo "FAIL $name (crash)"
        unexpected=$((unexpected + 1))
    elif grep -q ^PASS "$cache/netcd/$name.result"; then
        passed=$((passed + 1))
    elif grep -qF "\`$name\`" docs/dev/differences.md; then
        echo "FAIL $name (known)"
    else
        echo "FAIL $name"
        unexpected=$((unexpected + 1))
    fi
done <<<"$counted"
echo "logs: $cache/netcd"
echo "etcd-e2e: $passed of $total passed, $unexpected unexpected failures"
[ "$unexpected" -eq 0 ]
