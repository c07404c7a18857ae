package io.weft.node.dataplane;

import io.weft.linux.ffi.LibcException;
import io.weft.linux.netlink.Netlink;
import io.weft.linux.netlink.NetlinkWatch;
import io.weft.linux.netlink.PeerNamespaceWatch;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a container's {@link InterfaceGuard} is checked: after the kernel has announced a
 * change of its links or tables, and at a slow resync. Containers are known by their namespaces'
 * IDs. Thread-safe.
 *
 * <p>Each tick checks one container whose links have changed, and one other. A container therefore
 * cannot keep the agent busy, and a new interface does not wait for a resync of all the rest.
 */
final class GuardSchedule implements AutoCloseable {
  /** Lets an engine finish configuring a new interface. */
  private static final long SETTLE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private static final long TICK_MILLIS = 100;
  private static final long RESYNC_MILLIS = TimeUnit.MINUTES.toMillis(5);
  private static final long UNWATCHED_RESYNC_MILLIS = 2_000;

  private static final Logger LOG = LoggerFactory.getLogger(GuardSchedule.class);

  private final ScheduledExecutorService thread;
  private final Supplier<Collection<Integer>> guarded;
  private final IntConsumer check;
  private final List<PeerNamespaceWatch> watches = new ArrayList<>();

  /** When each container whose links have changed is due, in nanoseconds. */
  private final SequencedMap<Integer, Long> urgent = new LinkedHashMap<>();

  private final SequencedSet<Integer> routine = new LinkedHashSet<>();
  private boolean ticking;
  private boolean started;
  private boolean closed;

  /** {@code guarded} must be thread-safe, and {@code check} runs on {@code thread}. */
  GuardSchedule(
      ScheduledExecutorService thread, Supplier<Collection<Integer>> guarded, IntConsumer check) {
    this.thread = thread;
    this.guarded = guarded;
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
      watches.add(
          new PeerNamespaceWatch(Netlink.PROTOCOL_ROUTE, NetlinkWatch.LINKS, this::linksChanged));
      watches.add(
          new PeerNamespaceWatch(Netlink.PROTOCOL_NETFILTER, NetlinkWatch.NFTABLES, this::request));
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

  private synchronized void linksChanged(int namespace) {
    if (namespace == PeerNamespaceWatch.ALL) {
      request(namespace);
    } else if (guarded.get().contains(namespace)) {
      urgent.putIfAbsent(namespace, System.nanoTime() + SETTLE_NANOS);
      keepTicking();
    }
  }

  /** Queues a container, or all of them, for a routine check. */
  synchronized void request(int namespace) {
    if (namespace == PeerNamespaceWatch.ALL) {
      routine.addAll(guarded.get());
    } else if (guarded.get().contains(namespace)) {
      routine.add(namespace);
    }
    keepTicking();
  }

  private void keepTicking() {
    if (!ticking && !closed && !(urgent.isEmpty() && routine.isEmpty())) {
      ticking = true;
      var _ =
          thread.schedule(
              () -> takeDue().forEach(check::accept), TICK_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private synchronized List<Integer> takeDue() {
    List<Integer> due = new ArrayList<>();
    if (!urgent.isEmpty() && urgent.firstEntry().getValue() <= System.nanoTime()) {
      due.add(urgent.pollFirstEntry().getKey());
    }
    if (!routine.isEmpty()) {
      due.add(routine.removeFirst());
    }
    ticking = false;
    keepTicking();
    return due;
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
