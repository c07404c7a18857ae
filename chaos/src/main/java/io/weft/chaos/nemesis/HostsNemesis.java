package io.weft.chaos.nemesis;

import io.weft.chaos.cluster.LiveCluster;
import java.util.List;
import java.util.random.RandomGenerator;

/** A nemesis that targets hosts. */
interface HostsNemesis extends Nemesis {
  /** Describes a fault's default targets in help text. */
  String ANY = "one host, the leader, a minority, a majority or all";

  /** The hosts that this fault can target. */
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
