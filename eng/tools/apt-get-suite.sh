#!/bin/sh
# Runs apt-get on another Debian suite, at the mirror that apt is set up with. Keeps its lists and archives/ in a folder:
#   eng/tools/apt-get-suite.sh FOLDER SUITE ARGUMENT...
# It counts no package as installed. Use it only to download.
set -eu
work=$1 suite=$2
shift 2

release=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
# shellcheck disable=SC2016 # apt expands it.
mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' "Release: $release" 'Component: main' | sed -n 1p)
[ -n "$mirror" ] || { echo "apt has no source for Debian $release: add one" >&2; exit 1; }

mkdir -p "$work/lists/partial" "$work/archives/partial"
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $suite main" >"$work/sources.list"
exec apt-get -qq -o "Dir::Etc::sourcelist=$work/sources.list" -o Dir::Etc::sourceparts=- -o "Dir::State::lists=$work/lists" \
    -o Dir::State::status=/dev/null -o "Dir::Cache=$work" -o Acquire::Languages=none -o "APT::Sandbox::User=$(id -un)" "$@"
