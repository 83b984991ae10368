#!/bin/bash
# Makes a container image from built programs and Debian's libraries, without a container engine. eng/package.sh calls it.
#   eng/build/image.sh PROGRAMS ARCHITECTURE VERSION ARCHIVE
# PROGRAMS is an unpacked tarball of netcd, VERSION the tag, and ARCHITECTURE amd64 or arm64. Needs Debian's umoci and skopeo, and no root.
set -eu -o pipefail
[ $# = 4 ] || { echo "usage: eng/build/image.sh PROGRAMS ARCHITECTURE VERSION ARCHIVE" >&2; exit 2; }
programs=$(realpath "$1") architecture=$2 version=$3 archive=$(realpath "$4")
eng=$(realpath "$(dirname "$0")/..")
for tool in umoci skopeo; do
    command -v "$tool" >/dev/null || { echo "image: $tool is missing; install Debian's package of that name" >&2; exit 1; }
done

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
umask 022
epoch=${SOURCE_DATE_EPOCH:-$(date +%s)}
created=$(date --utc "--date=@$epoch" +%FT%TZ)

# The C library, OpenSSL and the CAs. The package records let scanners see their versions.
add_debian() { # root
    local package folder apt=("$eng/tools/apt-get-suite.sh" "$work/apt" trixie)
    apt+=(-o "APT::Architecture=$architecture" -o "APT::Architectures=$architecture")
    "${apt[@]}" update
    "${apt[@]}" download libc6 libssl3t64 libzstd1 zlib1g ca-certificates
    mkdir -p "$1"/{etc/ssl/certs,var/lib/dpkg/status.d}
    for package in ./*.deb; do
        dpkg-deb --extract "$package" "$1"
        dpkg-deb --field "$package" >"$1/var/lib/dpkg/status.d/$(dpkg-deb --field "$package" Package)"
    done
    for folder in "$1"/usr/lib*; do # The programs name their loader without /usr.
        ln -s "usr/${folder##*/}" "$1"
    done
    cat "$1"/usr/share/ca-certificates/mozilla/*.crt >"$1/etc/ssl/certs/ca-certificates.crt"
    rm -rf "$1"/usr/{sbin,lib/*/gconv,share/{ca-certificates,lintian,man}} "$1/etc/ca-certificates"
    find "$1/usr/share/doc" -type f ! -name copyright -delete
    printf 'ID=debian\nVERSION_ID="13"\nVERSION_CODENAME=trixie\nPRETTY_NAME="Debian GNU/Linux 13 (trixie)"\n' >"$1/etc/os-release"
    printf 'root:x:0:0::/:/sbin/nologin\nnobody:x:65534:65534::/:/sbin/nologin\n' >"$1/etc/passwd"
    printf 'root:x:0:\nnogroup:x:65534:\n' >"$1/etc/group"
    echo 'hosts: files dns' >"$1/etc/nsswitch.conf"
    mkdir --mode 1777 "$1/tmp" "$1/var/lib/etcd"
}

add_programs() { # root
    if [ -e "$programs/etcd" ]; then
        install -D --target-directory "$1/usr/local/bin" "$programs"/{etcd,etcdctl,etcdutl}
        cp --no-dereference "$programs"/{netcd,netcdctl} "$1/usr/local/bin"
    else
        install -D --target-directory "$1/usr/local/bin" "$programs/netcd" "$programs/netcdctl"
        ln -s netcd "$1/usr/local/bin/etcd"
        ln -s netcdctl "$1/usr/local/bin/etcdctl"
        ln -s netcdctl "$1/usr/local/bin/etcdutl"
    fi
    install -D -m 644 --target-directory "$1/usr/share/doc/netcd" "$programs/LICENSE" "$programs"/licenses/*
}

image=layout:$version
umoci init --layout layout
umoci new --image "$image"
for layer in debian programs; do
    "add_$layer" "$layer"
    tar --create --sort=name --owner=0 --group=0 --numeric-owner "--mtime=@$epoch" --file "$layer.tar" --directory "$layer" .
    umoci raw add-layer --image "$image" --history.created "$created" --history.created_by "$layer" "$layer.tar"
done

# As etcd's image. It sets no ETCD_ variable, which would conflict with a flag.
umoci config --image "$image" --no-history --created "$created" --os linux --architecture "$architecture" \
    --config.cmd /usr/local/bin/etcd --config.workingdir /var/lib/etcd --config.exposedports 2379/tcp --config.exposedports 2380/tcp \
    --config.env PATH=/usr/local/bin --config.env ETCDCTL_API=3 --config.env SSL_CERT_FILE=/etc/ssl/certs/ca-certificates.crt \
    --config.label org.opencontainers.image.title=netcd --config.label "org.opencontainers.image.version=$version" \
    --config.label org.opencontainers.image.licenses=Apache-2.0
umoci gc --layout layout

# containerd names an image by its own annotation. Docker without containerd's store reads manifest.json instead.
python3 - "$version" <<'PYTHON'
import json, pathlib, sys

layout, version = pathlib.Path("layout"), sys.argv[1]
index = json.loads((layout / "index.json").read_text())
entry = index["manifests"][0]
entry["annotations"]["io.containerd.image.name"] = f"docker.io/library/netcd:{version}"
(layout / "index.json").write_text(json.dumps(index))
path = lambda blob: "blobs/" + blob["digest"].replace(":", "/")
manifest = json.loads((layout / path(entry)).read_text())
docker = {"Config": path(manifest["config"]), "RepoTags": [f"netcd:{version}"], "Layers": [path(blob) for blob in manifest["layers"]]}
(layout / "manifest.json").write_text(json.dumps([docker]))
PYTHON
tar --create --sort=name --owner=0 --group=0 --numeric-owner --mode=u=rwX,go=rX "--mtime=@$epoch" --file "$archive" --directory layout \
    blobs index.json manifest.json oci-layout
for format in oci-archive docker-archive; do
    [ "$(skopeo inspect --format '{{.Architecture}}' "$format:$archive")" = "$architecture" ]
done
