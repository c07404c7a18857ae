package io.weft.testing;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The only way in which tests start a process. A missing program skips the test.
 *
 * <p>For a command that is given by name, so does a program that it starts in turn: see {@link
 * ProgramWatch}. {@code sh} is then bash. A command that is given by path, such as the launcher or
 * a JVM, runs unchanged.
 */
public final class Programs {
  private Programs() {}

  public static ProcessBuilder command(String... command) {
    return command(List.of(command));
  }

  public static ProcessBuilder command(List<String> command) {
    ProcessBuilder builder = new ProcessBuilder(new ArrayList<>(command));
    String program = command.getFirst();
    if (!program.contains("/")) {
      require(program);
      MissingPrograms.add(ProgramWatch.of(builder));
    } else if (!program.endsWith("/java")) {
      MissingPrograms.noteUse();
    }
    return builder;
  }

  /** For programs that the product looks for, and to skip before an expensive set-up. */
  public static void require(String... programs) {
    for (String program : programs) {
      MissingPrograms.noteUse();
      if (find(program).isEmpty()) {
        throw MissingPrograms.skipFor(program);
      }
    }
  }

  static Optional<Path> find(String name) {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1))
        .map(directory -> Path.of(directory, name))
        .filter(path -> Files.isRegularFile(path) && Files.isExecutable(path))
        .findFirst();
  }
}
