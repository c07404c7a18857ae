package io.weft.chaos.image;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * What an engine builds the agents' image from, on any base that has a Java 25: the jars, the
 * command that starts them, and the tools that faults need. Changes with every build.
 */
final class AppLayer {
  /** Raised when this class writes other content from the same inputs. */
  static final String FORM = "app-4";

  /** Where busybox stands: before the base's own tools, so that all bases have the same. */
  static final String TOOLS_DIRECTORY = "/usr/local/bin";

  /** Where a package puts the command; it finds the runtime and the jars from there. */
  private static final String LAUNCHER = "/usr/bin/weft";

  /** The folder of the context that becomes the image's root. */
  private static final String ROOT = "/root";

  /** The busybox tools that tests and people call in the image. */
  private static final List<String> TOOLS =
      List.of(
          "sh",
          "ash",
          "awk",
          "cat",
          "chmod",
          "cp",
          "cut",
          "date",
          "df",
          "dirname",
          "env",
          "find",
          "free",
          "grep",
          "head",
          "hostname",
          "id",
          "ip",
          "kill",
          "killall",
          "ln",
          "ls",
          "mkdir",
          "mv",
          "nc",
          "nohup",
          "nslookup",
          "pgrep",
          "ping",
          "ping6",
          "ps",
          "pwd",
          "readlink",
          "rm",
          "sed",
          "setsid",
          "sleep",
          "sort",
          "stat",
          "sync",
          "tail",
          "tee",
          "test",
          "timeout",
          "top",
          "touch",
          "tr",
          "true",
          "umask",
          "uname",
          "wc",
          "wget",
          "which",
          "xargs");

  private AppLayer() {}

  /** Writes the context of the build, a tar file. */
  static void write(String base, ImageContent content, Path file) throws IOException {
    try (LayerWriter context = new LayerWriter(file)) {
      context.text("Dockerfile", dockerfile(base), LayerWriter.MODE_FILE);
      context.directory(ROOT + "/etc/weft", LayerWriter.MODE_DIRECTORY);
      context.directory(ROOT + "/run/weft", LayerWriter.MODE_DIRECTORY);
      context.directory(ROOT + "/var/lib/weft", 0700);
      context.copy(content.busybox(), ROOT + TOOLS_DIRECTORY + "/busybox");
      for (String tool : TOOLS) {
        context.link(ROOT + TOOLS_DIRECTORY + "/" + tool, "busybox");
      }
      context.copy(content.launcher(), ROOT + LAUNCHER);
      for (Path jar : content.jars()) {
        context.copy(jar, ROOT + ImageContent.LIB + "/" + jar.getFileName());
      }
    }
  }

  /**
   * The archive of classes is made as an installation makes it, by the runtime that will read it.
   * Without one all works, but each command and each agent takes longer to start.
   */
  private static String dockerfile(String base) {
    return """
      FROM %1$s
      COPY %2$s/ /
      RUN weft version >/dev/null && { weft prepare >/dev/null 2>&1 || true; }
      ENTRYPOINT []
      CMD ["weft", "agent"]
      """
        .formatted(base, ROOT);
  }
}
