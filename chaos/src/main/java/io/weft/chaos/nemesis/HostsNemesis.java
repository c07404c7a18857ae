package io.weft.chaos.nemesis;

import io.weft.chaos.cluster.LiveCluster;
import java.util.List;
import java.util.random.RandomGenerator;

/** A nemesis that targets hosts. */
interface HostsNemesis extends Nemesis {
  /** For a description: whom it strikes unless it says otherwise. */
  String ANY = "one host, the leader, a minority, a majority or all";

  /** Whom it can strike. */
  default List<Victims> victims() {
    return List.of(Victims.values());
  }

  /** Generates a fault on these hosts. */
  Disturbance draw(
      LiveCluster cluster, Victims victims, List<String> hosts, RandomGenerator random);

  @Override
  default List<String> targets() {
    return Victims.words(victims());
  }

  @Override
  default Disturbance draw(LiveCluster cluster, String target, RandomGenerator random) {
    Victims victims = Victims.named(target);
    return draw(cluster, victims, victims.of(cluster, random), random);
  }
}
