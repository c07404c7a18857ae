# shellcheck shell=sh disable=SC2154
# "./weft package". The launcher sources this file and supplies its variables and functions.
# It lays out target/dist under target/packaging; the plugins in packages.xml then archive that.

# shellcheck source=/dev/null
. "$home/node/src/main/packaging/install.sh"

# Not derived with jdeps, which would add java.desktop for optional code in libraries.
runtime_modules=java.base,java.logging,java.management,java.naming,java.sql,java.xml
runtime_modules=$runtime_modules,jdk.httpserver,jdk.management,jdk.naming.dns,jdk.net,jdk.unsupported

package_usage() {
  cat <<EOF
Usage: ./weft package [--out DIR] [--revision N] [--base IMAGE] [FORMAT...]
Build packages for this machine's architecture, with a Java runtime, SBOMs and checksums.

      FORMAT         tar, deb, rpm, image, or kubernetes for the DaemonSet's image (default: all).
      --out DIR      Output directory (default: target/packages).
      --revision N   Revision of the .deb and .rpm; raise it to upgrade within a version (default: 1).
      --base IMAGE   Base image with glibc, from the local Docker engine
                     (default: this machine's glibc, BusyBox and iptables).

Example:
  ./weft package deb
EOF
}

step() { # FUNCTION ARGUMENT...: runs it with "set -e" and logs its output
  (set -e; "$@") >>"$work/log" 2>&1
  # shellcheck disable=SC2181 # in a condition, "set -e" would be ignored
  [ $? -eq 0 ] ||
    fail 5 "packaging failed: $(grep -m 1 'ERROR.*[a-z]' "$work/log" || tail -n 1 "$work/log") (full log: $work/log)"
}

cached() { # NAME KEY FUNCTION: runs the function, unless it last succeeded with the same key
  [ "$(cat "$work/$1.key" 2>/dev/null)" != "$2" ] || return 0
  rm -rf "$work/$1.key" "${work:?}/$1"
  mkdir "$work/$1"
  step "$3" "$work/$1"
  echo "$2" >"$work/$1.key"
}

digest() { find "$@" -type f -exec cksum {} + | sort | sha256sum; }

plugin() { # MAVEN_ARGUMENT...
  pom=$home/packaging/packages.xml run_maven -Drevision="$version" -Dpackage.revision="$revision" \
    -Ddeb.arch="$deb_arch" -Drpm.arch="$arch" "$@"
}

link_runtime() { # DIR [MODULE]
  "$jdk/bin/jlink" -J-XX:TieredStopAtLevel=1 --add-modules "$runtime_modules${2:+,$2}" \
    --strip-java-debug-attributes --no-header-files --no-man-pages --output "$1/linked"
  cp -RL "$1/linked" "$1/jre" # the plugins do not keep symbolic links
  rm -rf "$1/linked"
}

list_dependencies() {
  run_maven org.cyclonedx:cyclonedx-maven-plugin:makeBom
  cp "$home/chaos/target/bom.json" "$1"
  cp "$home/kubernetes/target/bom.json" "$1/weft-kubernetes.json"
}

sbom() { # PACKAGE PREFIX [PURL...]: completes Maven's list from what is really in the prefix
  mkdir -p "$2/share/doc/$1"
  known=$work/dependencies/$1.json
  [ -f "$known" ] || known=$work/dependencies/bom.json
  "$jdk/bin/java" -XX:TieredStopAtLevel=1 -cp "$dist/lib/*" "$home/packaging/Sbom.java" \
    "$known" "$@" >"$2/share/doc/$1/sbom.cdx.json"
}

# weft-raft-engine contains these, patched.
embedded_libraries() {
  atomix=$(sed -n 's|.*<atomix.version>\(.*\)<.*|\1|p' "$home/pom.xml")
  sed -n "s|.*<artifactId>\(atomix-.*\)<.*|pkg:maven/io.atomix/\1@$atomix|p" \
    "$home/overlay/raft-engine/pom.xml" | sort -u
}

lay_out() {
  stage "$1/weft"
  cd "$1" || return
  cp -R "$work/runtime/jre" weft/lib/weft
  mkdir -p weft-tools/lib/weft/lib
  for jar in weft/lib/weft/lib/*.jar; do
    tr ' ' '\n' <"$dist/agent-jars" | grep -qxF "${jar##*/}" || mv "$jar" weft-tools/lib/weft/lib
  done
  # shellcheck disable=SC2046
  sbom weft weft $(embedded_libraries)
  sbom weft-tools weft-tools
  for name in weft weft-tools; do
    cp "$home/LICENSE" "$name/share/doc/$name/copyright"
  done
  chmod -R u=rwX,go=rX .
}

