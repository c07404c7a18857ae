package io.weft.overlay.agent.topology;

import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.config.TopologyConfig;
import io.weft.overlay.time.Deadline;

/**
 * Defers the full mesh while a new cluster is still growing. A cluster that ends up sparse would
 * otherwise open a link and a tunnel between every pair of its first 32 hosts, and then close them.
 *
 * <p>Deferring is safe only while no network exists, because no endpoint can send a frame yet. A
 * host defers at most once, in its first run.
 */
final class Formation {
  /** Up to this size, a full mesh has hardly more links than the rings. */
  static final int SMALL_CLUSTER = 8;

  /** The cluster has formed once it has not grown for this long. */
  private static final long QUIET_MILLIS = 60_000;

  private final HostContext context;
  private long largest = SMALL_CLUSTER;
  private Deadline quiet = Deadline.NEVER;
  private boolean over;

  Formation(HostContext context) {
    this.context = context;
    // An operator who raised the limit expects a full mesh at the final size.
    this.over =
        context.options.ranBefore()
            || context.options.topology().fullMeshLimit() > TopologyConfig.DEFAULTS.fullMeshLimit();
  }

  void observe(long hosts) {
    if (hosts > largest) {
      largest = hosts;
      quiet = context.timeout(QUIET_MILLIS);
    }
  }

  void end() {
    over = true;
  }

  boolean isOver() {
    return over;
  }

  /** When to call {@link #end}. */
  long deadlineNanos() {
    return over ? Long.MAX_VALUE : quiet.nanos();
  }
}
