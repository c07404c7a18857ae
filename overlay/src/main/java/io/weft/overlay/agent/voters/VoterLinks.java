package io.weft.overlay.agent.voters;

import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.consensus.EngineStatus;
import io.weft.security.identity.NodeId;
import java.util.Set;
import java.util.TreeSet;

/** Keeps the links that Raft needs in a sparse mesh. */
public final class VoterLinks implements Controller {
  private final ClusterContext cluster;

  public VoterLinks(ClusterContext cluster) {
    this.cluster = cluster;
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(Signal.MembersChanged.class, _ -> update());
    bus.on(Signal.RegistryChanged.class, _ -> update());
    bus.on(HostInput.EngineChanged.class, _ -> update());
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
      voters.clear(); // only a host that is cut off from all voters keeps dialling them
    }
    cluster.topology().keep("voters", voters);
  }
}
