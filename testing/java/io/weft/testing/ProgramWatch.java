package io.weft.testing;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Notices that one command, or a process below it, has tried to run a missing program. The exit
 * code and the output do not matter. {@code program-watch.sh} explains how.
 *
 * @param directory this command's stubs and its result
 */
record ProgramWatch(Path directory) {
  /** The standard commands that run another command without a shell. */
  private static final List<String> WRAPPERS =
      List.of(
          "chroot", "env", "flock", "nice", "nohup", "nsenter", "setpriv", "setsid", "stdbuf",
          "taskset", "timeout", "unshare", "xargs");

  private static final Path HOME = install();

  /** Changes the builder so that its process is watched. */
  static ProgramWatch of(ProcessBuilder builder) {
    Path directory;
    try {
      directory = Files.createTempDirectory(HOME, "command");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Path shims = HOME.resolve("shims");
    Map<String, String> environment = builder.environment();
    environment.put("PROGRAM_WATCH", directory.toString());
    environment.put("BASH_ENV", HOME.resolve("functions").toString());
    environment.put("PATH", shims + ":" + environment.get("PATH") + ":" + directory);
    // The builder itself searches this JVM's PATH.
    Path shim = shims.resolve(builder.command().getFirst());
    if (Files.exists(shim)) {
      builder.command().set(0, shim.toString());
    }
    return new ProgramWatch(directory);
  }

  Optional<String> missingProgram() {
    Path result = directory.resolve(".missing");
    try {
      return Files.exists(result)
          ? Files.readAllLines(result).stream().findFirst()
          : Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Path install() {
    try (InputStream functions = ProgramWatch.class.getResourceAsStream("/program-watch.sh")) {
      Path home = Files.createTempDirectory("weft-programs");
      Runtime.getRuntime().addShutdownHook(new Thread(() -> delete(home)));
      Files.copy(functions, home.resolve("functions"));
      Path shims = Files.createDirectory(home.resolve("shims"));
      script(home, home.resolve("stub"), "report_missing \"${0##*/}\"");
      script(home, shims.resolve("sh"), "run_bash_as_sh \"$@\"");
      for (String name : WRAPPERS) {
        Optional<Path> real = Programs.find(name);
        if (real.isPresent()) {
          script(
              home,
              shims.resolve(name),
              "add_stubs \"$@\"; exec '%s' \"$@\"".formatted(real.get()));
        }
      }
      return home;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void script(Path home, Path file, String body) throws IOException {
    Files.writeString(file, "#!/bin/sh\n. '%s/functions'\n%s\n".formatted(home, body));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }

  private static void delete(Path home) {
    try (Stream<Path> files = Files.walk(home)) {
      files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
