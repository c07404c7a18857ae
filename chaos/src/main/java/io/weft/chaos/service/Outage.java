package io.weft.chaos.service;

import io.weft.chaos.cluster.Access;
import io.weft.chaos.cluster.ClusterException;
import io.weft.linux.process.CallerLocale;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Stops and starts one agent with the operator's commands. A detached shell runs both, and waits
 * between them for a pipe to close, so the start follows the stop even if this process dies.
 */
final class Outage {
  /** The timeout for the operator's commands, long enough for an upgrade. */
  private static final int LIMIT_MINUTES = 10;

  /**
   * Runs the stop and start commands. After a stop, a failed start is retried for a minute. Signals
   * are trapped instead of ignored, because a started agent would inherit ignored signals.
   */
  private static final String SCRIPT =
      """
      trap : INT TERM HUP PIPE
      run() { echo "$(date -u +%FT%TZ) $WEFT_HOST: $1" >&2; sh -c "$1" </dev/null >&2; }
      [ -z "$1" ] || { run "$1"; echo $?; }
      read -r _
      for pause in ${1:+1 2 4 8 16 32}; do run "$2" && exit; sleep $pause; done
      run "$2"
      """;

  private final Process shell;
  private final String host;
  private final Path log;

  private Outage(String stop, String start, String host, Path log) {
    this.host = host;
    this.log = log;
    ProcessBuilder builder =
        new ProcessBuilder("setsid", "sh", "-c", SCRIPT, "weft-chaos-outage", stop, start)
            .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()));
    CallerLocale.restore(builder.environment());
    builder.environment().put("WEFT_HOST", host);
    try {
      shell = builder.start();
    } catch (IOException e) {
      throw new ClusterException("cannot run the commands for " + host + ": " + e.getMessage(), e);
    }
  }

  /** Begins to stop a host's agent; what the commands print is added to the log. */
  static Outage begin(Access.Commands commands, String host, Path log) {
    return new Outage(commands.stop(), commands.start(), host, log);
  }

  /** Creates an outage that stops nothing. Ending it tests the start command. */
  static Outage rehearsal(Access.Commands commands, String host, Path log) {
    return new Outage("", commands.start(), host, log);
  }

  String host() {
    return host;
  }

  /**
   * Waits for the stop command to finish.
   *
   * @throws ClusterException when it fails
   */
  void awaitStop() {
    BufferedReader told = shell.inputReader();
    await(
        "--stop-with",
        CompletableFuture.supplyAsync(
            () -> {
              try {
                return told.readLine();
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            },
            Thread::startVirtualThread));
  }

  /**
   * Runs the start command and waits for it. Safe to call twice.
   *
   * @throws ClusterException when it fails
   */
  void end() {
    try {
      shell.getOutputStream().close();
    } catch (IOException e) {
      // The shell is gone; its exit code tells.
    }
    await("--start-with", shell.onExit().thenApply(ended -> Integer.toString(ended.exitValue())));
  }

  private void await(String option, Future<String> exitCode) {
    String fate;
    try {
      String code = exitCode.get(LIMIT_MINUTES, TimeUnit.MINUTES);
      if ("0".equals(code)) {
        return;
      }
      fate = "exited with code " + code;
    } catch (TimeoutException e) {
      fate = "is still running after " + LIMIT_MINUTES + " minutes";
    } catch (ExecutionException e) {
      fate = "could not be monitored";
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      fate = "was not waited for";
    }
    throw new ClusterException(
        "the command of %s %s for %s: see %s".formatted(option, fate, host, log));
  }
}
