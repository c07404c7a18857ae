name: Tools
description: Installs what .ci/install expects to find.
runs:
  using: composite
  steps:
    - uses: actions/setup-java@v6
      with: {distribution: temurin, java-version: 25, cache: maven}
    - uses: actions/setup-node@v7
      with: {node-version: 26}
    - uses: mamba-org/setup-micromamba@v3
      with: {micromamba-binary-path: /usr/local/bin/micromamba, init-shell: none}
    - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      shell: bash
