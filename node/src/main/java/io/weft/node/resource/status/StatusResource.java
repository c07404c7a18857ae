package io.weft.node.resource.status;

import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.node.api.WeftVersion;
import io.weft.node.api.view.FreshnessView;
import io.weft.node.api.view.StatusView;
import io.weft.node.control.CoreClient;
import io.weft.node.control.Grants;
import io.weft.node.health.Health;
import io.weft.node.health.HealthMonitor;
import io.weft.node.http.Route;
import io.weft.node.resource.voters.VoterResource;
import io.weft.overlay.agent.control.HostOptions;
import io.weft.overlay.agent.query.HostQueries;
import io.weft.overlay.agent.replication.UpgradeBlockers;
import io.weft.overlay.consensus.EngineStatus;
import io.weft.overlay.registry.state.FeatureLevel;
import io.weft.vxlan.driver.DataPlane;
import java.util.List;
import java.util.function.Supplier;

/** Serves the summary of this host. */
public final class StatusResource {

  private final CoreClient calls;
  private final HostOptions options;
  private final DataPlane plane;
  private final Supplier<EngineStatus> registry;
  private final HealthMonitor monitor;

  public StatusResource(
      CoreClient calls,
      HostOptions options,
      DataPlane plane,
      Supplier<EngineStatus> registry,
      HealthMonitor monitor) {
    this.calls = calls;
    this.options = options;
    this.plane = plane;
    this.registry = registry;
    this.monitor = monitor;
  }

  @Route(
      value = "GET /v1/status",
      summary = "Get the status of this host",
      description =
          "Returns its name and ID, registry role, member and tunnel counts, quorum and warnings.")
  public StatusView getStatus() {
    Health health = monitor.check();
    return calls.read(core -> status(core, health));
  }

  private StatusView status(HostQueries core, Health health) {
    FreshnessView freshness = CoreClient.freshnessOf(core);
    List<Member> members = core.members();
    Member self =
        members.stream()
            .filter(m -> m.id().equals(options.identity().id()))
            .findFirst()
            .orElseThrow();
    long alive = members.stream().filter(m -> m.state() == MemberState.ALIVE).count();
    EngineStatus engine = registry.get();
    long known = members.stream().filter(m -> m.state() != MemberState.LEFT).count();
    UpgradeBlockers blockers = core.upgradeBlockers(FeatureLevel.SUPPORTED);
    return new StatusView(
        self.id().hex(),
        options.identity().name(),
        options.identity().cluster(),
        options.address().toString(),
        core.registry().created() ? "alive" : "joining",
        options.generation(),
        self.incarnation(),
        core.registryRole(),
        VoterResource.term(engine),
        Math.max(engine.commitIndex(), core.registryIndex()),
        (int) known,
        (int) alive,
        plane.kind().label(),
        plane.why(),
        core.tunnelMtu(),
        WeftVersion.current(),
        freshness.stale(),
        freshness.ageSeconds(),
        core.registry().featureLevel(),
        options.maxFeatureLevel(),
        blockers.outdated(),
        blockers.unreachable(),
        core.registryDiverged(),
        health.level(),
        health.quorumView(),
        health.tunnels(),
        health.warnings(),
        Grants.role(core.registry(), self.id()));
  }
}
