package io.weft.overlay.agent.query;

import io.weft.gossip.Member;
import io.weft.overlay.agent.access.PeerAccess;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.plan.PlanController;
import io.weft.overlay.registry.RegistryView;
import io.weft.security.identity.NodeId;
import io.weft.security.identity.NodeIdentity;
import java.util.ArrayList;
import java.util.List;

/** This host, the members and the registry. Every other view includes it. */
public interface ClusterQueries {
  /** The core state that the views read. It is opaque outside this package. */
  QuerySource source();

  /** This host's certificate and trusted CAs. */
  default NodeIdentity identity() {
    return source().context.identity;
  }

  /** This host as a member. */
  default Member self() {
    return source().gossip.self();
  }

  /** All members, this host included, by id. */
  default List<Member> members() {
    return source().gossip.members();
  }

  /** This host's replica. It changes with each step, so it must not leave the control thread. */
  default RegistryView registry() {
    return source().cluster.replica().view();
  }

  /** The problems that currently need an operator's attention. */
  default List<Problem> problems() {
    List<Problem> problems = new ArrayList<>();
    source().controllers.forEach(controller -> controller.problems(problems::add));
    return problems;
  }

  /** Increases in every step that may have changed networks, members or endpoints. */
  default long topologyRevision() {
    return source().get(PlanController.class).topologyRevision();
  }

  /** Whether the host is a worker, including a linked one that the replica does not list yet. */
  default boolean isWorker(NodeId host) {
    return source().get(PeerAccess.class).isWorker(host);
  }

  default boolean mayUse(NodeId peer, String networkId) {
    return source().get(PeerAccess.class).mayUse(peer, networkId);
  }
}
