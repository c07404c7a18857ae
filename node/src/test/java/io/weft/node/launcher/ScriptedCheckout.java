package io.weft.node.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.testing.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;

/** A built checkout with the real scripts of {@code ./weft test}, and a script in Maven's place. */
final class ScriptedCheckout {
  private final Path root;

  ScriptedCheckout(Path root) throws IOException {
    this.root = root;
    for (String file :
        List.of(
            "weft",
            "testing/test.sh",
            "testing/affected/command.sh",
            "testing/affected/select.awk")) {
      writeExecutable(file, Files.readString(Path.of("..", file)));
    }
    write(
        "testing/resources/optional-programs.txt",
        "absent" + " its-package".repeat(5) + "\nsh" + " present".repeat(5) + "\n");
    write("pom.xml", "");
    writeExecutable("jdk/bin/java", "#!/bin/sh\n");
    writeExecutable("jdk/bin/javac", "#!/bin/sh\n");
    write("jdk/release", "JAVA_VERSION=\"25.0.1\"\n");
    Files.setLastModifiedTime(
        write("target/dist/built", ""), FileTime.from(Instant.now().plusSeconds(3_600)));
  }

  ScriptedCheckout withMaven(String script) throws IOException {
    writeExecutable("mvn", "#!/bin/sh\ncase $* in *--version) exit ;; esac\n" + script + "\n");
    return this;
  }

  Path write(String file, String text) throws IOException {
    Files.createDirectories(root.resolve(file).resolveSibling("."));
    return Files.writeString(root.resolve(file), text);
  }

  private void writeExecutable(String file, String text) throws IOException {
    Files.setPosixFilePermissions(write(file, text), PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  String weftTest(int exitCode, String... arguments) throws Exception {
    ProcessBuilder builder = Programs.command("/bin/sh", "weft", "test");
    builder.command().addAll(List.of(arguments));
    builder.environment().put("JAVA_HOME", root.resolve("jdk").toString());
    builder.environment().merge("PATH", root.toString(), (path, first) -> first + ":" + path);
    return output(builder.directory(root.toFile()), exitCode);
  }

  static String output(ProcessBuilder builder, int exitCode) throws Exception {
    // A Git hook that runs the tests sets variables that name the real repository.
    builder.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
    builder.environment().put("GIT_CONFIG_GLOBAL", "/dev/null");
    Process process = builder.redirectErrorStream(true).start();
    String text = process.inputReader().readAllAsString();
    assertThat(process.waitFor()).as(text).isEqualTo(exitCode);
    return text;
  }
}
