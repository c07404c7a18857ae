package io.weft.vxlan.desired;

import java.util.List;

/**
 * The policies and source checks that a host enforces.
 *
 * @param revision increases whenever a policy changes; 0 if there has never been one
 * @param rollbackPossible whether the host may yet return to 0.1.0, which would leave stale rules
 *     on the host in force
 */
public record DesiredPolicy(long revision, List<FilterNetwork> networks, boolean rollbackPossible) {
  /** Of a host without endpoints. */
  public static final DesiredPolicy NONE = new DesiredPolicy(0, List.of(), true);

  /** Copies the list. */
  public DesiredPolicy {
    networks = List.copyOf(networks);
  }
}
