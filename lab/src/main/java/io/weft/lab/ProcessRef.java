package io.weft.lab;

import io.weft.linux.ffi.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Identifies a process despite PID reuse, by its start time (field 22 of /proc/PID/stat). */
public record ProcessRef(int pid, long startTicks) {
  public static final int SIGKILL = 9;
  public static final int SIGTERM = 15;
  public static final int SIGCONT = 18;
  public static final int SIGSTOP = 19;

  public enum Condition {
    RUNNING,
    STOPPED,
    GONE
  }

  public static Optional<ProcessRef> of(long pid) {
    return stat(pid).map(fields -> new ProcessRef((int) pid, Long.parseLong(fields[19])));
  }

  /** The process's current state. A zombie counts as gone. */
  public Condition condition() {
    Optional<String[]> fields = stat(pid);
    if (fields.isEmpty() || Long.parseLong(fields.get()[19]) != startTicks) {
      return Condition.GONE;
    }
    return switch (fields.get()[0]) {
      case "Z", "X" -> Condition.GONE;
      case "T", "t" -> Condition.STOPPED;
      default -> Condition.RUNNING;
    };
  }

  /** Sends a signal; false if the process has exited. */
  public boolean signal(int signal) {
    return condition() != Condition.GONE && Processes.tryKill(pid, signal) == 0;
  }

  /** The fields of /proc/PID/stat from the third, the state. */
  private static Optional<String[]> stat(long pid) {
    try {
      String text = Files.readString(Path.of("/proc", Long.toString(pid), "stat"));
      // The name is parenthesized and may contain any character.
      return Optional.of(text.substring(text.lastIndexOf(')') + 2).split(" ", -1));
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
