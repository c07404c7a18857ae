package io.weft.node.dns.standby;

import io.weft.linux.ffi.Children;
import io.weft.linux.ffi.Descriptors;
import io.weft.vxlan.detached.JvmFlags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * A shell that waits for the end of a pipe from the agent, and then becomes the standby resolver.
 * It shares the sockets that own the redirect tables, so that after a crash queries fail instead of
 * reaching Docker's resolver, which would send private names to public servers.
 */
final class Watcher {
  /** install.sh matches this name. It ends in "sh" because BusyBox selects its applet by name. */
  private static final String NAME = "/weft-dns/sh";

  private static final String SCRIPT =
      "read -r _; test -e \"$0\" || exit; log=$1; shift; exec \"$@\" >\"$log\" 2>&1";

  private static final Duration POLL = Duration.ofMillis(10);

  private final SnapshotFile file;
  private final ProcessHandle process;
  private final int pipe;

  /** The sockets must stay open until this returns. */
  Watcher(SnapshotFile file, String token, List<Integer> sockets) {
    this.file = file;
    String home = System.getProperty("weft.home", "");
    List<String> command = new ArrayList<>(List.of(home + NAME, "-c", SCRIPT));
    command.add(file.path().toString());
    command.add(file.log().toString());
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("-Dweft.standby=" + home);
    command.addAll(JvmFlags.COMMON);
    command.addAll(List.of("-Xms16m", "-Xmn8m", "-Xmx1g", "-XX:TieredStopAtLevel=1"));
    command.addAll(List.of("-XX:-UsePerfData", "-XX:+ExitOnOutOfMemoryError"));
    command.addAll(JvmFlags.cache(System.getProperty(JvmFlags.CACHES_PROPERTY), "agent"));
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.addAll(List.of(StandbyMain.class.getName(), file.socket().toString(), token));
    sockets.forEach(socket -> command.add(socket.toString()));
    Children.Pipe ends = Children.pipe();
    pipe = ends.writeEnd();
    try {
      process =
          ProcessHandle.of(Children.spawn("sh", command, ends.readEnd(), sockets))
              .orElseThrow(() -> new IllegalStateException("sh exited at once"));
    } catch (RuntimeException e) {
      Descriptors.close(pipe);
      throw e;
    } finally {
      Descriptors.close(ends.readEnd());
    }
  }

  boolean isAlive() {
    return process.isAlive();
  }

  /**
   * Starts the standby, and returns whether it serves within the timeout. Call either this or
   * {@link #cancel}, once.
   */
  boolean trigger(Duration timeout) throws IOException {
    try {
      Files.deleteIfExists(file.readyMark());
    } finally {
      Descriptors.close(pipe);
    }
    long start = System.nanoTime();
    while (!Files.exists(file.readyMark())) {
      if (!isAlive() || System.nanoTime() - start > timeout.toNanos()) {
        return false;
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
    return true;
  }

  void kill() {
    process.destroyForcibly();
  }

  void cancel() {
    kill();
    Descriptors.close(pipe);
  }
}
