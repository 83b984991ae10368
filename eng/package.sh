#!/bin/sh
# Builds what is installed, into artifacts/packages: for each Linux target a tarball with netcd and netcdctl, one native file each,
# their symbols in another, and a Debian package; for Windows and macOS a tarball with both and the .NET runtime; both as tools, and
# the libraries, for machines with .NET; at the end SHA256SUMS. A Linux target also gives the packages that stand for etcd's releases.
#   eng/package.sh [linux-x64] [linux-x64-baseline] [linux-arm64] [win-x64] [osx-arm64]      (without a target: all five)
#   eng/package.sh image [linux-x64] [linux-arm64]      (also a container image of each; without one of these, of both)
#   eng/package.sh rpm [linux-x64-baseline] [linux-arm64]      (also an RPM of each)
#   eng/package.sh dotnet                      (only what is for machines with .NET)
#   eng/package.sh Netcd.Client                (only this library, or another one)
#   eng/package.sh --without-nuget TARGET...   (after a Release build: all but what is for machines with .NET)
#   eng/package.sh [--without-nuget] --without-etcd TARGET...      (no packages that stand for etcd)
#   eng/package.sh --publish-only TARGET       (only the programs, into artifacts/native/TARGET)
# linux-x64 needs a processor with AVX2, BMI2 and FMA; linux-x64-baseline does without. The version is the tag vX.Y.Z of the
# commit, or else that of Directory.Build.props. Needs gcc or clang, dpkg-deb and, for Arm on another machine, gcc-aarch64-linux-gnu,
# which it installs as root. With micromamba, linux-x64-baseline and linux-arm64 need only glibc 2.28; gcc links those.
# NETCD_ETCD_RELEASES="3.5.21 3.6.4" chooses the releases that packages stand for. For amd64 they have the baseline build.
# NETCD_REUSE_NATIVE=1 takes programs with the same sources from eng/tools/cache.sh. They may name another commit, so it is only for tests.
set -eu
cd "$(dirname "$0")/.."
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1

fail() {
    echo "package: $1" >&2
    exit 1
}

without_nuget=
[ "${1:-}" != --without-nuget ] || { without_nuget=1; shift; }
etcd_releases=${NETCD_ETCD_RELEASES:-3.5.33 3.6.14 3.7.1} # Those of ReportedVersion.
for release in $etcd_releases; do
    echo "$release" | grep -Eqx '3\.[567]\.(0|[1-9][0-9]{0,2})' ||
        fail "NETCD_ETCD_RELEASES has '$release'; give releases from 3.5.0 to 3.7.999, separated by spaces"
done
[ "${1:-}" != --without-etcd ] || { etcd_releases=; shift; }
publish_only=
[ "${1:-}" != --publish-only ] || { publish_only=1; shift; }
[ $# -gt 0 ] || set -- linux-x64 linux-x64-baseline linux-arm64 win-x64 osx-arm64
with_image=
case " $* " in
*" image "*)
    with_image=1
    case "$*" in *linux-*) ;; *) set -- "$@" linux-x64 linux-arm64 ;; esac
    if ! command -v umoci >/dev/null || ! command -v skopeo >/dev/null; then
        [ "$(id -u)" = 0 ] || fail "umoci or skopeo is missing; install Debian's packages, or run this as root"
        apt-get -qq update
        DEBIAN_FRONTEND=noninteractive apt-get -qq install --yes --no-install-recommends umoci skopeo >/dev/null
    fi
    ;;
esac
with_rpm=
case " $* " in
*" rpm "*)
    with_rpm=1
    command -v micromamba >/dev/null || fail "micromamba is missing, so the RPM would not run on RHEL 8; see https://mamba.readthedocs.io"
    case "$*" in *linux-*) ;; *) set -- "$@" linux-x64-baseline linux-arm64 ;; esac
    if ! command -v rpmbuild >/dev/null; then
        [ "$(id -u)" = 0 ] || fail "rpmbuild is missing; install Debian's package rpm, or run this as root"
        apt-get -qq update
        DEBIAN_FRONTEND=noninteractive apt-get -qq install --yes --no-install-recommends rpm >/dev/null
    fi
    ;;
esac
case " $* " in
*" linux-x64-baseline "*) ;;
*" linux-x64 "*) [ -z "$etcd_releases$with_rpm" ] || set -- "$@" linux-x64-baseline ;;
esac
for target in "$@"; do
    case "$target" in
    linux-x64 | linux-x64-baseline | linux-arm64 | win-x64 | osx-arm64 | dotnet | image | rpm) ;;
    Netcd.*) [ -e "src/$target/PACKAGE.md" ] || fail "there is no library $target" ;;
    *) fail "unknown target '$target'; there are linux-x64, linux-x64-baseline, linux-arm64, win-x64, osx-arm64, image, rpm, dotnet, and the libraries" ;;
    esac
