package io.weft.simulator.gossip;

import io.weft.gossip.MemberState;
import org.jspecify.annotations.Nullable;

/** Observes a {@link GossipCrowd}. Hosts are numbered from 1. */
public interface CrowdObserver {
  /** Ignores everything. */
  CrowdObserver NONE = new CrowdObserver() {};

  /**
   * A host's view of another changed.
   *
   * @param state null if it was forgotten
   */
  default void believes(long atNanos, int host, int other, @Nullable MemberState state) {}

  /** A host sends a datagram. */
  default void sends(long atNanos, int from, int to, int bytes) {}

  /** A host's process exited. */
  default void ended(long atNanos, int host) {}
}
