# shellcheck shell=bash
# Settings shared by the CI scripts, which source this file from the repository root.

# 0.7.0: the baseline of the upgrade tests and of the Java API check.
export RELEASE=666d2e867
export WEFT_CACHE=${WEFT_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/weft}
export WEFT_RELEASED=$WEFT_CACHE/release-$RELEASE/weft
export WEFT_QEMU_KERNEL=${WEFT_QEMU_KERNEL:-$WEFT_CACHE/qemu}
export HOST_SOFTWARE=$WEFT_CACHE/host-software
export CLUSTER_PROGRAMS=$WEFT_CACHE/cluster-programs
export PODMAN5_ROOT=$WEFT_CACHE/podman5
export GO_SPIFFE=$WEFT_CACHE/go-spiffe
export JDK21=$WEFT_CACHE/jdk21
export PATH="$WEFT_CACHE/bin:$PATH:/usr/sbin:/sbin"

say() { printf '\n== [%(%T)T] %s\n' -1 "$*"; }

fail() {
  printf '%s: %s\n' "$0" "$*" >&2
  exit 1
}

# For single plugin goals; builds go through ./weft, which explains these flags.
maven() {
  MAVEN_OPTS="-XX:TieredStopAtLevel=1 --sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED ${MAVEN_OPTS:-}" \
    mvn -B -ntp -q -Daether.connector.resumeDownloads=false "$@"
}

find_jdk() {
  local jdk
  for jdk in "${JAVA_HOME:-}" /usr/lib/jvm/*; do
    if [ -x "$jdk/bin/javac" ] && grep -qsE '^JAVA_VERSION="(2[5-9]|[3-9][0-9])' "$jdk/release"; then
      export JAVA_HOME=$jdk
      return
    fi
  done
  fail "no JDK 25 found in JAVA_HOME or /usr/lib/jvm: install one (for example Temurin 25)"
}
find_jdk
