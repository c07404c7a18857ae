package io.weft.vxlan.driver;

import io.weft.linux.ffi.KernelModules;
import io.weft.linux.process.Subprocess;
import java.io.File;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** An installed firewall command, such as {@code iptables-nft}. */
public record FirewallProgram(Path path) {
  /** Longer than any caller waits for the xtables lock. */
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** An error quotes only the end of the output, which may be most of a ruleset. */
  private static final int ERROR_LINES = 8;

  /** Also looks in sbin, which an ordinary user's PATH may lack. */
  public static Optional<FirewallProgram> find(String name) {
    String path = System.getenv().getOrDefault("PATH", "");
    return Stream.concat(
            Stream.of(path.split(File.pathSeparator, -1)), Stream.of("/usr/sbin", "/sbin"))
        .filter(directory -> !directory.isEmpty())
        .map(directory -> Path.of(directory, name))
        .filter(Files::isExecutable)
        .findFirst()
        .map(FirewallProgram::new);
  }

  /**
   * Runs it in the calling thread's network namespace; returns its output without comments.
   *
   * @throws InterruptedIOException if it ran too long and was killed
   */
  public List<String> run(List<String> arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of(path.toString()));
    command.addAll(arguments);
    Subprocess result = Subprocess.run(command, TIMEOUT);
    List<String> lines = result.output().lines().filter(line -> !line.startsWith("#")).toList();
    if (result.exitCode() != 0) {
      String output =
          String.join(" ", lines.subList(Math.max(0, lines.size() - ERROR_LINES), lines.size()));
      String remedy =
          output.contains("missing kernel module") && KernelModules.isUninstalled("nft_compat")
              ? "; " + KernelModules.remedy("nft_compat")
              : "";
      throw new IOException(String.join(" ", command) + " says " + output + remedy);
    }
    return lines;
  }
}