build_tar() {
  for name in weft weft-tools; do # both unpack into one directory
    tar -C "$work/tree" --sort=name --owner=0 --group=0 --numeric-owner --mtime=2026-01-01T00:00Z \
      --transform "s|^$name|weft-$version|" -czf "$1/$name-$version-linux-$deb_arch.tar.gz" "$name"
  done
}

build_deb() { plugin jdeb:jdeb@weft jdeb:jdeb@weft-tools; }

build_rpm() { plugin de.dentrassi.maven:rpm:rpm@weft de.dentrassi.maven:rpm:rpm@weft-tools; }

# shellcheck source=image/image.sh
. "$home/packaging/image/image.sh"

package_options() {
  out=$home/target/packages revision=1 base='' formats=''
  while [ $# -gt 0 ]; do
    option=$1
    shift
    case $option in
      --*=*) set -- "${option#*=}" "$@" && option=${option%%=*} ;;
    esac
    case $option in
      -h | --help) package_usage && exit 0 ;;
      tar | deb | rpm | image | kubernetes) formats="$formats $option" && continue ;;
      --out) out=${1:-} ;;
      --revision) revision=${1:-} ;;
      --base) base=${1:-} ;;
      *) fail 2 "unknown format or option '$option' (see './weft package --help')" ;;
    esac
    [ -n "${1:-}" ] || fail 2 "$option needs a value (see './weft package --help')"
    shift
  done
  case $revision in
    *[!0-9]*) fail 2 "--revision must be a number, not '$revision'" ;;
  esac
  formats=${formats:-tar deb rpm image kubernetes}
}

package_command() {
  package_options "$@"
  arch=$(uname -m)
  case $arch in
    x86_64) deb_arch=amd64 ;;
    aarch64) deb_arch=arm64 ;;
    *) fail 5 "packages are built on x86_64 or aarch64, not on $arch: use './weft install'" ;;
  esac
  case $formats in *image* | *kubernetes*) check_image_tools ;; esac
  find_maven
  ensure_built
  umask 022
  work=$home/target/packaging
  { mkdir -p "$work" "$out" 2>/dev/null && [ -w "$work" ] && [ -w "$out" ]; } ||
    fail 4 "cannot write to $out or $work: run as their owner, or choose another --out"
  exec 8>"$work/lock"
  flock 8
  : >"$work/log"
  version=$(sed -n 's|^  <version>\(.*\)<.*|\1|p' "$home/pom.xml")

  echo "weft: packaging (log: target/packaging/log)..." >&2
  cached runtime "$(digest "$jdk/release") $runtime_modules" link_runtime
  cached dependencies "$(digest "$home/pom.xml" "$home"/*/pom.xml "$home"/*/*/pom.xml)" list_dependencies
  inputs=$(digest "$dist/lib" "$dist/kubernetes" "$home/weft" "$home/packaging" "$home/node/src/main/packaging" "$jdk/release")
  cached tree "$inputs" lay_out
  for name in weft weft-tools; do
    step cp "$work/tree/$name/share/doc/$name/sbom.cdx.json" "$out/$name-$version.cdx.json"
  done
  for format in $formats; do
    variant=$revision
    case $format in image | kubernetes) variant=$(base_digest) ;; esac
    cached "$format" "$inputs $variant" "build_$format"
    for file in "$work/$format"/weft*; do
      step cp "$file" "$out/"
      echo "$out/${file##*/}"
    done
  done
  (cd "$out" && find . -maxdepth 1 -type f -name 'weft[-_]*' -printf '%P\0' | sort -z | xargs -0 sha256sum >SHA256SUMS) ||
    fail 5 "cannot write $out/SHA256SUMS: check the free space"
}
