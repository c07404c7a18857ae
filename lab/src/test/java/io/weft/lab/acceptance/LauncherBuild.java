package io.weft.lab.acceptance;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.node.cli.WeftMain;
import io.weft.node.lifecycle.AgentProgram;
import io.weft.testing.Programs;
import io.weft.vxlan.detached.JvmFlags;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.regex.Pattern;

/**
 * The launcher's jars and AOT caches, started without the launcher. Tests start hundreds of
 * processes, and the launcher would check the sources for each.
 */
final class LauncherBuild {
  private LauncherBuild() {}

  /** Builds first if the sources have changed, which {@code ./weft test} has already done. */
  static AgentProgram program() {
    String settings = launcherSettings();
    return AgentProgram.of(
        JvmFlags.cache(property(settings, JvmFlags.CACHES_PROPERTY), "agent"),
        property(settings, "java.class.path"),
        WeftMain.class.getName());
  }

  /** The system properties of a JVM that the launcher starts for a lab. */
  private static String launcherSettings() {
    ProcessBuilder launcher = Programs.command("../weft", "lab").redirectErrorStream(true);
    launcher.environment().put("JAVA_HOME", System.getProperty("java.home"));
    launcher.environment().put("WEFT_JAVA_FLAGS", "-XshowSettings:properties --dry-run");
    try {
      Process process = launcher.start();
      String output = process.inputReader().readAllAsString();
      assertThat(process.onExit().join().exitValue()).as(output).isZero();
      return output;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The JVM prints each element of a path on a line of its own, further indented. */
  private static String property(String settings, String name) {
    return Pattern.compile(" " + Pattern.quote(name) + " = (.*(?:\n {8}.*)*)")
        .matcher(settings)
        .results()
        .findFirst()
        .orElseThrow(() -> new AssertionError("no " + name + ": run './weft prepare'\n" + settings))
        .group(1)
        .lines()
        .map(String::strip)
        .collect(joining(File.pathSeparator));
  }
}
