# shellcheck shell=sh disable=SC2154
# "./weft test". The launcher sources this file and supplies its variables and functions.

test_log=$home/target/weft-test.log
# What --skipped runs: the tests, then the tags to exclude.
to_rerun=$home/target/weft-test.skipped
# The tests that used a program, which CI runs again on a machine with fewer.
program_tests=$home/target/weft-test.programs

test_usage() {
  cat <<EOF
Usage: ./weft test [--all | --skipped | --affected [BASE]] [--verbose] [MAVEN_ARGUMENT...]
Run the quick test suite. Tests that lack a privilege or a program are skipped and listed.
  --all             Also run the tests tagged 'ci' and 'slow'.
  --skipped         Run only the tests that the last run skipped.
  --affected        Run the slow tests that a change affects. See './weft test --affected --help'.
  --verbose         Show Maven's output, which is also in target/weft-test.log.
  -Dtest=CLASS      Run one test class, whatever its tags. Implies --verbose.
  -pl MODULE -am    Build and test one module and its dependencies.
EOF
}

# SkipListener's lines: count, class, reason and method.
records() { cat "$home"/*/target/"$1" "$home"/*/*/target/"$1" 2>/dev/null; }

skips() { records skipped-tests.txt; }

# Turns such lines into a value for -Dtest.
select_tests() { awk -F '\t' '{ print $2 ($4 == "" ? "" : "#" $4) }' | sort -u | paste -s -d , -; }

# A shell loop, because mawk buffers its input.
show_progress() {
  count=0 shown=0 erase=''
  [ ! -t 1 ] || erase='\r\033[K'
  while IFS= read -r line; do
    case $line in
      '[INFO] Building Weft '*'['*/*']')
        line=${line#*Building }
        printf '%b[%s %s\n' "$erase" "${line##*[}" "${line%% [0-9]*}"
        ;;
      '['*'] Tests run: '[0-9]*' -- in '*)
        number=${line#*Tests run: }
        count=$((count + ${number%%[!0-9]*}))
        case $line in *'<<<'*) printf '%bFAILED: %s\n' "$erase" "${line##* in }" ;; esac
        if [ -n "$erase" ]; then
          printf '%b  %d tests, %s' "$erase" "$count" "${line##*.}"
        elif [ "$count" -ge $((shown + 200)) ]; then
          echo "  $count tests"
          shown=$count
        fi
        ;;
    esac
  done
  printf '%b' "$erase"
}

show_skipped() {
  skips | awk -F '\t' '
    {
      sub(/.*\./, "", $2)
      if (!($3 in count)) order[++reasons] = $3
      count[$3] += $1
      if (!seen[$3, $2]++) classes[$3] = classes[$3] " " $2
    }
    END { for (i = 1; i <= reasons; i++) printf "skipped %d: %s\n   %s\n", count[order[i]], order[i], classes[order[i]] }'
}

# A test stops at its first missing program, so this names every one that is missing.
show_install_command() {
  skips | grep -q 'needs the program ' || return 0
  manager=$(package_manager)
  packages=$(
    grep -v '^#' "$home/testing/resources/optional-programs.txt" | while read -r program apt dnf zypper pacman apk; do
      command -v "$program" >/dev/null ||
        case $manager in
          dnf) echo "$dnf" ;;
          zypper) echo "$zypper" ;;
          pacman) echo "$pacman" ;;
          apk) echo "$apk" ;;
          *) echo "$apt" ;;
        esac
    done | sort -u | xargs
  )
  [ -z "$packages" ] ||
    printf 'To install the missing programs and run those tests:\n    %s && ./weft test --skipped\n' \
      "$(package_install_command "$packages")"
}

# Adds up Surefire's totals for each module. Fails if a test failed or a test JVM was lost.
show_total() {
  awk -v skipped="$(skips | awk '{ sum += $1 } END { print sum + 0 }')" '
    /^\[[A-Z]+\] Tests run: .*Skipped: [0-9]+(, Flakes: [0-9]+)?$/ { passed += $4 - $6 - $8 - $10; failed += $6 + $8 }
    /^\[ERROR\] .*(There are test failures|timeout in the fork|error in the forked process|forked VM terminated|SurefireBooterForkException)/ { broken = 1 }
    END {
      if (broken && !failed) failed = 1
      printf "weft: %d passed, %d failed, %d skipped\n", passed, failed, skipped
      exit failed > 0
    }' "$test_log"
}

# Maven's log may have been reformatted or redirected.
reports_have_failures() {
  find "$home"/*/target/surefire-reports "$home"/*/*/target/surefire-reports -name 'TEST-*.xml' \
    -newer "$home/target/tests-started" -exec grep -lE '^<testsuite .* (failures|errors)="[1-9]' {} + 2>/dev/null | grep -q .
}

