# Read by the launcher, whose words (fail, home, dist, train, ensure_built, checkout) it uses:
# "weft install" and "weft uninstall". What an installation made is written down in
# PREFIX/lib/weft/{installed,files}, so that its removal takes that and nothing else.

install_usage() {
  cat <<EOF
Usage: ./weft install [--prefix DIR]
       ./weft uninstall [--prefix DIR]
Install this checkout's build or unpacked tarball, or remove an installation. Install again to upgrade.

      --prefix DIR   Installation prefix (default: /usr/local, or an installed weft's own prefix).

Installed files:
  DIR/bin/weft    the command; if installed from a checkout, it needs a JDK $needed
  DIR/lib/weft    its libraries
  DIR/lib/cni     the CNI plugin; DIR/lib/netavark has the one for podman 5; a checkout needs Go for both
  DIR/lib         the systemd unit, the group, sysctl and network manager settings
  DIR/share       man pages, shell completions, and the manual for 'weft help'
Neither command changes /etc/weft or /var/lib/weft.

Example:
  ./weft install --prefix /usr
EOF
}

not_there() {
  fail 4 "cannot write to $prefix: run as root, or choose another --prefix"
}

make_directory() { # DIR: makes it, and writes down what was not there
  [ ! -d "$1" ] || return 0
  make_directory "$(dirname "$1")"
  mkdir "$1" 2>/dev/null || not_there
  made="$made$1
"
}

put() { # FILE TARGET MODE: replaces the target in one step
  make_directory "$(dirname "$2")"
  rm -f "$2.new" 2>/dev/null
  cp "$1" "$2.new" 2>/dev/null && chmod "$3" "$2.new" && mv "$2.new" "$2" || not_there
}

# The files outside lib/weft, relative to the prefix. 0.1.0 kept no list.
installed_files() {
  cat "$prefix/lib/weft/files" 2>/dev/null ||
    printf '%s\n' bin/weft lib/systemd/system/weft.service lib/sysusers.d/weft.conf
}

plugin_missing=$home/node/src/main/packaging/plugin-missing

go_install_command() {
  if [ "$(package_manager)" = apt-get ]; then package_install_command golang-go; else package_install_command go; fi
}

# Without Go, everything else is still installed. An older plugin works with a newer agent.
build_plugin() { # sets plugin_file
  plugin_file=$scratch/plugin
  errors=$("$home/runtimes/plugin/build" "$plugin_file" 2>&1) && return
  plugin_file=$prefix/lib/cni/weft outcome=upgraded
  [ -f "$plugin_file" ] && ! cmp -s "$plugin_file" "$plugin_missing" || plugin_file=$plugin_missing outcome=installed
  echo "weft: the plugin for CNI and podman is not $outcome ($(echo "$errors" | tail -n 1));" \
    "install again with Go 1.18 or newer: $(go_install_command)" >&2
}

stage() ( # DIR PLUGIN [SITE]: lays out this checkout's build as a prefix, for installations and packages alike
  packaging=$home/node/src/main/packaging
  install -D "$home/weft" "$1/bin/weft" && cd "$1" &&
    install -Dm 644 "$packaging/install.sh" lib/weft/install.sh &&
    install -Dm 644 "$packaging/systemd/weft.service" lib/systemd/system/weft.service &&
    install -Dm 644 "$packaging/systemd/weft.sysusers.conf" lib/sysusers.d/weft.conf &&
    mkdir -p share/weft && cp -R "$packaging/monitoring" "$packaging/weft.schema.json" share/weft &&
    cp -R "$packaging/lib/." lib && cp -R "$dist/lib" lib/weft || exit
  install -D "$2" lib/cni/weft && install -D "$2" lib/netavark/weft || exit
  [ ! -d "$home/docs" ] || (cd "$home" && find docs '(' -name '*.md' -o -name '*.json' ')' -exec cp --parents -t "$1/share/weft" {} +) || exit
  [ -z "${3:-}" ] || { mkdir -p share/doc/weft && cp -R "$3" share/doc/weft/html; } || exit
  [ ! -f "$dist/agent-jars" ] || cp "$dist/agent-jars" lib/weft || exit
  "$jdk/bin/java" $short_flags $common_flags -cp "$dist/lib/*" io.weft.node.cli.ShareFiles share >/dev/null &&
    find . -path ./lib/weft -prune -o -type f -print | cut -c 3- | sort >lib/weft/files &&
    chmod -R u=rwX,go=rX .
)

do_install() {
  if [ "$checkout" = yes ]; then
    ensure_built
    scratch=$(mktemp -d) || fail 5 "cannot create a temporary directory: check TMPDIR"
    trap 'rm -rf "$scratch"' EXIT
    tree=$scratch/tree
    build_plugin
    stage "$tree" "$plugin_file" || fail 5 "cannot lay out the installation in $tree: check its free space"
  else
    tree=$(dirname "$home")
    [ ! -f "$dist/installed" ] && [ "$tree" != /usr ] && ! [ "$tree" -ef "$prefix" ] ||
      fail 2 "this weft is already installed; run 'install' from a source checkout or an unpacked tarball"
  fi
  umask 022 # whoever uses the command reads the libraries
  marker=$prefix/lib/weft/installed
  files=$(cat "$tree/lib/weft/files")
  former=
  [ ! -f "$marker" ] || former=$(installed_files)
  for file in $files lib/weft; do
    [ ! -e "$prefix/$file" ] || printf '%s\n' $former ${former:+lib/weft} | grep -qxF "$file" ||
      fail 5 "$prefix/$file exists but was not created by 'weft install': remove it, or choose another --prefix"
  done
  made=$(cat "$marker" 2>/dev/null; echo .)
  made=${made%.}
  make_directory "$prefix/lib/weft"
  touch "$marker" 2>/dev/null || not_there
  rm -rf "$prefix/lib/weft/weft.jsa" "$prefix/lib/weft/unsigned" "$prefix/lib/weft/cache"
  for part in lib jre agent-jars install.sh files; do
    target=$prefix/lib/weft/$part
    rm -rf "$target.new"
    [ ! -e "$tree/lib/weft/$part" ] || cp -R "$tree/lib/weft/$part" "$target.new" 2>/dev/null || not_there
    rm -rf "$target"
    [ ! -e "$target.new" ] || mv "$target.new" "$target" || not_there
  done
  for file in $(printf '%s\n' $former | grep -vxFf "$tree/lib/weft/files"); do
    rm -f "$prefix/$file"
  done
  for file in $files; do
    put "$tree/$file" "$prefix/$file" u=rwX,go=rX
  done
  sed -i "s|/usr/bin/weft|$prefix/bin/weft|" "$prefix/lib/systemd/system/weft.service" || not_there
  printf '%s' "$made" >"$marker" || not_there
  "$prefix/bin/weft" prepare 2>/dev/null || true
  printf 'weft: installed in %s\n' "$prefix"
}

# An agent leaves a process that keeps a port open, encrypts or resolves; each is named after its command's place.
end_port_holders() {
  place=$(cd "$prefix/bin" 2>/dev/null && pwd -P) || return 0
  for found in $(grep -lsF -e /weft-esp-port/ -e /weft-policy/ -e /weft-dns/ -e -Dweft.encryptor= -e -Dweft.standby= /proc/[0-9]*/cmdline); do
    tr '\0' '\n' 2>/dev/null <"$found" | head -n 2 |
      grep -qxF -e "$place/weft-esp-port/sleep" -e "$place/weft-policy/sleep" -e "$place/weft-dns/sh" \
        -e "-Dweft.encryptor=$place" -e "-Dweft.standby=$place" || continue
    found=${found#/proc/}
    kill "${found%/cmdline}" 2>/dev/null || true
  done
}

do_uninstall() {
  marker=$prefix/lib/weft/installed
  [ -f "$marker" ] || fail 1 "there is no installation in $prefix"
  made=$(cat "$marker")
  [ -w "$prefix/lib/weft" ] || not_there
  # After "weft down", Docker may have networks that only this command can remove.
  if grep -qs 'Weft is down' /etc/docker/plugins/weft.json &&
    { [ "$(command -v weft)" = "$prefix/bin/weft" ] || grep -qsa -e "$prefix/.*--stand-i[n]" /proc/[0-9]*/cmdline; }; then
    "$prefix/bin/weft" down --uninstall >/dev/null || true
  fi
  end_port_holders
  for file in $(installed_files); do
    rm -f "$prefix/$file" 2>/dev/null || not_there
  done
  rm -rf "$prefix/lib/weft" 2>/dev/null || not_there
  # The deepest first; what others have put something into stays.
  printf '%s\n' "$made" | sort -r | while IFS= read -r directory; do
    [ -z "$directory" ] || rmdir "$directory" 2>/dev/null || true
  done
  printf 'weft: removed from %s\n' "$prefix"
}

install_command() { # install|uninstall ARGS...
  what=$1
  shift
  if [ -f "$dist/installed" ]; then prefix=$(dirname "$home"); else prefix=/usr/local; fi
  while [ $# -gt 0 ]; do
    case $1 in
      -h | --help) install_usage; exit 0 ;;
      --prefix=?*) prefix=${1#--prefix=} ;;
      --prefix)
        [ $# -ge 2 ] || fail 2 "--prefix needs a directory (see 'weft $what --help')"
        prefix=$2
        shift
        ;;
      *) fail 2 "'$1' is not an option of $what (see 'weft $what --help')" ;;
    esac
    shift
  done
  case $prefix in
    /*) ;;
    *) prefix=$PWD/$prefix ;;
  esac
  prefix=${prefix%/}
  case $prefix in
    *[!A-Za-z0-9._/+-]*) fail 2 "the prefix $prefix may contain only letters, digits and . _ / + -" ;;
  esac
  "do_$what"
}
