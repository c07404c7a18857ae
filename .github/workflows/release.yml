name: Release
on:
  push: {tags: ["v*"]}
permissions:
  contents: read
jobs:
  ci:
    uses: ./.github/workflows/ci.yml
  packages:
    uses: ./.github/workflows/debian.yml
    with:
      command: |
        .ci/install
        ./weft version | grep -F "weft ${GITHUB_REF_NAME#v} (" ||
          { echo "the tag does not match the version in pom.xml"; exit 1; }
        ./weft package --arch arm64
        ./weft package --arch amd64
      artifact: packages
      path: target/packages
  draft:
    needs: [ci, packages]
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with: {name: packages}
      - run: gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --draft --verify-tag ./*
        env:
          GH_TOKEN: ${{ github.token }}