done

version=$(git describe --tags --exact-match --match 'v[0-9]*' 2>/dev/null | cut -c 2-)
[ -n "$version" ] || version=$(sed -n 's|.*<Version>\(.*\)</Version>.*|\1|p' Directory.Build.props)
# The same commit gives the same tarballs.
SOURCE_DATE_EPOCH=$(git log -1 --format=%ct 2>/dev/null || date +%s)
export SOURCE_DATE_EPOCH

work=artifacts/native
packages=artifacts/packages

# Hashes all that the programs are compiled from, except the commit.
hash_inputs() { # options of dotnet publish
    {
        echo "$* ${CI:-}"
        dotnet --version
        for tool in clang gcc ld ldd; do "$tool" --version 2>/dev/null || true; done
        find src proto Directory.* eng/package.sh eng/build/sysroot.sh -type d \( -name bin -o -name obj \) -prune -o ! -type d -print0 |
            LC_ALL=C sort -z | xargs -0 sha256sum
    } | sha256sum | cut -c 1-32
}

# Publishes one target into $work/<target>: netcd, netcdctl, and the symbols of both.
compile() {
    runtime=${1%-baseline}
    set -- "$1" --runtime "$runtime" --configuration Release --verbosity quiet "-p:Version=$version" -p:RunAnalyzers=false
    target=$1 machine=
    shift
    case "$target" in
    *-baseline) set -- "$@" -p:IlcInstructionSet= && machine=x86_64 ;;
    linux-arm64)
        machine=aarch64
        if [ "$(uname -m)" != aarch64 ] && ! command -v aarch64-linux-gnu-gcc >/dev/null; then
            [ "$(id -u)" = 0 ] || fail "gcc-aarch64-linux-gnu is missing; install it, or run this as root"
            apt-get -qq update
            DEBIAN_FRONTEND=noninteractive apt-get -qq install --yes --no-install-recommends \
                gcc-aarch64-linux-gnu libc6-dev-arm64-cross >/dev/null
        fi
        ;;
    esac
    if [ -n "$machine" ] && command -v micromamba >/dev/null; then
        sysroot=$(eng/build/sysroot.sh "$machine")
        set -- "$@" "-p:SysRoot=$sysroot"
    elif [ -n "$machine" ]; then
        echo "package: micromamba is missing, so $target needs a C library as new as this machine's" >&2
    fi
    inputs=$(hash_inputs "$@")
    if [ -n "${NETCD_REUSE_NATIVE:-}" ] && eng/tools/cache.sh get native "$inputs" "$work/$target"; then
        echo "package: $target has the same sources as $inputs in the cache" >&2
        return
    fi
    # MSBuild would not link again for another C library.
    rm -rf "${work:?}/$target" src/Netcd/bin/Release/*/"$runtime"/native src/Netcd.Ctl/bin/Release/*/"$runtime"/native
    dotnet build src/Netcd "$@"
    dotnet build src/Netcd.Ctl "$@"
    # Side by side, since the native compiler leaves a core idle for part of its time. Windows and macOS share files in their folder.
    dotnet publish src/Netcd --no-restore --no-dependencies --output "$work/$target" "$@" &
    server=$!
    case "$target" in win-* | osx-*) wait "$server"; server= ;; esac
    dotnet publish src/Netcd.Ctl --no-restore --no-dependencies --output "$work/$target" "$@" || { wait; exit 1; }
    [ -z "$server" ] || wait "$server"
    # A source that was edited meanwhile may or may not be in the programs.
    [ -z "${NETCD_REUSE_NATIVE:-}" ] || [ "$(hash_inputs "$@")" != "$inputs" ] ||
        eng/tools/cache.sh put native "$inputs" "$work/$target" 6 || true
}

# netcdctl as a package for dotnet tool install, and what it prints for shells, which is the same on every machine.
pack_tool() {
    [ -n "$without_nuget" ] ||
        dotnet pack src/Netcd.Ctl --configuration Release --output "$packages" --verbosity quiet "-p:Version=$version" \
            -p:ContinuousIntegrationBuild=true "-p:DeterministicTimestamp=$SOURCE_DATE_EPOCH"
    rm -rf "$work/completions"
    mkdir -p "$work/completions"
    for shell in bash zsh fish powershell; do
        dotnet src/Netcd.Ctl/bin/Release/net11.0/netcdctl.dll completion $shell >"$work/completions/netcdctl.$shell"
    done
}

