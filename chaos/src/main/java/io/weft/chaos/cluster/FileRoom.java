package io.weft.chaos.cluster;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.util.ArrayList;
import java.util.List;

/**
 * How much room a process has for its files. It is taken by the limit that setrlimit(2) calls
 * RLIMIT_FSIZE: nothing else on this machine loses any, and writes fail as they do on a full disk.
 *
 * @param pid its number where the command runs
 * @param inside what a command begins with that is to run there
 */
public record FileRoom(String pid, List<String> inside) {
  /** Copies the list. */
  public FileRoom {
    inside = List.copyOf(inside);
  }

  /**
   * Takes it all, or gives it back.
   *
   * @throws ApiException when the process is not there, or prlimit(1) is not
   */
  public void set(boolean full) {
    List<String> command = new ArrayList<>(inside);
    command.addAll(List.of("prlimit", "--pid", pid, full ? "--fsize=0:" : "--fsize=unlimited:"));
    if (ShortCommand.exitCode(command) != 0) {
      throw new ApiException(ErrorKind.REFUSED, "cannot set the file size limit of process " + pid);
    }
  }
}
