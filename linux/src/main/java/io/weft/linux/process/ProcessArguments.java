package io.weft.linux.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Reads a command line. {@link ProcessHandle.Info} omits argv[0], and truncates the rest. */
public final class ProcessArguments {
  private ProcessArguments() {}

  /**
   * The arguments of the process at {@code /proc/PID}, from argv[0], which is empty for a zombie.
   * Any process may have bytes there that are not UTF-8, so those are replaced and not refused.
   */
  public static List<String> of(Path process) throws IOException {
    String all = new String(Files.readAllBytes(process.resolve("cmdline")), StandardCharsets.UTF_8);
    return List.of((all.endsWith("\0") ? all.substring(0, all.length() - 1) : all).split("\0", -1));
  }
}
