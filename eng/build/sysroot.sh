#!/bin/sh
# Prints the folder of RHEL 8's C library, glibc 2.28, which it takes from conda-forge. Programs linked against it run on later ones too.
#   eng/build/sysroot.sh x86_64|aarch64
set -eu
prefix=$(realpath "$(dirname "$0")/../..")/artifacts/sysroot-$1
[ -d "$prefix/$1-conda-linux-gnu/sysroot/usr/lib64" ] ||
    micromamba create --yes --quiet --prefix "$prefix" --override-channels --channel conda-forge "sysroot_linux-${1#x86_}=2.28" >&2
echo "$prefix/$1-conda-linux-gnu/sysroot"
