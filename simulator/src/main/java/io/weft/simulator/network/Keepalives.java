package io.weft.simulator.network;

import io.weft.simulator.world.World;

/**
 * Makes both hosts of an idle link pay for its keepalives. No keepalive is delivered, because
 * {@link FabricLinks} knows from the path alone when a link times out.
 */
final class Keepalives {
  /** The transport's keepalive interval. */
  private static final long INTERVAL_NANOS = 5_000_000_000L;

  private final World world;
  private final FabricHost[] hosts;

  Keepalives(World world, FabricHost[] hosts) {
    this.world = world;
    this.hosts = hosts;
  }

  /** Runs until each end of the link has closed. */
  void start(FabricLink link) {
    schedule(link, FabricLink.DIALLER, world.nowNanos());
    schedule(link, FabricLink.ACCEPTOR, world.nowNanos());
  }

  private void schedule(FabricLink link, int end, long idleSinceNanos) {
    world.at(idleSinceNanos + INTERVAL_NANOS, () -> expired(link, end, idleSinceNanos));
  }

  private void expired(FabricLink link, int end, long idleSinceNanos) {
    if (!link.open[end]) {
      return;
    }
    if (link.sentNanos[end] > idleSinceNanos) {
      schedule(link, end, link.sentNanos[end]);
      return;
    }
    if (!link.cut && link.open[1 - end]) {
      hosts[link.hosts[end]].keepalive();
      hosts[link.hosts[1 - end]].keepalive();
    }
    schedule(link, end, world.nowNanos());
  }
}
