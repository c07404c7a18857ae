package io.weft.hostnet.policy;

import io.weft.linux.ffi.Children;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.nftables.Table;
import io.weft.linux.nftables.TableCounters;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A sleep(1) process that keeps the owned tables' socket open while the agent is down. */
final class TableHolder {
  private static final Logger LOG = LoggerFactory.getLogger(TableHolder.class);

  /** The holder's process name. It ends in "sleep" because busybox selects its applet by name. */
  private static final String NAME = "/weft-policy/sleep";

  private static final long EXIT_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private final int fd;
  private @Nullable ProcessHandle process;
  private boolean warned;

  TableHolder(int fd) {
    this.fd = fd;
  }

  /** Starts, restarts or stops the process. */
  void keep(boolean needed) {
    if (needed && (process == null || !process.isAlive())) {
      start();
    } else if (!needed && process != null) {
      process.destroyForcibly();
      process = null;
    }
  }

  private void start() {
    List<String> arguments =
        List.of(System.getProperty("weft.home", "") + NAME, Integer.toString(Integer.MAX_VALUE));
    try {
      process = ProcessHandle.of(Children.spawn("sleep", arguments, fd)).orElse(null);
    } catch (LibcException e) {
      if (!warned) {
        LOG.warn("event=policy-holder-failed cause=\"{}\"", e.getMessage());
      }
      warned = true;
    }
  }

  /**
   * Stops the holders in the calling thread's network namespace, and waits for their tables to go.
   */
  static void stopAll() {
    ProcessHandle.allProcesses()
        .filter(TableHolder::isHolder)
        .forEach(ProcessHandle::destroyForcibly);
    long start = System.nanoTime();
    while (!TableCounters.read(Table.bridge(PolicyTables.OWNED)).isEmpty()
        && System.nanoTime() - start < EXIT_NANOS) {
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  private static boolean isHolder(ProcessHandle candidate) {
    Path process = Path.of("/proc/" + candidate.pid());
    Path self = Path.of("/proc/thread-self");
    try {
      return Files.isSameFile(process.resolve("ns/net"), self.resolve("ns/net"))
          && Files.getOwner(process).equals(Files.getOwner(self))
          && Files.readString(process.resolve("cmdline"), StandardCharsets.ISO_8859_1)
              .split("\0", -1)[0]
              .endsWith(NAME);
    } catch (IOException _) {
      return false; // it has exited, or is another user's
    }
  }
}
