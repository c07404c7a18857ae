# shellcheck shell=sh disable=SC2154
# The image formats of package.sh. Jib adds Weft to a base image, which by default is assembled
# from this machine's files, so that the build needs neither a registry nor a Docker engine.

check_image_tools() {
  PATH=$PATH:/usr/sbin:/sbin
  busybox=busybox
  [ "$(package_manager)" != apt-get ] || busybox='busybox-static'
  { command -v busybox && command -v iptables; } >/dev/null ||
    fail 5 "the image needs BusyBox and iptables; skip it with './weft package tar deb rpm', or run: $(package_install_command $busybox iptables)"
  [ -z "$base" ] || base_digest >/dev/null 2>&1 ||
    fail 5 "the base image $base is not available: run 'docker pull $base'"
  [ -z "$base" ] || [ "$(docker image inspect --format '{{.Architecture}}' -- "$base")" = "$deb_arch" ] ||
    fail 5 "the base image $base is not for $deb_arch: run 'docker pull --platform linux/$deb_arch $base'"
}

base_programs() {
  command -v busybox
  # The agent uses whichever backend the host's Docker does.
  for program in iptables ip6tables; do
    for backend in '' -nft -legacy; do
      command -v "$program$backend" || continue
      command -v "$program$backend-save" || true
    done
  done
  command -v nft || true # for "weft explain" and "weft report"
  find /usr/lib/xtables /usr/lib64/xtables /usr/lib/*/xtables -name 'lib[xi]*.so' 2>/dev/null || true
}

base_files() {
  base_programs
  { base_programs && find "$work/runtime/jre" -name '*.so'; } | libraries
}

libraries() { # of the programs that standard input lists
  xargs -d '\n' ldd 2>/dev/null | grep -vF "$work" | sed -n 's|^[^/]*\(/[^ ]*\) (0x.*|\1|p' | sort -u
}

base_digest() {
  if [ -n "$base" ]; then
    docker image inspect --format '{{.Id}}' -- "$base"
  elif [ -n "$sysroot" ]; then
    sha256sum <"$sysroot/packages"
  else
    base_files | xargs cat | sha256sum
  fi
}

base_packages() { # as package URLs
  [ -n "$base" ] || { default_base_packages; return; }
  echo "pkg:docker/${base%:*}@$(base_digest)"
  default_base_packages | sed -n '\|/busybox|p'
}

default_base_packages() {
  [ -z "$sysroot" ] || { sed '/^openjdk/d; /^containernetworking/d; s|^|pkg:deb/debian/|' "$sysroot/packages" && return; }
  base_files | owning_packages
}

owning_packages() { # of the files that standard input lists
  # shellcheck source=/dev/null
  vendor=$(. /etc/os-release && echo "$ID")
  if [ -f /etc/debian_version ]; then
    # dpkg may know a file by its path from before the /usr merge.
    # shellcheck disable=SC2016
    xargs realpath | sed 'p; s|^/usr||' | xargs dpkg -S 2>/dev/null | grep -v '^diversion' |
      sed 's/: .*//' | sort -u | xargs dpkg-query -Wf "pkg:deb/$vendor/"'${Package}@${Version}\n'
  elif command -v rpm >/dev/null; then
    xargs realpath | xargs rpm -qf --qf "pkg:rpm/$vendor/%{NAME}@%{VERSION}-%{RELEASE}\n" |
      grep '^pkg:' | sort -u
  fi
}

busybox_path() { # in the base
  if [ -n "$sysroot" ]; then echo /usr/bin/busybox; else command -v busybox; fi
}

copy_base_files() { # into the current directory
  for file in $(base_files); do
    real=$(realpath "$file")
    install -D "$real" ".$real"
    [ -e ".$file" ] || { mkdir -p ".${file%/*}" && ln -sr ".$real" ".$file"; }
  done
  [ ! -d /usr/lib/locale/C.utf8 ] || cp -RL --parents /usr/lib/locale/C.utf8 .
}

