package io.weft.linux.process;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The result of a program that ran without input, in the calling thread's network namespace. */
public record Subprocess(int exitCode, String output) {
  /**
   * Runs a program, and collects its standard output and standard error together.
   *
   * @throws InterruptedIOException if the thread was interrupted, or if the program has not exited
   *     and closed its output in time; the program is then killed
   */
  public static Subprocess run(List<String> command, Duration timeout) throws IOException {
    return run(new ProcessBuilder(command).redirectErrorStream(true), timeout);
  }

  /** Like {@link #run(List, Duration)}. The builder must merge or redirect standard error. */
  public static Subprocess run(ProcessBuilder builder, Duration timeout) throws IOException {
    return run(builder, timeout, Integer.MAX_VALUE);
  }

  /** Like {@link #run(ProcessBuilder, Duration)}, but closes the output after {@code maxBytes}. */
  public static Subprocess run(ProcessBuilder builder, Duration timeout, int maxBytes)
      throws IOException {
    Process process = builder.start();
    FutureTask<Subprocess> task = new FutureTask<>(() -> collect(process, maxBytes));
    // A pool's new thread would inherit the caller's network namespace, and keep it.
    Thread.ofPlatform().name("weft-subprocess").daemon().start(task);
    try {
      return task.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      kill(process);
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e);
    } catch (TimeoutException _) {
      kill(process);
      throw new InterruptedIOException(
          "'%s' did not finish in %d s; run it by hand to see what it waits for"
              .formatted(String.join(" ", builder.command()), timeout.toSeconds()));
    } catch (InterruptedException _) {
      kill(process);
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }

  private static Subprocess collect(Process process, int maxBytes)
      throws IOException, InterruptedException {
    byte[] output;
    try (InputStream in = process.getInputStream()) {
      process.getOutputStream().close();
      output = in.readNBytes(maxBytes);
    }
    return new Subprocess(process.waitFor(), new String(output, StandardCharsets.UTF_8));
  }

  /** Kills the children too, because the program may be a wrapper script. */
  private static void kill(Process process) {
    List<ProcessHandle> children = process.descendants().toList();
    process.toHandle().destroyForcibly();
    children.forEach(ProcessHandle::destroyForcibly);
  }
}
