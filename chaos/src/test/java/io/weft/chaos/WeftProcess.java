package io.weft.chaos;

import io.weft.node.cli.WeftMain;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** {@code weft} as a process of its own, for tests that end it or change its classes. */
final class WeftProcess {
  /** That of the tests. */
  static final String CLASS_PATH = System.getProperty("java.class.path");

  private WeftProcess() {}

  /** The command up to a word like "chaos"; a list that may be added to. */
  static List<String> command(String classPath, String... flags) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(
        List.of(
            "-XX:TieredStopAtLevel=1",
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow"));
    command.addAll(List.of(flags));
    command.addAll(List.of("-cp", classPath, WeftMain.class.getName()));
    return command;
  }
}
