# Fails if a shipped Java library or the plugin's Go version has a published vulnerability.
name: Vulnerabilities
on:
  schedule: [cron: 43 4 * * *]
  pull_request: {paths: ["**/pom.xml"]}
  workflow_call:
  workflow_dispatch:
permissions:
  contents: read
jobs:
  sboms:
    uses: ./.github/workflows/debian.yml
    with:
      command: testing/builds/release kubernetes
      artifact: sboms
      path: target/packages/*.cdx.json
  scan:
    needs: sboms
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/download-artifact@v8
        with: {name: sboms}
      # Each build takes Debian's current packages, whose open advisories have no fix to apply.
      - run: |
          mkdir libraries
          for sbom in *.cdx.json; do
            jq 'del(.dependencies) | .components |= map(select(.purl | test("^pkg:(maven|golang)/")))' "$sbom" >"libraries/$sbom"
          done
      - uses: google/osv-scanner-action/osv-scanner-action@v2.8.1
        with:
          scan-args: |-
            --recursive
            ./libraries
