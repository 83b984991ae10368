name: set up
description: Installs the SDK and the tools of the tests into a Debian 12 container.
inputs:
  release:
    description: Whether to install helm and micromamba too.
    default: "false"
runs:
  using: composite
  steps:
    - uses: actions/setup-dotnet@v4
      with:
        global-json-file: global.json
    - uses: actions/setup-node@v4
      with:
        node-version: 26
    - if: inputs.release == 'true'
      uses: azure/setup-helm@v4
    - if: inputs.release == 'true'
      uses: mamba-org/setup-micromamba@v2
      with:
        micromamba-binary-path: /usr/local/bin/micromamba
        init-shell: none
    - run: git config --global --add safe.directory "$PWD" && eng/install-test-tools.sh && eng/tools/etcd35.sh && eng/tools/azurite.sh
      shell: sh
