# shellcheck shell=bash
# Lets .ci/run skip a costly stage whose inputs have already passed on this machine.

# Git pathspecs. A stage's inputs are all files except these, so a new file counts by default.
tests='*/src/test/* */src/fixtures/* testing/java testing/resources'
prose='*.md docs design'
declare -A not_inputs=(
  [lint]="$prose"
  [libraries]="$prose lab chaos kubernetes"
  [stock]="$prose $tests"
  [api]="$prose $tests"
  [seeds]="$prose $tests"
)

# Covers the files, committed or not, and the machine with its kernel, JDK and packages.
digest_inputs() ( # STAGE
  read -ra excluded <<<"${not_inputs[$1]}"
  GIT_INDEX_FILE=$(mktemp -u)
  export GIT_INDEX_FILE
  trap 'rm -f "$GIT_INDEX_FILE"' EXIT
  git add --all -- . "${excluded[@]/#/:!}" && tree=$(git write-tree) || exit
  {
    echo "$tree"
    uname -a
    cat /etc/machine-id "$JAVA_HOME/release" "$WEFT_QEMU_KERNEL/vmlinuz" 2>&1 || true
    type -P mvn | xargs -r realpath || true
    dpkg-query --show
  } | sha256sum
)

unless_passed() { # STAGE COMMAND...
  local record=$WEFT_CACHE/passed/$1 inputs
  if [ -z "${not_inputs[$1]:-}" ]; then
    "${@:2}"
    return
  fi
  inputs=$(digest_inputs "$1")
  if [ "$(cat "$record" 2>/dev/null)" = "$inputs" ]; then
    echo "$1 is skipped: the same inputs passed on this machine at $(date -r "$record" '+%F %T'); remove $record to run it"
    return
  fi
  ("${@:2}")
  # A file that was edited meanwhile may not be the one that passed.
  [ "$(digest_inputs "$1")" != "$inputs" ] || install -D /dev/stdin "$record" <<<"$inputs"
}
