package io.weft.simulator.gossip;

import io.weft.gossip.GossipConfig;
import io.weft.simulator.network.NetworkProfile;

/**
 * The parameters of a deterministic run with endpoint churn.
 *
 * @param hosts the size of the full mesh
 * @param changeNanos the mean time between a host's endpoint changes
 * @param restartNanos the time between host restarts; 0 for none
 * @param spanNanos the duration of the churn
 */
public record EndpointPlan(
    long seed,
    int hosts,
    GossipConfig config,
    NetworkProfile network,
    long changeNanos,
    long restartNanos,
    long spanNanos) {
  public EndpointPlan {
    if (hosts < 2 || changeNanos <= 0 || restartNanos < 0 || spanNanos <= 0) {
      throw new IllegalArgumentException(
          "at least two hosts and positive durations are required; got " + hosts + " hosts");
    }
  }
}