assemble_base() ( # writes base.tar, in the format of "docker save"
  mkdir base && cd base || exit
  mkdir -p etc/weft root run tmp usr/bin usr/lib usr/lib64 usr/sbin var/lib
  chmod 1777 tmp
  ln -s usr/bin usr/lib usr/lib64 usr/sbin .
  ln -s ../run var/run
  if [ -n "$sysroot" ]; then copy_sysroot; else copy_base_files; fi
  for applet in $(busybox --list); do
    [ "$applet" = busybox ] || ln -s "$(busybox_path)" "usr/bin/$applet"
  done
  # Jib cannot write hard links, and would store the plugin twice.
  install -D ../root/usr/lib/cni/weft usr/lib/cni/weft
  mkdir usr/lib/netavark && ln usr/lib/cni/weft usr/lib/netavark
  rm ../root/usr/lib/cni/weft ../root/usr/lib/netavark/weft
  echo 'root:x:0:0:root:/root:/bin/sh' >etc/passwd
  echo 'root:x:0:' >etc/group
  echo 'hosts: files dns' >etc/nsswitch.conf
  tar --sort=name --owner=0 --group=0 --numeric-owner --mtime=@1 -cf ../layer.tar -- *
  cd .. || exit
  printf '{"architecture":"%s","os":"linux","config":{},"rootfs":{"type":"layers","diff_ids":["sha256:%s"]}}' \
    "$deb_arch" "$(sha256sum layer.tar | cut -c 1-64)" >config.json
  echo '[{"Config":"config.json","Layers":["layer.tar"]}]' >manifest.json
  tar -cf base.tar manifest.json config.json layer.tar
)

# Supplies the commands that another base lacks. Jib cannot write symbolic links.
add_busybox() {
  install -D "$sysroot$(busybox_path)" root/opt/busybox/busybox
  for applet in $(busybox --list); do
    [ "$applet" = busybox ] || echo '#!/opt/busybox/busybox' >"root/opt/busybox/$applet"
  done
}

# Docker before 25 loads an OCI archive only if it also has Docker's own manifest.
add_docker_manifest() { # ARCHIVE NAME
  blobs() { tar -xOf "$1" "$2" | grep -o 'sha256:[0-9a-f]*' | sed 's|sha256:|blobs/sha256/|'; }
  parts=$(blobs "$1" "$(blobs "$1" index.json)" | sed 's/.*/"&"/' | paste -sd ,)
  echo "[{\"Config\":${parts%%,*},\"RepoTags\":[\"$2:$version\"],\"Layers\":[${parts#*,}]}]" >manifest.json
  tar --owner=0 --group=0 --numeric-owner --mtime=@1 -rf "$1" manifest.json
}

# containerd imports a short name as it is, but looks a pod's image up by its full name.
add_containerd_name() { # ARCHIVE NAME
  tar -xf "$1" index.json
  sed -i "s|\"annotations\":{|&\"io.containerd.image.name\":\"docker.io/library/$2:$version\",|" index.json
  tar --delete -f "$1" index.json
  tar --owner=0 --group=0 --numeric-owner --mtime=@1 -rf "$1" index.json
}

build_image() {
  mkdir "$1/root"
  cp -R "$work/tree/weft" "$1/root/usr"
  write_image "$1" weft
}

# Adds the Kubernetes client and the standard CNI plugins.
build_kubernetes() {
  mkdir "$1/root"
  cp -R "$work/tree/weft" "$1/root/usr"
  cp -R "$dist/kubernetes" "$1/root/usr/lib/weft"
  rm "$1/root/usr/share/doc/weft/sbom.cdx.json" "$1/root/usr/share/doc/weft/NOTICE"
  add_cni_plugins "$1/root/usr"
  write_image "$1" weft-kubernetes "$(cni_packages)"
}

write_image() { # DIR NAME [PACKAGE_URLS]
  cd "$1" || return
  mkdir -p "$work/maven/classes"
  # Nobody reads the manual in a container, and BusyBox's shell loads no completions.
  (cd root/usr/share && rm -rf doc/weft/html weft/docs man bash-completion fish zsh)
  cp "$home/packaging/image/entrypoint" root/usr/bin/weft-entrypoint
  # shellcheck disable=SC2046
  sbom "$2" root/usr $(embedded_libraries) $({ base_packages; echo "${3:-}"; } | sort -u)
  cp "root/usr/share/doc/$2/sbom.cdx.json" "$2-$version$cross-image.cdx.json"
  if [ -n "$base" ]; then
    add_busybox
    from=docker://$base
  else
    assemble_base
    from=tar://$1/base.tar
  fi
  archive=$1/$2-$version-linux-$deb_arch.oci.tar
  plugin jib:buildTar -Djib.from.image="$from" -Djib.outputPaths.tar="$archive" \
    -Dimage.name="$2" -Dimage.root="$1/root" \
    -Djib.baseImageCache="$1/cache" -Djib.applicationCache="$1/cache" -Djib.disableUpdateChecks=true
  add_docker_manifest "$archive" "$2"
  add_containerd_name "$archive" "$2"
  rm -rf root base cache base.tar layer.tar
}
