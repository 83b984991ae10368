# Tests each change, runs the release check each week, and keeps the files of a release for each tag vX.Y.Z.
name: build
on:
  push:
    branches: [main]
    tags: ["v[0-9]*"]
  pull_request:
  schedule:
    - cron: "17 1 * * 6"
  workflow_dispatch:
permissions:
  contents: read
concurrency:
  group: ${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true
jobs:
  unit:
    strategy:
      fail-fast: false
      matrix:
        system: [ubuntu-24.04, windows-2025, macos-15]
    runs-on: ${{ matrix.system }}
    continue-on-error: ${{ matrix.system != 'ubuntu-24.04' }} # The tests have run only on Linux.
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      - run: dotnet test

  system:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # The tests need Debian 12, root, and the right to make namespaces.
    container:
      image: buildpack-deps:bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: ./.github/actions/set-up
      - run: eng/test.sh
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-results
          path: artifacts/test-results

  release-check:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        checks: # Together they take longer than a job may.
          - packages random disasters simulator recover soak chaos backup large-backup alerts
          - replace upgrade last-release capacity load-search operator-search client-runtimes etcd-e2e old-linux wine
          - kubernetes kubernetes-soak node compose burst tenants full undo
    container:
      image: buildpack-deps:bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
          fetch-depth: 0 # Earlier releases are built from the history.
      - uses: ./.github/actions/set-up
        with:
          release: "true"
      - run: eng/check.sh --exhaustive ${{ matrix.checks }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: release-check-${{ strategy.job-index }}
          path: artifacts/checks

  release:
    if: github.ref_type == 'tag'
    needs: [unit, system]
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    container:
      image: buildpack-deps:bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: ./.github/actions/set-up
        with:
          release: "true"
      - run: eng/release.sh
      - uses: actions/upload-artifact@v4
        with:
          name: netcd-${{ github.ref_name }}
          path: artifacts/packages
