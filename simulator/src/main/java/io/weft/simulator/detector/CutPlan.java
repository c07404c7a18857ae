package io.weft.simulator.detector;

import io.weft.gossip.GossipConfig;

/**
 * An experiment from the Rapid paper (Suresh et al., USENIX ATC 2018, section 7): a few faulty
 * members in a large, converged cluster.
 *
 * @param sick the number of faulty members
 * @param spanNanos the fault's duration, after which the run ends
 */
public record CutPlan(
    long seed, int members, GossipConfig config, int sick, Fault fault, long spanNanos) {
  /** The injected fault. */
  public enum Fault {
    /** A permanent crash. */
    CRASH,
    /** Inbound traffic is alternately dropped and allowed for 20 s. */
    FLIP_FLOP,
    /** 80% of inbound traffic is dropped. */
    INGRESS_LOSS
  }

  public CutPlan {
    if (sick < 1 || sick >= members) {
      throw new IllegalArgumentException(
          members + " members must include both faulty and healthy ones; got " + sick + " faulty");
    }
    if (spanNanos <= 0) {
      throw new IllegalArgumentException(
          "the fault duration must be positive, not " + spanNanos + " ns");
    }
  }
}
