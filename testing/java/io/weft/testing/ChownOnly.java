package io.weft.testing;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Runs code as root without CAP_FOWNER and CAP_DAC_OVERRIDE, which the systemd unit withholds. */
public final class ChownOnly {
  private ChownOnly() {}

  /** Runs a class's main method in a JVM that has only CAP_CHOWN, and fails unless it exits 0. */
  public static void run(Class<?> main, Path argument) throws IOException, InterruptedException {
    Process process =
        Programs.command(
                "setpriv",
                "--bounding-set=-all,+chown",
                "--inh-caps=-all",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                main.getName(),
                argument.toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new AssertionError(output);
    }
  }
}
