package io.weft.overlay.agent.voters;

import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.consensus.EngineStatus;
import io.weft.security.identity.NodeId;
import java.util.Set;
import java.util.TreeSet;

/**
 * Keeps the links that Raft needs in a sparse mesh. Hosts that are cut off from all voters take
 * turns at dialling them, so that a heal costs each voter only a few handshakes (INV-LOAD-2).
 */
public final class VoterLinks implements Controller {
  /** About this many of the hosts that are cut off together dial the voters at a time. */
  private static final int DIALLERS = 8;

  /** Long enough for a dial that gets no response, and for a second one. */
  private static final long TURN_MILLIS = 10_000;

  private final ClusterContext cluster;
  private boolean dials;

  /** {@link Long#MAX_VALUE} unless this host is cut off. */
  private long turnEndNanos = Long.MAX_VALUE;

  public VoterLinks(ClusterContext cluster) {
    this.cluster = cluster;
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(Signal.MembersChanged.class, _ -> update());
    bus.on(Signal.RegistryChanged.class, _ -> update());
    bus.on(HostInput.EngineChanged.class, _ -> update());
  }

  @Override
  public void runDue() {
    if (turnEndNanos <= cluster.context().now()) {
      turnEndNanos = Long.MAX_VALUE;
      update();
    }
  }

  @Override
  public long nextDeadlineNanos() {
    return turnEndNanos;
  }

  private void update() {
    if (!cluster.topology().isSparse()) {
      return;
    }
    EngineStatus engine = cluster.voters().status();
    Set<NodeId> voters = new TreeSet<>(cluster.replica().view().wantedVoters());
    if (voters.contains(cluster.context().self) || engine.role() != EngineStatus.Role.STOPPED) {
      voters.addAll(engine.voterIds());
      voters.addAll(cluster.voters().voterHosts().keySet());
    } else if (voters.stream().anyMatch(cluster.topology()::canReach)) {
      turnEndNanos = Long.MAX_VALUE;
      voters.clear();
    } else if (!hasTurn()) {
      voters.clear();
    }
    cluster.topology().keep("voters", voters);
  }

  private boolean hasTurn() {
    if (turnEndNanos == Long.MAX_VALUE) {
      HostContext context = cluster.context();
      int hosts = cluster.routing().present().size();
      turnEndNanos = context.inMillis(TURN_MILLIS * context.budget.stretch());
      dials = hosts <= DIALLERS || context.random.nextInt(hosts) < DIALLERS;
    }
    return dials;
  }
}
