#!/bin/sh
# Installs what the tests run against besides the .NET SDK: Debian's real etcd, its client, python-etcd, python-etcd3, Patroni and
# PostgreSQL, curl, libfaketime, a DNS server, Chromium with a Chinese font, what makes and runs new machines,
# and the shells for which netcdctl has completions; gcc, which links the native file; and the tools of eng/lint.sh.
#   eng/install-test-tools.sh [PACKAGE...]      also installs these Debian packages
# Needs root and apt. Does nothing when everything is there; leaves no service running.
set -eu

fail() {
    echo "install-test-tools: $1" >&2
    exit 1
}

is_installed() {
    [ "$(dpkg-query --show --showformat='${db:Status-Status}' "$1" 2>/dev/null)" = installed ]
}

command -v dpkg-query >/dev/null 2>&1 && command -v apt-get >/dev/null 2>&1 ||
    fail "apt-get and dpkg are missing: the tests need a Debian machine (etcd-server, etcd-client, etcd-discovery, python3-etcd, python3-etcd3, patroni, postgresql, libfaketime, dnsmasq-base, zsh, fish, debootstrap, systemd-container, chromium-headless-shell, fonts-wqy-microhei)."

missing=""
for package in etcd-server etcd-client etcd-discovery python3-etcd python3-etcd3 patroni postgresql libfaketime prometheus \
    dnsmasq-base zsh fish debootstrap systemd-container chromium-headless-shell fonts-wqy-microhei shellcheck flake8 mypy openssl \
    e2fsprogs golang-go golang-google-grpc-dev "$@"; do
    is_installed "$package" || missing="$missing $package"
done
for command in curl python3 gcc; do
    [ -x "/usr/bin/$command" ] || missing="$missing $command"
done
# Debian's is too old for the linters and Azurite.
[ "$(node --print 'parseInt(process.versions.node) >= 26' 2>/dev/null)" = true ] || fail "install Node.js 26 or later, from nodejs.org."
# Scripts and tests drop rights with setpriv, and tie a server's life to their own.
[ -x /usr/bin/setpriv ] || missing="$missing util-linux"
# One test gives each member a network namespace of its own.
[ -x /usr/sbin/ip ] || missing="$missing iproute2"

if [ -z "$missing" ]; then
    exit 0
fi
[ "$(id -u)" = 0 ] || fail "must run as root to install$missing (try: sudo $0)."

# While this file answers 101, package scripts start no service. A policy that is already there is put back.
policy=/usr/sbin/policy-rc.d
saved=""
if [ -e "$policy" ]; then
    saved="$policy.before-netcd"
    mv "$policy" "$saved"
fi
restore_policy() {
    rm -f "$policy"
    [ -z "$saved" ] || mv "$saved" "$policy"
}
trap restore_policy EXIT
trap 'exit 1' INT TERM
printf '#!/bin/sh\nexit 101\n' >"$policy"
chmod 755 "$policy"

export DEBIAN_FRONTEND=noninteractive
# Package lists may be old or absent; a broken foreign source must not stop us, so the install decides.
apt-get -o DPkg::Lock::Timeout=120 -qq update || echo "install-test-tools: apt-get update failed, trying anyway." >&2
# shellcheck disable=SC2086 # $missing is a list of words.
apt-get -o DPkg::Lock::Timeout=120 -qq install --yes --no-install-recommends $missing >/dev/null ||
    fail "apt-get could not install$missing (its messages are above)."

# The packages enable their services for the next boot; the tests start their own servers.
for package in etcd-server etcd-discovery patroni postgresql; do
    case "$missing" in
    *"$package"*) service=${package%-server} ;;
    *) continue ;;
    esac
    if command -v systemctl >/dev/null 2>&1; then
        systemctl disable --quiet "$service.service"
        [ ! -d /run/systemd/system ] || systemctl stop "$service.service"
    fi
    if [ -e "/etc/init.d/$service" ]; then
        update-rc.d "$service" disable >/dev/null
    fi
done
