package io.weft.linux.nftables;

import io.weft.linux.ffi.Children;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.netlink.NetlinkException;
import io.weft.linux.process.ProcessArguments;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps owned tables in force while the agent is down, by giving their socket to a sleep(1)
 * process. The process runs only while some table needs it.
 *
 * <p>The next agent can replace those tables only by stopping the process, which deletes them all.
 * It therefore restores every plain copy first, and then calls {@link #resume}. Use it from one
 * thread at a time, in the tables' network namespace.
 */
public final class TableHolder {

  /** For a kernel without owned tables, and for a process that leaves no helper behind. */
  public static final TableHolder NONE = new TableHolder(null);

  private static final String SUFFIX = "-owned";
  private static final Logger LOG = LoggerFactory.getLogger(TableHolder.class);

  /** The holder's process name. It ends in "sleep" because busybox selects its applet by name. */
  private static final String NAME = "/weft-policy/sleep";

  private static final long EXIT_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private final @Nullable LinuxNftables socket;
  private final List<HeldTable> tables = new ArrayList<>();
  private final Set<Object> users = new HashSet<>();
  private @Nullable ProcessHandle process;

  private boolean stopped;
  private boolean resumed;
  private boolean warned;

  /** Holds the tables that this socket owns. The kernel must support them (Linux 5.12). */
  public TableHolder(@Nullable LinuxNftables socket) {
    this.socket = socket;
  }

  /** The owned copy of a table. */
  public static Table copyOf(Table table) {
    return new Table(table.family(), table.name() + SUFFIX);
  }

  @Nullable TableReconciler add(HeldTable table, Table copy) {
    if (socket == null) {
      return null;
    }
    tables.add(table);

    return new TableReconciler(socket, copy, true);
  }

  boolean resumed() {
    return resumed;
  }

  /** Deletes the previous agent's owned tables, unless that has been done. */
  public void stopPrevious() {
    if (socket != null && !stopped) {
      if (anyHeld()) {
        stopAll();
      }
      stopped = true;
    }
  }

  /** Replaces the previous agent's owned tables. Later calls restart a process that has died. */
  public void resume() {
    if (socket == null) {
      return;
    }
    stopPrevious();
    resumed = true;
    for (HeldTable table : tables) {
      try {
        table.resume();
      } catch (LibcException | NetlinkException e) { // its manager retries, and reports it
        LOG.warn("event=table-not-held cause=\"{}\"", e.getMessage());
      }
    }
    tend(socket);
  }

  /** Records whether a user has owned tables, and starts or stops the process accordingly. */
  public void keep(Object user, boolean needed) {
    if (socket == null) {
      return;
    }
    if (needed) {
      users.add(user);
    } else {
      users.remove(user);
    }
    tend(socket);
  }

  /** Whether some table needs the process, which is not running. */
  public boolean isLost() {
    return !users.isEmpty() && (process == null || !process.isAlive());
  }

  private void tend(LinuxNftables owner) {
    if (isLost()) {
      start(owner.fd());
    } else if (users.isEmpty() && process != null) {
      process.destroyForcibly();
      process = null;
    }
  }

  private void start(int fd) {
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
  public static void stopAll() {
    ProcessHandle.allProcesses()
        .filter(TableHolder::isHolder)
        .forEach(ProcessHandle::destroyForcibly);
    long start = System.nanoTime();
    while (anyHeld() && System.nanoTime() - start < EXIT_NANOS) {
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  private static boolean anyHeld() {
    return Table.all().stream()
        .map(Table::name)
        .anyMatch(name -> name.startsWith("weft-") && name.endsWith(SUFFIX));
  }

  private static boolean isHolder(ProcessHandle candidate) {
    Path process = Path.of("/proc/" + candidate.pid());
    Path self = Path.of("/proc/thread-self");
    try {
      return Files.isSameFile(process.resolve("ns/net"), self.resolve("ns/net"))
          && Files.getOwner(process).equals(Files.getOwner(self))
          && ProcessArguments.of(process).getFirst().endsWith(NAME);
    } catch (IOException _) {
      return false; // it has exited, or is another user's
    }
  }
}
