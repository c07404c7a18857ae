# shellcheck shell=bash
# CPU accounting for .ci/run. Agents and Docker engines detach from the test that starts them, so
# only a cgroup sees their time. These cgroups have no controllers, and do not affect scheduling.

cgroups=$(awk '$3 == "cgroup2" { print $2; exit }' /proc/mounts)

# Moves the calling shell to the stage's cgroup. CpuTimeListener recognizes the name.
enter_cgroup() { # STAGE
  mkdir -p "$cgroups/weft-ci-$$-$1"
  echo "$BASHPID" >"$cgroups/weft-ci-$$-$1/cgroup.procs"
}

# Prints the stage's CPU seconds, and removes its cgroup unless a process is still in it.
leave_cgroup() { # STAGE
  awk '$1 == "usage_usec" { printf "%d\n", $2 / 1e6 }' "$cgroups/weft-ci-$$-$1/cpu.stat"
  find "$cgroups/weft-ci-$$-$1" -depth -type d -exec rmdir {} + 2>/dev/null || true
}

# Includes containers, which leave their stage's cgroup.
machine_cpu_seconds() {
  awk -v ticks="$(getconf CLK_TCK)" '$1 == "cpu" { printf "%d\n", ($2 + $3 + $4 + $7 + $8) / ticks }' /proc/stat
}

costliest_classes() { # FILE... of CpuTimeListener
  printf '%7s %9s  %s\n' 'CPU s' 'elapsed s' class
  awk -F '\t' '{ cpu[$3] += $1; elapsed[$3] += $2 }
    END { for (class in cpu) printf "%7.0f %9.0f  %s\n", cpu[class], elapsed[class], class }' "$@" |
    sort -rn | sed -n 1,20p
}