# Packages for .NET programs, each with its symbols. The same commit gives the same packages.
pack_libraries() {
    for library in "$@"; do
        dotnet pack "src/$library" --configuration Release --output "$packages" --verbosity quiet "-p:Version=$version" \
            -p:ContinuousIntegrationBuild=true "-p:DeterministicTimestamp=$SOURCE_DATE_EPOCH"
    done
}

# What else belongs to the files: licences of what is linked into them, the service, the recipe of the image, what Prometheus and
# Grafana read.
gather() {
    folder=$1
    rm -rf "$folder"
    mkdir -p "$folder/licenses"
    sdk=$(dirname "$(readlink -f "$(command -v dotnet)")")
    cp "$sdk/LICENSE.txt" "$folder/licenses/dotnet.txt"
    cp "$sdk/ThirdPartyNotices.txt" "$folder/licenses/dotnet-third-party.txt"
    cat "${NUGET_PACKAGES:-$HOME/.nuget/packages}"/bouncycastle.cryptography/*/LICENSE.md >"$folder/licenses/bouncycastle.txt"
    cp packaging/licenses/*.txt "$folder/licenses"
    cp -r "$work/completions" "$folder"
    eng/build/copy-manual.sh "$folder"
    case "$2" in
    win-* | osx-*)
        cp -r "$work/$2/." "$folder"
        return
        ;;
    esac
    cp packaging/netcd.1 packaging/netcdctl.1 packaging/netcd.service packaging/netcd.default \
        packaging/netcd-backup-agent.service packaging/netcd-backup-agent.yaml \
        packaging/container/Dockerfile packaging/container/healthy "$folder"
    install -m 755 "$work/$2/netcd" "$work/$2/netcdctl" "$folder"
}

archive() { # folder, name of the archive, files in the folder
    folder=$1 archive=$2
    shift 2
    tar --create --sort=name --owner=0 --group=0 --numeric-owner "--mtime=@$SOURCE_DATE_EPOCH" --directory "$folder" "$@" |
        gzip --no-name "-${NETCD_GZIP_LEVEL:-6}" >"$packages/$archive.tar.gz"
}

# The Debian package holds the same files in their places.
debian() {
    from=$1
    root="$work/debian-$2"
    architecture=$3
    rm -rf "$root"
    mkdir -p "$root/DEBIAN" "$root/etc/default" "$root/usr/share/doc/netcd" "$root/usr/share/man/man1"
    install -D -m 755 --target-directory "$root/usr/bin" "$from/netcd" "$from/netcdctl"
    install -D -m 644 "$from/completions/netcdctl.bash" "$root/usr/share/bash-completion/completions/netcdctl"
    install -D -m 644 "$from/completions/netcdctl.zsh" "$root/usr/share/zsh/vendor-completions/_netcdctl"
    install -D -m 644 "$from/completions/netcdctl.fish" "$root/usr/share/fish/vendor_completions.d/netcdctl.fish"
    install -D -m 644 "$from/netcd.service" "$root/lib/systemd/system/netcd.service"
    install -m 644 "$from/netcd-backup-agent.service" "$root/lib/systemd/system"
    install -m 644 "$from/netcd-backup-agent.yaml" "$root/usr/share/doc/netcd"
    install -m 644 "$from/netcd.default" "$root/etc/default/netcd"
    for page in netcd.1 netcdctl.1; do
        gzip --no-name --best <"$from/$page" >"$root/usr/share/man/man1/$page.gz"
    done
    install -D -m 644 --target-directory "$root/usr/share/doc/netcd/monitoring" "$from"/monitoring/*
    cp -r "$from/docs" "$from"/*.md "$from/LICENSE" "$root/usr/share/doc/netcd"
    cat "$from/LICENSE" "$from"/licenses/* >"$root/usr/share/doc/netcd/copyright"
    gzip --no-name --best <"$from/CHANGELOG.md" >"$root/usr/share/doc/netcd/changelog.gz"
    install -m 755 packaging/debian/postinst packaging/debian/prerm packaging/debian/postrm "$root/DEBIAN"
    echo /etc/default/netcd >"$root/DEBIAN/conffiles"
    glibc=$(readelf --version-info "$from/netcd" "$from/netcdctl" | sed -n 's/.*Name: GLIBC_\([0-9.]*\) .*/\1/p' | sort -V | tail -n 1)
    sed -e "s/@GLIBC@/$glibc/" -e "s/@VERSION@/$version/" -e "s/@ARCHITECTURE@/$architecture/" -e "s/@SIZE_KIB@/$(du -sk "$root" | cut -f 1)/" \
        packaging/debian/control >"$root/DEBIAN/control"
    chmod -R u=rwX,go=rX "$root"
    dpkg-deb --root-owner-group --build "$root" "$packages/netcd_${version}_$2.deb" >/dev/null
}

