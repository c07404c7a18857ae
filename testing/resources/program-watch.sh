# shellcheck shell=bash
# Reports a missing program at the moment at which a test's process tries to run it. ProgramWatch
# gives each command a directory, $PROGRAM_WATCH, which is last on its PATH. Bash sources this file
# through BASH_ENV. So do the shims and the stubs, which are POSIX scripts.

# Also ends the command's processes, which could wait for the program or keep a pipe open.
report_missing() { # PROGRAM
  echo "$1" >>"$PROGRAM_WATCH/.missing"
  echo "$1: not found" >&2
  trap '' TERM
  # shellcheck disable=SC2046 # one word for each process
  kill $(command -p grep -lszxF "PROGRAM_WATCH=$PROGRAM_WATCH" /proc/[0-9]*/environ | command -p cut -d / -f 3) 2>/dev/null
  exit 127
}

# A wrapper such as timeout has no hook for a missing program, and only it knows which argument is
# the program. So each argument that could be one gets a stub, which runs if the search reaches it.
add_stubs() { # ARGUMENT...
  for candidate; do
    case $candidate in
      '' | [!A-Za-z]* | *[!A-Za-z0-9._+-]*) ;;
      *) [ -h "$PROGRAM_WATCH/$candidate" ] || command -p ln -s ../stub "$PROGRAM_WATCH/$candidate" 2>/dev/null || true ;;
    esac
  done
}

# Dash has no hook either. Bash's POSIX mode would ignore BASH_ENV; these options come close to it.
run_bash_as_sh() { # ARGUMENT...
  command -v bash >/dev/null || report_missing bash
  exec bash +B -O xpg_echo -O inherit_errexit "$@"
}

# The rest is for bash, unless it runs as /bin/sh.
[ -n "${BASH_VERSION:-}" ] && ! shopt -qo posix || return 0

command_not_found_handle() {
  unset -f command_not_found_handle
  report_missing "$1"
}

# "exec PROGRAM" bypasses that hook. A function in its place would undo the redirections of
# "exec 3>FILE", so the function exists only while the next command is of the first kind.
# shellcheck disable=SC2317 # bash calls it
watch_exec() {
  case $BASH_COMMAND in
    'exec '[!0-9\<\>\&\{]*) exec() { add_stubs "$@" && builtin exec "$@"; } ;;
    *) unset -f exec ;;
  esac
}
set -o functrace
trap watch_exec DEBUG
