name: CI
on:
  push: {branches: [main]}
  pull_request:
  workflow_call:
permissions:
  contents: read
jobs:
  ci:
    uses: ./.github/workflows/debian.yml
    with:
      command: .ci/run
      artifact: ci-logs
      path: |
        target/ci
        target/reports