# Call it after debian.
red_hat() { # name of the variant, architecture
    [ -z "$with_rpm" ] || rpmbuild --quiet -bb --target "$2-linux" --define "_topdir $PWD/$work/rpm" --define "_rpmdir $PWD/$packages" \
        --define "_rpmfilename netcd-$version-1.$2.rpm" --define "netcd_version $(echo "$version" | tr - '~')" \
        --define "netcd_root $PWD/$work/debian-$1" --define '_buildhost localhost' --define 'use_source_date_epoch_as_buildtime 1' \
        --define 'clamp_mtime_to_source_date_epoch 1' packaging/rpm/netcd.spec
}

# The same files, stamped, under the names of etcd's tarball. Each is a file of its own, since installers copy them one by one.
stand_for() { # etcd release, folder, name of the variant, architecture
    top="etcd-v$1-linux-$4"
    to="$work/$top"
    rm -rf "$to"
    mkdir "$to"
    cp -r "$2/docs" "$2/licenses" "$2/monitoring" "$2"/*.md "$2/LICENSE" "$to"
    install -m 755 "$2/netcd" "$to/etcd"
    install -m 755 "$2/netcdctl" "$to/etcdctl"
    eng/build/stamp.sh "$1" "$to/etcd"
    eng/build/stamp.sh "$1" "$to/etcdctl"
    install -m 755 "$to/etcdctl" "$to/etcdutl"
    ln -s etcd "$to/netcd"
    ln -s etcdctl "$to/netcdctl"
    archive "$work" "etcd-v$1-linux-$3" "$top"
    [ -z "$with_image" ] || eng/build/image.sh "$to" "$4" "v$1" "$packages/etcd-v$1-image-$3.tar"
    rm -rf "$to"
}

linux() { # folder, name of the variant, architecture, name of the variant that stands for etcd
    debian "$@"
    [ -z "$with_image" ] || eng/build/image.sh "$1" "$3" "$version" "$packages/netcd-$version-image-$2.tar"
    for release in $etcd_releases; do
        stand_for "$release" "$1" "$4" "$3"
    done
}

if [ -n "$publish_only" ]; then
    compile "$1"
    exit
fi

rm -rf "$packages"
mkdir -p "$packages"
case "$1" in
Netcd.*)
    pack_libraries "$@"
    exit
    ;;
esac
pack_tool
[ -n "$without_nuget" ] || pack_libraries Netcd Netcd.Aspire.Hosting Netcd.Client Netcd.Client.V3 Netcd.Embedded \
    Netcd.Extensions.Client Netcd.Extensions.Configuration Netcd.Extensions.Hosting Netcd.Testing
for target in "$@"; do
    case "$target" in dotnet | image | rpm) continue ;; esac
    compile "$target"
    [ "$target" != linux-x64 ] || eng/build/report-stale-methods.sh "$work/$target/netcd.dbg" src/Netcd/FirstMethods.txt
    [ "$target" != linux-x64 ] || eng/build/report-stale-methods.sh "$work/$target/netcdctl.dbg" src/Netcd.Ctl/FirstMethods.txt
    name="netcd-$version-$target"
    gather "$work/$name" "$target"
    archive "$work" "$name" "$name"
    [ ! -e "$work/$target/netcd.dbg" ] || archive "$work/$target" "$name-symbols" netcd.dbg netcdctl.dbg
    case "$target" in
    linux-x64) linux "$work/$name" amd64 amd64 amd64-avx2 ;;
    linux-x64-baseline)
        linux "$work/$name" amd64-baseline amd64 amd64
        red_hat amd64-baseline x86_64
        ;;
    linux-arm64)
        linux "$work/$name" arm64 arm64 arm64
        red_hat arm64 aarch64
        ;;
    esac
    echo "$packages/$name.tar.gz"
done
sums=$(cd "$packages" && find . -type f -printf '%P\n' | sort | xargs sha256sum --)
echo "$sums" >"$packages/SHA256SUMS"
