#!/bin/sh
# Tests the Windows build under Wine. Takes about ten minutes, most of it to build.
#   eng/checks/wine/run.sh [SCENARIO...]      default: all; eng/checks/wine/proof.py lists them
# Needs root, Debian on x86-64, Python 3.11, openssl and ip. NETCD_NO_BUILD=1 tests the programs of the last run again.
# Unpacks Debian 13's wine 10 into artifacts/wine, and leaves Wine's prefix, the data and the logs in artifacts/wine-run.
set -eu
cd "$(dirname "$0")/../../.."
wine=$PWD/artifacts/wine
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1

fail() {
    echo "wine: $1" >&2
    exit 1
}

# Makes a root file system from Wine and all that it depends on, without running the packages' scripts.
unpack_wine() { # folder
    rm -rf "$1"
    eng/tools/apt-get-suite.sh "$1/apt" trixie update
    eng/tools/apt-get-suite.sh "$1/apt" trixie install --yes --download-only --no-install-recommends wine64 libc-bin # It has C.UTF-8.
    for package in "$1"/apt/archives/*.deb; do
        dpkg-deb --extract "$package" "$1"
    done

    rm -r "$1/apt"
    for folder in bin lib lib64 sbin; do
        ln -s "usr/$folder" "$1/$folder"
    done

    mkdir "$1/tmp"
    echo root:x:0:0::/state:/bin/sh >"$1/etc/passwd"
    printf '127.0.0.1\tlocalhost\n' >"$1/etc/hosts"
    # Mark zlib as a library of Wine, as the installation of libwine does.
    zlib=$1/usr/lib/x86_64-linux-gnu/wine/x86_64-windows/zlib1.dll
    cp "$1/usr/x86_64-w64-mingw32/lib/zlib1.dll" "$zlib"
    { printf 'Wine builtin DLL' && head -c 16 /dev/zero; } | dd of="$zlib" bs=1 seek=64 conv=notrunc status=none
}

[ "$(id -u)" = 0 ] || fail "run it as root: it creates namespaces and uses chroot"
if [ ! -d "$wine" ]; then
    unpack_wine "$wine.new"
    mv "$wine.new" "$wine"
fi

if [ -z "${NETCD_NO_BUILD:-}" ]; then
    eng/package.sh --publish-only win-x64
    dotnet publish eng/checks/wine/in-process.cs --runtime win-x64 --output artifacts/native/win-x64-in-process --verbosity quiet
    dotnet build src/Netcd --configuration Release --verbosity quiet
fi

# The namespaces keep the ports and mounts off this machine, and end all of Wine's processes at the exit.
rm -rf artifacts/wine-run
mkdir artifacts/wine-run
exec eng/tools/without-crash.sh artifacts/wine-run \
    unshare --net --mount --pid --fork --kill-child --mount-proc python3 -B eng/checks/wine/proof.py "$@"
