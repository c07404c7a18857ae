name: Release
on:
  push: {tags: ["v*"]}
permissions:
  contents: read
jobs:
  ci:
    uses: ./.github/workflows/ci.yml
  vulnerabilities:
    uses: ./.github/workflows/vulnerabilities.yml
  packages:
    # Native builds link Temurin's runtime. A cross build's, from Debian 13, needs glibc 2.38.
    strategy:
      matrix:
        include:
          - {arch: amd64, runner: ubuntu-24.04}
          - {arch: arm64, runner: ubuntu-24.04-arm}
    uses: ./.github/workflows/debian.yml
    with:
      runner: ${{ matrix.runner }}
      command: |
        testing/builds/release
        ./weft version | grep -F "weft ${GITHUB_REF_NAME#v} (" ||
          { echo "the tag does not match the version in pom.xml"; exit 1; }
      artifact: packages-${{ matrix.arch }}
      path: target/packages
  libraries:
    uses: ./.github/workflows/debian.yml
    with:
      command: |
        .ci/install --build-tools
        ./weft libraries -Dmaven.repo.local="$PWD/target/repository"
        mkdir -p target/libraries/io && cp -R target/repository/io/weft target/libraries/io
      artifact: packages-libraries
      path: target/libraries
  draft:
    needs: [ci, vulnerabilities, packages, libraries]
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    defaults:
      run: {working-directory: packages-amd64}
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - uses: actions/download-artifact@v8
        with: {pattern: packages-*}
      - name: Merge the architectures
        run: |
          mv ../packages-arm64/*{arm64,aarch64}.* .
          version=${GITHUB_REF_NAME#v}
          for sbom in ../packages-arm64/*.cdx.json; do
            mv "$sbom" "$(basename "${sbom/$version/$version-arm64}")"
          done
      - name: Sign the RPMs, and build the repositories
        run: |
          [ -n "$KEY" ] || { echo "::error::set the secret RPM_SIGNING_KEY (see CONTRIBUTING.md)"; exit 1; }
          gpg --batch --import <<<"$KEY"
          [ -n "$URL" ] || { echo "::error::set the variable REPOSITORY_URL (see CONTRIBUTING.md)"; exit 1; }
          sudo apt-get update && sudo apt-get install -y apt-utils createrepo-c rpm
          key=$(gpg --list-secret-keys --with-colons | awk -F : '$1 == "fpr" { print $10; exit }')
          ../packaging/repositories "$key" "$URL" .
          tar -cf repository.tar repository && rm -r repository
          ../packaging/central-bundle "$key" maven-central.zip --repository ../packages-libraries
        env:
          URL: ${{ vars.REPOSITORY_URL }}
          KEY: ${{ secrets.RPM_SIGNING_KEY }}
      - run: gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --draft --verify-tag ./*
        env:
          GH_TOKEN: ${{ github.token }}
