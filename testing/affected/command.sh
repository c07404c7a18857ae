# shellcheck shell=sh disable=SC2154
# "./weft test --affected". test.sh sources this file; it and the launcher supply the variables and functions.

affected_usage() {
  cat <<EOF
Usage: ./weft test --affected [BASE | --paths PATH...] [--list] [--verbose] [-DNAME=VALUE...]
       ./weft test --affected --check
Run the slow tests that a change affects, according to testing/affected/map.txt.
A selected test that is skipped counts as not run, and the command exits 1.
  BASE              The change is the commits since HEAD left BASE, and the modified and untracked files.
                    Default: main. On main itself: its upstream branch, if it has one.
  --paths PATH...   Take these files or directories as the change. Needs no Git.
  --list            Print the tests and the further steps, and run nothing.
  --check           Check that the map covers every slow test and main source, and has no stale entry.
EOF
}

in_git() { git -C "$home" "$@"; }

default_base() {
  upstream=
  [ "$(in_git symbolic-ref -q HEAD)" != refs/heads/main ] || upstream=$(in_git rev-parse --abbrev-ref '@{upstream}' 2>/dev/null)
  for candidate in "$upstream" main origin/main; do
    ! in_git rev-parse -q --verify "$candidate^{commit}" >/dev/null 2>&1 || { echo "$candidate" && return; }
  done
  fail 2 "this clone has no branch main to compare with: name a base, as in './weft test --affected HEAD~1'"
}

changes_since() { # [BASE]
  command -v git >/dev/null ||
    fail 5 "Git is missing: name the changed files with --paths, or run: $(package_install_command git)"
  [ -e "$home/.git" ] || fail 2 "$home is not a Git checkout: name the changed files with --paths"
  head=$(in_git rev-parse --verify HEAD 2>&1) ||
    fail 2 "Git cannot read HEAD ($(echo "$head" | head -n 1)): repair the checkout, or name the changed files with --paths"
  base=${1:-$(default_base)} || exit
  in_git rev-parse -q --verify "$base^{commit}" >/dev/null 2>&1 ||
    fail 2 "the base '$base' is not a commit in this clone: name a branch, tag or commit, or put --paths before file names"
  fork=$(in_git merge-base "$base" HEAD) ||
    fail 2 "HEAD and '$base' have no common ancestor: name another base, or run 'git fetch --unshallow' in a shallow clone"
  echo "weft: comparing with $base ($(in_git rev-parse --short "$fork"))" >&2
  # Without --no-renames, Git would omit a renamed file's old path. A pipe would hide Git's exit status.
  list=$(mktemp) || exit 5
  trap 'rm -f "$list"' EXIT
  { in_git diff --name-only --no-renames -z "$fork" -- && in_git ls-files --others --exclude-standard -z; } >"$list" ||
    fail 5 "Git could not list the changes: repair the checkout, or name the changed files with --paths"
  tr '\0' '\n' <"$list"
}

checkout_path() { # PATH, relative to the current directory
  [ -e "$1" ] || fail 2 "$1 does not exist: name a file or directory of this checkout"
  path=$(realpath --relative-base="$home" -- "$1")
  case $path in /*) fail 2 "$1 is outside $home: name a file or directory of this checkout" ;; esac
  printf '%s\n' "$path"
}

select_affected() ( # CHECK CHANGED_PATHS: prints the lines of select.awk
  cd "$home" || exit
  {
    find . \( -name .git -o -name target -o -name node_modules \) ! -path '*/src/*' -prune -o -type f -print | sed 's|^\./|file |'
    printf '%s\n' "$2" | sed -n 's/^./changed &/p'
  } | awk -v check="$1" -f testing/affected/select.awk testing/affected/map.txt -
)

planned() { # KIND [FIELDS]
  printf '%s\n' "$plan" | grep "^$1" | cut -f "${2:-2}" | sort -u
}

show_list() { # HEADING, with the items as input
  awk -v heading="$1" 'NR == 1 { print heading } { print "    " $0 }'
}

selected_sources_contain() { # PATTERN
  planned test 4 | (cd "$home" && tr '\n' '\0' | xargs -0 grep -lE "$1") | grep -q .
}

# Takes over what .ci/install has fetched. The caller's own settings win.
use_ci_tools() {
  settings=$(cd "$home" && JAVA_HOME=$jdk bash -c '. .ci/env.sh && env' 2>/dev/null) || return 0
  cache=$(echo "$settings" | sed -n 's/^WEFT_CACHE=//p')
  while IFS='=' read -r variable value; do
    case $variable=$value in
      PATH=*) PATH=$value ;;
      *="$cache"/*) [ ! -e "$value" ] || env | grep -q "^$variable=." || export "$variable=$value" ;;
    esac
  done <<EOF
$(echo "$settings" | grep -E '^[A-Z0-9_]+=')
EOF
}

run_affected() { # MAVEN_ARGUMENT...
  # If the run ends early, an earlier run's results must not stand for it.
  rm -f "$home"/*/target/skipped-tests.txt "$home"/*/*/target/skipped-tests.txt
  planned test 2,3 | while read -r class module; do
    rm -f "$home/$module/target/surefire-reports/TEST-$class"[.\$]*xml
  done
  use_ci_tools
  modules=$(planned test 3 | paste -s -d , -)
  case ,$modules, in *,lab,* | *,chaos,*) ensure_built ;; esac # their tests run target/dist
  if [ -z "${WEFT_RELEASED:-}" ] && selected_sources_contain WEFT_RELEASED; then
    WEFT_RELEASED=$("$home/.ci/build-release") && export WEFT_RELEASED
  fi
  if [ -z "${KAMAL_PROGRAMS:-}" ] && [ -f "${cache:-}/kamal/complete" ] && selected_sources_contain KamalHosts; then
    export KAMAL_PROGRAMS="$cache/kamal" WEFT_DOCKER_ROOT="${WEFT_DOCKER_ROOT:-$cache/docker}" # as .ci/nightly left them
  fi
  # This word and weft.planted turn on tests that are otherwise skipped.
  [ ! -f "${WEFT_QEMU_KERNEL:-}/vmlinuz" ] || export WEFT_REQUIRE="${WEFT_REQUIRE:+$WEFT_REQUIRE,}qemu-agents"
  # One module at a time, because some tests need the machine to themselves.
  set -- "$home/weft" test -T 1 -pl "$modules" -am -Dgroups=slow -Dweft.planted=blocks \
    "-Dtest=$(planned test | paste -s -d , -)" "$@"
  if [ -z "${DOCKER_HOST:-}" ] && selected_sources_contain 'Needs\.docker' && privileged && command -v dockerd >/dev/null; then
    set -- "$home/.ci/with-docker" "$@"
  fi
  "$@"
}

