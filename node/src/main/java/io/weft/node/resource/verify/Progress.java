package io.weft.node.resource.verify;

import io.weft.node.api.view.VerifyCheckView;
import io.weft.node.api.view.VerifyView;
import io.weft.overlay.registry.Host;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A verification's results, shared between its thread and the client that polls them. */
final class Progress {
  private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long ABANDONED_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final String id;
  private final HostSelection hosts;
  private final List<VerifyCheckView> checks = new ArrayList<>();
  private @Nullable String running;
  private boolean done;
  private long polledNanos = System.nanoTime();

  Progress(String id, HostSelection hosts) {
    this.id = id;
    this.hosts = hosts;
  }

  synchronized void begin(String name) {
    running = name;
  }

  synchronized void add(List<VerifyCheckView> results) {
    checks.addAll(results);
    notifyAll();
  }

  synchronized void finish() {
    running = null;
    done = true;
    notifyAll();
  }

  synchronized boolean done() {
    return done;
  }

  /** Whether the client has stopped polling, as it does when it is killed. */
  synchronized boolean abandoned() {
    return System.nanoTime() - polledNanos > ABANDONED_NANOS;
  }

  /** Waits briefly for more than this many results. */
  synchronized VerifyView poll(long known) throws InterruptedException {
    polledNanos = System.nanoTime();
    long deadlineNanos = polledNanos + POLL_NANOS;
    while (!done && checks.size() <= known && System.nanoTime() - deadlineNanos < 0) {
      TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
    }
    return view();
  }

  synchronized VerifyView view() {
    boolean ok =
        done && checks.stream().allMatch(check -> check.result().equals(VerifyCheckView.OK));
    return new VerifyView(
        id,
        done,
        ok,
        running,
        hosts.tested().stream().map(Host::name).sorted().toList(),
        hosts.clusterHosts(),
        List.copyOf(checks));
  }
}
