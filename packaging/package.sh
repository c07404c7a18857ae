# shellcheck shell=sh disable=SC2154
# "./weft package". The launcher sources this file and supplies its variables and functions.
# It lays out target/dist under target/packaging; the plugins in packages.xml then archive that.

# shellcheck source=/dev/null
. "$home/node/src/main/packaging/install.sh"

# Not derived with jdeps, which would add java.desktop for optional code in libraries.
runtime_modules=java.base,java.logging,java.management,java.naming,java.net.http,java.sql,java.xml
runtime_modules=$runtime_modules,jdk.httpserver,jdk.management,jdk.naming.dns,jdk.net,jdk.unsupported
# jrt-fs.jar only lets the tools of another JDK read this runtime.
unused_files='**.debuginfo,**/jrt-fs.jar,**/classlist'
# Half a megabyte of the XML parser's messages, in languages that the launcher never selects.
unused_resources='regex:/java\.xml/.*_[a-z]{2}(_[A-Z]{2})?\.(class|properties)'

package_usage() {
  cat <<EOF
Usage: ./weft package [--arch ARCH] [--jmods DIR] [--out DIR] [--revision N] [--base IMAGE]
                      [--require-plugin] [FORMAT...]
Build packages with a Java runtime, SBOMs and checksums.

      FORMAT         tar, deb, rpm, image, or kubernetes for the DaemonSet's image (default: all).
      --arch ARCH    amd64 or arm64 (default: this machine's).
      --jmods DIR    JDK $needed modules for the runtime (default: this JDK's, or Debian's for another ARCH).
      --out DIR      Output directory (default: target/packages).
      --revision N   Revision of the .deb and .rpm; raise it to upgrade within a version (default: 1).
      --base IMAGE   Base image with glibc, from the local Docker engine
                     (default: this machine's glibc, BusyBox and iptables).
      --require-plugin
                     Fail without Go, instead of leaving out the plugin for CNI and podman.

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
    -Ddeb.arch="$deb_arch" -Drpm.arch="$arch" -Dwork="$work" -Dglibc="$(minimum_glibc)" "$@"
}

minimum_glibc() {
  find "$work/runtime/jre" -name '*.so' -exec grep -aoh 'GLIBC_2[.0-9]*' {} + | cut -c 7- | sort -V | tail -n 1
}

link_runtime() { # DIR
  "$jdk/bin/jlink" -J-XX:TieredStopAtLevel=1 --add-modules "$runtime_modules" \
    ${jmods:+--module-path "$jmods"} --strip-java-debug-attributes --no-header-files --no-man-pages \
    --exclude-files "$unused_files" --exclude-resources "$unused_resources" --output "$1/linked"
  cp -RL "$1/linked" "$1/jre" # the plugins do not keep symbolic links
  rm -rf "$1/linked"
  [ "$(od -An -j 18 -N 1 -t u1 "$1/jre/bin/java")" -eq "$elf_machine" ] ||
    { echo "ERROR: ${jmods:-$jdk} is not for $deb_arch: correct --jmods or --arch" && return 1; }
}

list_dependencies() {
  run_maven org.cyclonedx:cyclonedx-maven-plugin:makeBom
  cp "$home/chaos/target/bom.json" "$1"
  cp "$home/kubernetes/target/bom.json" "$1/weft-kubernetes.json"
}

compile_generator() {
  "$jdk/bin/javac" -J-XX:TieredStopAtLevel=1 -proc:none -cp "$dist/lib/*" -d "$1" "$home"/packaging/*.java
}

sbom() { # PACKAGE PREFIX [PURL...]: writes the SBOM and the NOTICE for what is really in the prefix
  mkdir -p "$2/share/doc/$1"
  known=$work/dependencies/$1.json
  [ -f "$known" ] || known=$work/dependencies/bom.json
  "$jdk/bin/java" -XX:TieredStopAtLevel=1 ${jmods:+-DotherJdk=true} -Dlicenses="$home/packaging/licenses" \
    -Dsysroot="$sysroot" -cp "$work/generator:$dist/lib/*" Sbom \
    "$known" "$@" >"$2/share/doc/$1/sbom.cdx.json"
}

# The plugin contains Go's library, and weft-raft-engine a patched Atomix.
embedded_libraries() {
  [ -z "$go_version" ] || echo "pkg:golang/stdlib@$go_version"
  atomix=$(sed -n 's|.*<atomix.version>\(.*\)<.*|\1|p' "$home/pom.xml")
  sed -n "s|.*<artifactId>\(atomix-.*\)<.*|pkg:maven/io.atomix/\1@$atomix|p" \
    "$home/overlay/raft-engine/pom.xml" | sort -u
}

lay_out() {
  stage "$1/weft" "$plugin_file" "$site"
  cd "$1" || return
  cp -R "$work/runtime/jre" weft/lib/weft
  mkdir -p weft-tools/lib/weft/lib
  for jar in weft/lib/weft/lib/*.jar; do
    case ${jar##*/} in weft-lab-*) continue ;; esac # for "weft demo"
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
# shellcheck source=image/cni-plugins.sh
. "$home/packaging/image/cni-plugins.sh"
# shellcheck source=cross.sh
. "$home/packaging/cross.sh"

package_options() {
  out=$home/target/packages revision=1 base='' formats='' arch=$(uname -m) jmods='' sysroot='' require_plugin=no
  while [ $# -gt 0 ]; do
    option=$1
    shift
    case $option in
      --*=*) set -- "${option#*=}" "$@" && option=${option%%=*} ;;
    esac
    case $option in
      -h | --help) package_usage && exit 0 ;;
      tar | deb | rpm | image | kubernetes) formats="$formats $option" && continue ;;
      --require-plugin) require_plugin=yes && continue ;;
      --arch) arch=${1:-} ;;
      --jmods) jmods=$(realpath -m -- "${1:-.}") ;;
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
  [ -z "$jmods" ] || [ -f "$jmods/java.base.jmod" ] ||
    fail 2 "$jmods has no java.base.jmod: give --jmods the jmods directory of a JDK $needed"
}

