# Runs a command as root on Debian 12, with the full Git history.
name: Debian
on:
  workflow_call:
    inputs:
      command: {type: string, required: true}
      artifact: {type: string, required: true}
      path: {type: string, required: true}
      runner: {type: string, default: ubuntu-24.04}
permissions:
  contents: read
jobs:
  run:
    runs-on: ${{ inputs.runner }}
    container:
      image: buildpack-deps:bookworm-scm
      # The tests nest namespaces and Docker engines, whose overlays cannot lie on an overlay.
      options: --privileged --init --cgroupns host
      volumes: [/tmp, "/lib/modules:/lib/modules:ro"]
    steps:
      - uses: actions/checkout@v7
        with: {fetch-depth: 0, persist-credentials: false}
      - uses: ./.github/actions/tools
      - run: bash -ec "$COMMAND"
        env:
          COMMAND: ${{ inputs.command }}
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: ${{ inputs.artifact }}
          path: ${{ inputs.path }}
