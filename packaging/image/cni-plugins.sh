# shellcheck shell=sh disable=SC2154
# The standard CNI plugins of the Kubernetes image. They run on the node, so their glibc comes along.

cni_package=containernetworking-plugins

cni_directory() {
  for directory in "$sysroot/usr/lib/cni" "$sysroot/usr/libexec/cni"; do
    [ ! -x "$directory/loopback" ] || [ ! -x "$directory/portmap" ] || { echo "$directory" && return; }
  done
  return 1
}

check_cni_plugins() {
  case $(package_manager) in zypper | pacman | apk) suggested=cni-plugins ;; *) suggested=$cni_package ;; esac
  [ "$arch" != "$(uname -m)" ] || cni_directory >/dev/null ||
    fail 5 "the Kubernetes image needs the standard CNI plugins; skip it with './weft package tar deb rpm image', or run: $(package_install_command "$suggested")"
}

cni_files() {
  set -- "$(cni_directory)/loopback" "$(cni_directory)/portmap"
  printf '%s\n' "$@"
  if [ -n "$sysroot" ]; then
    find "$sysroot/usr/lib/$arch-linux-gnu" -name 'ld-linux*' -o -name libc.so.6 -o -name libresolv.so.2
  else
    printf '%s\n' "$@" /bin/sh | libraries # the shell supplies a loader even if the plugins are static
  fi
}

cni_packages() { # as package URLs
  if [ -n "$sysroot" ]; then
    sed -En "s,^($cni_package|libc6)@,pkg:deb/debian/&,p" "$sysroot/packages"
  else
    cni_files | owning_packages
  fi
}

add_cni_plugins() { # PREFIX
  cni_files | xargs -d '\n' install -Dt "$1/lib/weft/cni"
  mv "$1"/lib/weft/cni/ld-* "$1/lib/weft/cni/ld.so"
}
