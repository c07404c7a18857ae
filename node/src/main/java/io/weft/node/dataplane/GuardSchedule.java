package io.weft.node.dataplane;

import io.weft.linux.ffi.LibcException;
import io.weft.linux.netlink.Netlink;
import io.weft.linux.netlink.NetlinkWatch;
import io.weft.linux.netlink.PeerNamespaceWatch;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.function.ToIntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a container's {@link InterfaceGuard} is checked: after the kernel has announced a
 * change of its links or tables, and at a slow resync. Thread-safe.
 */
final class GuardSchedule implements AutoCloseable {
  /** Lets an engine finish configuring a new interface. */
  private static final long SETTLE_MILLIS = 500;

  /** The pause after each check, so that a container's changes cannot keep the agent busy. */
  private static final long PAUSE_MILLIS = 100;

  private static final long RESYNC_MILLIS = TimeUnit.MINUTES.toMillis(5);
  private static final long UNWATCHED_RESYNC_MILLIS = 2_000;

  private static final Logger LOG = LoggerFactory.getLogger(GuardSchedule.class);

  private final ScheduledExecutorService thread;
  private final ToIntFunction<IntPredicate> check;
  private final List<PeerNamespaceWatch> watches = new ArrayList<>();
  private Set<Integer> changed = new HashSet<>();
  private boolean scheduled;
  private boolean started;
  private boolean closed;

  /** {@code check} checks the namespaces whose IDs match, and returns how many there were. */
  GuardSchedule(ScheduledExecutorService thread, ToIntFunction<IntPredicate> check) {
    this.thread = thread;
    this.check = check;
  }

  /** Starts at the first call, which must be in the host's network namespace. */
  synchronized void start() {
    if (started || closed) {
      return;
    }
    started = true;
    long period = RESYNC_MILLIS;
    try {
      watch(Netlink.PROTOCOL_ROUTE, NetlinkWatch.LINKS);
      watch(Netlink.PROTOCOL_NETFILTER, NetlinkWatch.NFTABLES);
    } catch (LibcException e) {
      LOG.info(
          "event=containers-polled cause=\"{}\" remedy=\"give the agent CAP_NET_BROADCAST\"",
          e.getMessage());
      period = UNWATCHED_RESYNC_MILLIS;
    }
    var _ =
        thread.scheduleWithFixedDelay(
            () -> request(PeerNamespaceWatch.ALL), period, period, TimeUnit.MILLISECONDS);
  }

  private void watch(int protocol, int groups) {
    watches.add(new PeerNamespaceWatch(protocol, groups, this::request));
  }

  /** Has a namespace checked soon. */
  synchronized void request(int namespace) {
    changed.add(namespace);
    if (!scheduled && !closed) {
      scheduled = true;
      var _ = thread.schedule(this::run, SETTLE_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void run() {
    Set<Integer> due;
    synchronized (this) {
      due = changed;
      changed = new HashSet<>();
    }
    int checked = check.applyAsInt(id -> due.contains(id) || due.contains(PeerNamespaceWatch.ALL));
    synchronized (this) {
      if (!closed) {
        var _ = thread.schedule(this::resume, checked * PAUSE_MILLIS, TimeUnit.MILLISECONDS);
      }
    }
  }

  private synchronized void resume() {
    scheduled = false;
    changed.stream().findAny().ifPresent(this::request);
  }

  @Override
  public void close() {
    List<PeerNamespaceWatch> open;
    synchronized (this) {
      closed = true;
      open = List.copyOf(watches);
      watches.clear();
    }
    open.forEach(PeerNamespaceWatch::close); // without the lock, which their callbacks take
  }
}
