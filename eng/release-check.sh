#!/bin/sh
# Runs what a release needs beyond eng/test.sh, and ends with one table. Needs root, Debian and micromamba.
#   eng/release-check.sh [--exhaustive] [--again] [--list] [CHECK...]      default: all; docs/dev/testing.md describes them
# A check that has passed is not repeated while its inputs are the same, and a long one while the version is. So the same command resumes
# a run. The logs and results are in artifacts/release-check.
exec /usr/bin/python3 -B "$(dirname "$0")/release-check/main.py" "$@"