# Prints each selected test that was skipped, and each selected class that ran no test.
not_run() {
  planned test 2,3 | while read -r class module; do
    skips | awk -F '\t' -v class="$class" '
      index($2 "$", class "$") == 1 { sub(/.*\./, "", $2); print $2 ($4 == "" ? "" : "#" $4) ": " $3; found = 1 }
      END { exit !found }' && continue
    grep -qs '<testcase' "$home/$module/target/surefire-reports/TEST-$class"[.\$]*xml ||
      echo "${class##*.}: it ran no slow test; see target/weft-test.log"
  done | uniq
}

show_remedies() { # NOT_RUN
  planned remedy 2,3 | while read -r class remedy; do
    ! echo "$1" | grep -q "^${class}[#:\$]" || echo "$class: $remedy"
  done | show_list 'Remedies:'
  echo "'.ci/install --nightly' installs the programs of the slow tests on Debian 12. Most of these tests need root."
}

affected_command() { # ARGUMENT...
  action=run named=no base='' changes=''
  for arg; do
    shift
    case $arg in
      --affected) ;;
      --list | --check) action=${arg#--} ;;
      --paths) named=yes ;;
      -h | --help) affected_usage && return 0 ;;
      -Dtest=* | -Dgroups=* | -DexcludedGroups=*) fail 2 "--affected chooses the tests itself: omit $arg" ;;
      -D?* | -P?* | -o | --offline | --verbose) set -- "$@" "$arg" ;;
      -*) fail 2 "--affected does not take $arg: see './weft test --affected --help'" ;;
      *)
        if [ "$named" = yes ]; then
          changes=$(printf '%s\n' "$changes" && checkout_path "$arg") || exit
        else
          [ -z "$base" ] || fail 2 "--affected takes one base, not '$base' and '$arg': put --paths before file names"
          base=$arg
        fi
        ;;
    esac
  done
  check=0
  if [ "$action" = check ]; then
    check=1
  elif [ "$named" = no ]; then
    changes=$(changes_since "$base") || exit
  elif [ -n "$base" ] || [ -z "$changes" ]; then
    fail 2 "--paths takes one or more paths, and no base: see './weft test --affected --help'"
  fi

  plan=$(select_affected "$check" "$changes") || fail 5 "cannot read testing/affected: restore that directory"
  if planned error | sed 's/^/weft: /' | grep . >&2; then return 1; fi
  [ "$action" != check ] || { echo "weft: the map is complete and has no stale entry" && return 0; }

  planned idle | show_list 'No slow test covers:'
  planned test 2,5 | sed 's/^[^[:space:]]*\.//' | sort | awk -F '\t' '{ printf "%-30s %s\n", $1, $2 }' |
    show_list 'Slow tests, and what selects them:'
  status=0 missed=''
  if [ -z "$(planned test)" ]; then
    echo "weft: the change selects no slow test"
  elif [ "$action" = run ]; then
    (run_affected "$@") || status=1
    missed=$(not_run)
  fi
  planned step | show_list 'Further steps, which this command does not run:'
  [ -n "$missed" ] || return "$status"
  printf '%s\n' "$missed" | show_list 'NOT RUN:'
  show_remedies "$missed"
  echo "weft: FAILED, because selected tests did not run"
  return 1
}
