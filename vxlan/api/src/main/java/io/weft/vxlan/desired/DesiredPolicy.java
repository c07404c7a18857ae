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
 * @param owner the prefix of this host's node ID, which distinguishes its revisions from those of a
 *     former cluster; 0 in a plan that no agent made, such as {@link #NONE}
 * @param keepTables whether a host without networks still needs its tables, because they may be its
 *     only record of the revision after a restart
 */
public record DesiredPolicy(
    long revision,
    List<FilterNetwork> networks,
    boolean rollbackPossible,
    boolean anyEgress,
    Set<String> restored,
    long owner,
    boolean keepTables) {
  /** The policy of a host without endpoints. */
  public static final DesiredPolicy NONE = new DesiredPolicy(0, List.of(), true, false);

  /** Copies the list. */
  public DesiredPolicy {
    networks = List.copyOf(networks);
  }

  /** Creates a policy without an owner or restored endpoints. */
  public DesiredPolicy(
      long revision, List<FilterNetwork> networks, boolean rollbackPossible, boolean anyEgress) {
    this(revision, networks, rollbackPossible, anyEgress, Set.of(), 0, false);
  }
}
