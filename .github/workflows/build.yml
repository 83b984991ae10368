# Tests each change, and keeps the files of a release for each tag vX.Y.Z.
name: build
on:
  push:
    branches: [main]
    tags: ["v[0-9]*"]
  pull_request:
permissions:
  contents: read
jobs:
  build:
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
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      - run: git config --global --add safe.directory "$PWD" && eng/test.sh
      - if: github.ref_type == 'tag'
        uses: azure/setup-helm@v4
      - if: github.ref_type == 'tag'
        run: eng/release.sh
      - if: github.ref_type == 'tag'
        uses: actions/upload-artifact@v4
        with:
          name: netcd-${{ github.ref_name }}
          path: artifacts/packages
