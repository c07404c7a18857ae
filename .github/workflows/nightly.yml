name: Nightly
on:
  schedule: [cron: 17 1 * * *]
  workflow_dispatch:
permissions:
  contents: read
jobs:
  nightly:
    strategy:
      fail-fast: false
      matrix:
        step: [tests, users, jdk, coverage, seeds, docker, parity, egress, kamal, systemd, stock, pods, builds, bench, planted, matrix, churn, soak]
    uses: ./.github/workflows/debian.yml
    with:
      # A hosted job ends after six hours.
      command: MATRIX_HOURS=5 LABS=4 .ci/nightly target/nightly ${{ matrix.step }}
      artifact: nightly-${{ matrix.step }}
      path: target/nightly
