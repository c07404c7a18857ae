package io.weft.chaos.nemesis;

import io.weft.chaos.cluster.LiveCluster;
import java.util.List;

/** A packet fault that partitions no host, verified with probe bursts. */
abstract class WireFault implements Disturbance {
  final LiveCluster cluster;
  final List<String> hosts;
  private final Victims victims;
  private final FaultAction act;

  /**
   * Creates a fault on the given hosts.
   *
   * @param name the name of the nemesis
   * @param millis the randomly chosen time
   * @param means the mechanism's name in the history
   */
  WireFault(
      String name,
      LiveCluster cluster,
      Victims victims,
      List<String> hosts,
      int millis,
      String means) {
    this.cluster = cluster;
    this.hosts = hosts;
    this.victims = victims;
    this.act = FaultAction.on(name, hosts).with("millis", millis).with("means", means);
  }

  @Override
  public final String kind() {
    return act.f() + "-" + victims.word();
  }

  @Override
  public final FaultAction act() {
    return act;
  }

  @Override
  public final FaultAction end() {
    return FaultAction.on(act.f() + "-ends", hosts);
  }

  /** The other end of a host's probe bursts. */
  final String partner(String host) {
    List<String> all = cluster.hosts();
    return all.get((all.indexOf(host) + 1) % all.size());
  }
}