find_go() { # sets go_version, which is empty if the plugin is left out
  PATH=$PATH:/usr/local/go/bin
  go_version=$(go env GOVERSION 2>/dev/null | sed 's/^go//; s/ .*//; /^1\.1[67]\b/d') # empty before 1.16
  [ -z "$go_version" ] || return 0
  case $require_plugin$formats in
    yes* | *kubernetes*) fail 5 "the CNI plugin needs Go 1.18 or newer to build; run: $(go_install_command)" ;;
  esac
  left_out='the plugin for CNI and podman'
  [ -n "$formats" ] || left_out="$left_out, and the Kubernetes image"
}

package_command() {
  package_options "$@"
  case $arch in
    x86_64 | amd64) arch=x86_64 deb_arch=amd64 elf_machine=62 ;;
    aarch64 | arm64) arch=aarch64 deb_arch=arm64 elf_machine=183 ;;
    "$(uname -m)") fail 5 "there are no packages for $arch: use './weft install'" ;;
    *) fail 2 "--arch must be amd64 or arm64, not '$arch'" ;;
  esac
  find_go
  formats=${formats:-tar deb rpm image${go_version:+ kubernetes}}
  case $formats in *image* | *kubernetes*) check_image_tools ;; esac
  case $formats in *kubernetes*) check_cni_plugins ;; esac
  find_maven
  ensure_built
  umask 022
  cross=
  [ "$arch" = "$(uname -m)" ] || cross=-$deb_arch
  work=$home/target/packaging$cross
  { mkdir -p "$work" "$out" 2>/dev/null && [ -w "$work" ] && [ -w "$out" ]; } ||
    fail 4 "cannot write to $out or $work: run as their owner, or choose another --out"
  exec 8>"$work/lock"
  flock 8
  : >"$work/log"
  version=$(project_version)

  echo "weft: packaging (log: target/packaging$cross/log)..." >&2
  [ -z "$cross" ] || prepare_cross_build
  cached runtime "$(digest "$jdk/release" ${jmods:+"$jmods"}) $runtime_modules $unused_files $unused_resources" link_runtime
  cached dependencies "$(digest "$home/pom.xml" "$home"/*/pom.xml "$home"/*/*/pom.xml)" list_dependencies
  cached generator "$(digest "$jdk/release" "$home"/packaging/*.java)" compile_generator
  plugin_file=$plugin_missing
  if [ -n "$go_version" ]; then
    plugin_file=$work/plugin
    step "$home/runtimes/plugin/build" "$plugin_file" "$deb_arch"
  fi
  site=
  if command -v mdbook >/dev/null && command -v python3 >/dev/null; then
    site=$work/site
    step "$home/packaging/site" "$site"
  fi
  inputs=$(digest ${site:+"$site"} "$home/docs" "$plugin_file" "$dist/lib" "$dist/kubernetes" "$home/weft" "$home/packaging" "$home/node/src/main/packaging" "$work/runtime.key")
  cached tree "$inputs" lay_out
  for name in weft weft-tools; do
    step cp "$work/tree/$name/share/doc/$name/sbom.cdx.json" "$out/$name-$version$cross.cdx.json"
  done
  for format in $formats; do
    variant=$revision
    case $format in image | kubernetes) variant=$(base_digest) ;; esac
    [ "$format" != kubernetes ] || variant="$variant $(cni_packages)"
    cached "$format" "$inputs $variant" "build_$format"
    for file in "$work/$format"/weft*; do
      step cp "$file" "$out/"
      echo "$out/${file##*/}"
    done
  done
  (cd "$out" && find . -maxdepth 1 -type f -name 'weft[-_]*' -printf '%P\0' | sort -z | xargs -0 sha256sum >SHA256SUMS) ||
    fail 5 "cannot write $out/SHA256SUMS: check the free space"
  [ -n "$site" ] || echo "weft: left out the manual's HTML pages, which need mdBook and Python; 'weft help manual' works." >&2
  [ -n "$go_version" ] || echo "weft: left out $left_out; Docker is fully supported." \
    "For the rest, install Go 1.18 or newer and package again: $(go_install_command)" >&2
}
