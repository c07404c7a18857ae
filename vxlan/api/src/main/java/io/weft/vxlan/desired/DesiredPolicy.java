package io.weft.vxlan.desired;

import java.util.List;
import java.util.Set;

/**
 * The policies and source checks that a host enforces.
 *
 * @param revision increases whenever a policy changes; 0 if there has never been one
 * @param rollbackPossible whether the host may yet return to 0.1.0, which would leave stale rules
 *     on the host in force
 * @param anyEgress whether any network has an egress policy; a gateway device can come up before
 *     its network is planned here
 * @param restored the IDs of the endpoints that are {@link FilterNetwork#UNCONFIRMED} only because
 *     this agent has just started
 */
public record DesiredPolicy(
    long revision,
    List<FilterNetwork> networks,
    boolean rollbackPossible,
    boolean anyEgress,
    Set<String> restored) {
  /** The policy of a host without endpoints. */
  public static final DesiredPolicy NONE = new DesiredPolicy(0, List.of(), true, false);

  /** Copies the list. */
  public DesiredPolicy {
    networks = List.copyOf(networks);
  }

  /** Creates a policy without restored endpoints. */
  public DesiredPolicy(
      long revision, List<FilterNetwork> networks, boolean rollbackPossible, boolean anyEgress) {
    this(revision, networks, rollbackPossible, anyEgress, Set.of());
  }
}
