package io.weft.chaos.cluster;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes a process's writes fail as on a full disk, using RLIMIT_FSIZE.
 *
 * @param pid the process's ID in its own PID namespace
 * @param inside the prefix that runs a command in that namespace
 */
public record FileSizeLimit(String pid, List<String> inside) {
  /** Copies the list. */
  public FileSizeLimit {
    inside = List.copyOf(inside);
  }

  /**
   * Imposes or lifts the file size limit.
   *
   * @throws ApiException if the process has exited, or prlimit(1) is missing
   */
  public void set(boolean full) {
    List<String> command = new ArrayList<>(inside);
    command.addAll(List.of("prlimit", "--pid", pid, full ? "--fsize=0:" : "--fsize=unlimited:"));
    if (ShortCommand.exitCode(command) != 0) {
      throw new ApiException(ErrorKind.REFUSED, "cannot set the file size limit of process " + pid);
    }
  }
}
