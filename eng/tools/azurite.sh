#!/bin/sh
# Installs Azurite, Microsoft's emulator of Azure Storage, into eng/tools/azurite/node_modules for the tests. Does nothing when it is there.
set -eu
cd "$(dirname "$0")/azurite"
[ ! -e node_modules/.package-lock.json ] || [ -n "$(find package-lock.json -newer node_modules/.package-lock.json)" ] || exit 0
npm ci --ignore-scripts --no-audit --no-fund --loglevel error
