#!/bin/sh
# Runs the checks that eng/test.sh leaves out, and ends with one table. docs/dev/testing.md describes them. Needs root and Debian.
#   eng/check.sh --quick [--release COMMIT] [CHECK...]      compares with the last release, before a change of the server lands
#   eng/check.sh [--exhaustive] [CHECK...]                  checks a release; also needs micromamba
# --list prints what would run. A check that has passed is not repeated while its inputs are the same, and a long one while the version is,
# except with --again. So the same command resumes a run. The logs and results are in artifacts/checks.
exec /usr/bin/python3 -B "$(dirname "$0")/checks/runner/main.py" "$@"
