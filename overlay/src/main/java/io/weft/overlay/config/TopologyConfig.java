package io.weft.overlay.config;

/**
 * When links and tunnels are made on demand.
 *
 * @param fullMeshLimit the most hosts that form a full mesh
 * @param tunnelIdleMillis how long an unused on-demand tunnel stays open
 */
public record TopologyConfig(int fullMeshLimit, long tunnelIdleMillis) {
  public static final TopologyConfig DEFAULTS = new TopologyConfig(32, 300_000);
}
