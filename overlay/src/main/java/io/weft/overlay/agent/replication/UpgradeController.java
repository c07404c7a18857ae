package io.weft.overlay.agent.replication;

import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.Ignored;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.links.LinkLevels;
import io.weft.overlay.agent.links.Links;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.overlay.agent.topology.Topology;
import io.weft.overlay.consensus.ReplicaHaltedException;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.HostState;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.cluster.ClusterCommands.RaiseFeatureLevel;
import io.weft.overlay.registry.state.FeatureLevel;
import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.function.Consumer;

/**
 * Enforces the cluster's feature level and, on the leader, raises it once all hosts support it. A
 * registry below {@link FeatureLevel#OLDEST} rises to that level at once: a host that lacks it is
 * refused anyway, so there is no host to wait for.
 */
public final class UpgradeController implements Controller {
  private static final long CHECK_MILLIS = 500;

  private final HostContext context;
  private final Links links;
  private final Topology topology;
  private final Voters voters;
  private final RegistryReplica replica;
  private final Proposer proposer;
  private int enforced = FeatureLevel.BASE;
  private long checkNanos = Long.MIN_VALUE;
  private boolean raising;

  public UpgradeController(ClusterContext cluster) {
    this.context = cluster.context();
    this.links = cluster.links();
    this.topology = cluster.topology();
    this.voters = cluster.voters();
    this.replica = cluster.replica();
    this.proposer = cluster.proposer();
  }

  @Override
  public void runDue() {
    RegistryView view = replica.view();
    int level = view.featureLevel();
    int supported = context.options.maxFeatureLevel();
    if (level > supported) {
      throw new ReplicaHaltedException(LinkLevels.tooOld(supported, level));
    }
    if (level != enforced) {
      enforced = level;
      context.saveRegistry(); // the saved level is what blocks a downgrade
      links.closeOutdated();
    }
    if (level < supported
        && view.created()
        && voters.leads()
        && !raising
        && checkNanos <= context.now()) {
      checkNanos = context.inMillis(CHECK_MILLIS);
      if (level < FeatureLevel.OLDEST) {
        raise(FeatureLevel.OLDEST);
      } else {
        demandLinks(view);
        if (blockers(level + 1).isEmpty()) {
          raise(level + 1);
        }
      }
    }
  }

  private void raise(int level) {
    raising = true;
    proposer.submit(
        RaiseFeatureLevel.to(level, replica.view()), new Ignored<>(() -> raising = false));
  }

  /**
   * Opens links to the active hosts, since only a link reveals a host's feature level. While some
   * are known to be outdated, links to those suffice.
   */
  private void demandLinks(RegistryView view) {
    List<NodeId> peers =
        view.hosts().stream()
            .filter(host -> host.state() == HostState.ACTIVE && !host.id().equals(context.self))
            .map(Host::id)
            .toList();
    List<NodeId> outdated =
        peers.stream()
            .filter(
                peer -> links.featureLevel(peer).orElse(Integer.MAX_VALUE) <= view.featureLevel())
            .toList();
    (outdated.isEmpty() ? peers : outdated).forEach(topology::demand);
  }

  @Override
  public boolean isDirty() {
    return replica.view().featureLevel() != enforced
        || (enforced < context.options.maxFeatureLevel() && voters.leads());
  }

  @Override
  public void problems(Consumer<Problem> report) {
    RegistryView view = replica.view();
    List<String> outdated =
        links.belowOldestLevel().stream()
            .filter(id -> !view.created() || view.active(id))
            .map(id -> view.host(id).map(Host::name).orElse(id.shortForm()))
            .toList();
    if (!outdated.isEmpty()) {
      report.accept(
          Problem.fail(
              "host-outdated",
              "hosts below feature level %d are refused: %s"
                  .formatted(FeatureLevel.OLDEST, UpgradeBlockers.names(outdated)),
              LinkLevels.FULL_STOP));
    } else if (view.created() && view.featureLevel() < FeatureLevel.OLDEST) {
      report.accept(
          Problem.fail(
              "registry-outdated",
              "the registry is at feature level %d, and takes no change until a leader raises it to %d"
                  .formatted(view.featureLevel(), FeatureLevel.OLDEST),
              "run this release on every voter, and keep a quorum of them up"));
    }
  }

  public UpgradeBlockers blockers(int level) {
    return UpgradeBlockers.of(level, context, replica.view(), links, topology, voters);
  }
}