show_failures() {
  sed -n -e '/^\[ERROR\] \(Failures\|Errors\):/,/^\[[A-Z]*\] Tests run:/{p;d;}' -e '/<<< \(FAILURE\|ERROR\)/d' \
    -e '/^\[ERROR\] To see the full/q' -e '/^\[ERROR\] ./p' -e '/^\[WARNING\] .*\(\.java:\|\.class\|annotation\)/p' "$test_log" | cut -c 1-400 | head -n 100
  echo "weft: the run FAILED; the full log is $test_log"
}

# Trades memory for CPU time: Maven and the test JVMs are short-lived, and load many classes.
memory_flags() {
  printf '%s' '-XX:MetaspaceSize=256m'
  ! grep -qsE '\[(always|madvise)]' /sys/kernel/mm/transparent_hugepage/enabled ||
    printf ' %s' '-XX:+UseTransparentHugePages'
}

# The tests of lab and chaos run the launcher's build. This guess only saves time: a test that finds
# the build outdated rebuilds it.
needs_launcher_build() { # MAVEN_ARGUMENT...
  case " $* " in
    *' -DskipTests '*) return 1 ;;
    *' -pl '*) case " $* " in *[\ ,-]lab[\ ,]* | *[\ ,-]chaos[\ ,]* | *[\ ,-]kubernetes[\ ,]*) ;; *) return 1 ;; esac ;;
  esac
  for arg; do
    case $arg in
      -Dtest=*)
        printf '%s\n' "${arg#*=}" | tr , '\n' | sed 's/[#$].*//; s/\.java$//; s|.*[./]||' |
          xargs -I {} find "$home/lab/src/test" "$home/chaos/src/test" -name {}.java | grep . >/dev/null
        return
        ;;
    esac
  done
}

test_command() { # [OPTION...] MAVEN_ARGUMENT...
  # shellcheck source=/dev/null
  case " $* " in *' --affected '*) . "$home/testing/affected/command.sh" && affected_command "$@"; return ;; esac
  all=no rerun=no filter=show_progress excluded=ci,slow selection=''
  for arg; do
    shift
    case $arg in
      --all) all=yes excluded='' && continue ;;
      --skipped) rerun=yes && continue ;;
      --verbose) filter='cat' && continue ;;
      -h | --help) test_usage && return 0 ;;
      -Dtest=*) filter='cat' excluded='' ;;
      -Dgroups=*) excluded='' ;;
      -q | --quiet) continue ;; # it would hide the totals
    esac
    set -- "$@" "$arg"
  done
  find_maven
  PATH=$PATH:/usr/sbin:/sbin
  [ "$all" = no ] || set -- -DexcludedGroups= "$@"
  if [ "$rerun" = yes ]; then
    [ -f "$to_rerun" ] || fail 2 "no run has finished yet: run ./weft test first"
    read -r selection excluded <"$to_rerun"
    [ -n "$selection" ] || { echo "weft: the last run skipped no test" && return 0; }
    set -- "-Dtest=$selection" "-DexcludedGroups=$excluded" "$@"
  fi
  # Only the quick suite shortens randomized tests; see Tries.java.
  [ -n "$excluded" ] || export PROPERTY_SCALE="${PROPERTY_SCALE-1}"
  # The quick tests start few agents, so every module can use both JVMs.
  [ -z "$excluded" ] || set -- -DforkCount=2 "$@"
  case " $*" in
    *" -T"* | *" --threads"*) ;;
    *) [ "$all" = yes ] || set -- -T 2 "$@" ;; # the data plane's tests mostly wait
  esac
  { mkdir -p "$home/target" && touch "$home/target/tests-started"; } 2>/dev/null ||
    fail 5 "cannot write to $home/target: run the tests as the owner of this checkout"
  rm -f "$home"/*/target/*-tests.txt "$home"/*/*/target/*-tests.txt "$test_log.status"

  ! needs_launcher_build "$@" || ensure_built background
  echo "weft: building and testing (log: target/weft-test.log)..."
  {
    MAVEN_OPTS="$(memory_flags) ${MAVEN_OPTS:-}"
    # One failure must not hide those of later modules.
    run_maven verify -Dmaven.test.failure.ignore=true "-Dtest.jvm.extra=$(memory_flags)" "$@" 2>&1
    echo $? >"$test_log.status"
  } | tee "$test_log" | $filter
  wait
  code=$(cat "$test_log.status") || code=1
  if ! total=$(show_total) || reports_have_failures; then
    case " $*" in *" -Dmaven.test.failure.ignore=true"*) ;; *) code=1 ;; esac
  fi
  if [ "$code" -eq 0 ] || [ "$rerun" = no ]; then
    selection=$(skips | select_tests)
    echo "${selection:+$selection $excluded}" >"$to_rerun"
  fi
  [ "$rerun" = yes ] || records program-tests.txt | select_tests >"$program_tests"

  show_skipped
  show_install_command
  [ "$code" -eq 0 ] || show_failures
  # Maven must tolerate modules without a match, so it would also accept a mistyped name.
  case "$code $total $*" in
    "0 weft: 0 passed, 0 failed, 0 skipped"*" -Dtest="*) fail 2 "no test matches -Dtest; check the class name" ;;
  esac
  echo "$total"
  return "$code"
}
