package io.weft.chaos.cluster;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A detached shell that cleans up after this process, if their pipe closes without a message. */
public final class Guard implements AutoCloseable {
  private static final String SCRIPT =
      "trap '' INT TERM HUP; read -r word; [ \"$word\" = done ] || exec \"$@\"";

  private final Process shell;

  private Guard(Process shell) {
    this.shell = shell;
  }

  /**
   * Starts a guard that runs a Java program after this process exits.
   *
   * @param main the program's main class, on this process's class path
   */
  @SuppressWarnings("StartProcessWithoutWait")
  public static Guard runs(Class<?> main, String... arguments) {
    List<String> command =
        new ArrayList<>(
            List.of(
                "setsid",
                "sh",
                "-c",
                SCRIPT,
                "weft-chaos-guard",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                main.getName()));
    command.addAll(List.of(arguments));
    try {
      return new Guard(
          new ProcessBuilder(command)
              .directory(Path.of("/").toFile())
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start());
    } catch (IOException e) {
      throw new ApiException(
          ErrorKind.REFUSED, "cannot start the cluster's guard: " + e.getMessage(), e);
    }
  }

  /** Cancels the guard, once the caller has cleaned up itself. */
  @Override
  public void close() {
    try (OutputStream pipe = shell.getOutputStream()) {
      pipe.write("done\n".getBytes(StandardCharsets.US_ASCII));
    } catch (IOException e) {
      return; // closed before: it has heard it
    }
  }
}
