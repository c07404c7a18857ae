package io.weft.vxlan.driver;

import io.weft.linux.ffi.KernelModules;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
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
    return run(arguments, TIMEOUT);
  }

  List<String> run(List<String> arguments, Duration timeout) throws IOException {
    List<String> command = new ArrayList<>(List.of(path.toString()));
    command.addAll(arguments);
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    FutureTask<List<String>> task = new FutureTask<>(() -> finish(process, command));
    // A pool's new thread would inherit the caller's network namespace, and keep it.
    Thread.ofPlatform().name("weft-firewall-program").daemon().start(task);
    try {
      return task.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e);
    } catch (TimeoutException _) {
      kill(process);
      throw new InterruptedIOException(
          "%s did not finish in %d s".formatted(path.getFileName(), timeout.toSeconds()));
    } catch (InterruptedException _) {
      kill(process);
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }

  private static List<String> finish(Process process, List<String> command)
      throws IOException, InterruptedException {
    try (BufferedReader in = process.inputReader(StandardCharsets.UTF_8)) {
      process.getOutputStream().close();
      List<String> lines = in.lines().filter(line -> !line.startsWith("#")).toList();
      if (process.waitFor() != 0) {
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

  /** Kills the children too, because the program may be a wrapper script. */
  private static void kill(Process process) {
    List<ProcessHandle> children = process.descendants().toList();
    process.toHandle().destroyForcibly();
    children.forEach(ProcessHandle::destroyForcibly);
  }
}
