package io.weft.simulator.scenario;

import io.weft.simulator.world.RandomStreams;
import java.util.List;

/** Turns some hosts of a random scenario into honest workers. */
final class SwarmWorkers {
  /** A quorum of admins must survive one permanent loss. */
  private static final int MIN_ADMINS = 3;

  private final Scenario base;
  private final Draw draw;

  private SwarmWorkers(Scenario base, Draw draw) {
    this.base = base;
    this.draw = draw;
  }

  static Scenario addTo(Scenario base) {
    Draw draw = new Draw(new RandomStreams(base.seed()).stream("swarm-workers", -1));

    return draw.chance(0.3)
        ? base.withHosts(base.hosts().stream().map(new SwarmWorkers(base, draw)::assign).toList())
        : base;
  }

  private ScenarioHost assign(ScenarioHost host) {
    if (host.number() <= MIN_ADMINS || advertisesRoute(host) || draw.chance(0.25)) {
      return host;
    }
    List<String> networks =
        base.steps(Work.CreateNetwork.class).stream().map(Work.CreateNetwork::name).toList();
    return host.as(new WorkerSpec(draw.some(networks, draw.whole(0, networks.size())), false, 0));
  }

  /**
   * Whether a host advertises a route. A worker's route would need an approval, which scenarios
   * cannot give.
   */
  private boolean advertisesRoute(ScenarioHost host) {
    return base.steps(FeatureWork.AdvertiseRoute.class).stream()
        .anyMatch(route -> route.hosts().contains(host.number()));
  }
}
