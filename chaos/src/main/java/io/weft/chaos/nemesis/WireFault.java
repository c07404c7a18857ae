package io.weft.chaos.nemesis;

import io.weft.chaos.cluster.LiveCluster;
import java.util.List;

/** A fault of some hosts' packets that cuts nobody off, and is proven by volleys. */
abstract class WireFault implements Disturbance {
  final LiveCluster cluster;
  final List<String> hosts;
  private final Victims victims;
  private final Act act;

  /**
   * One of these hosts.
   *
   * @param name the nemesis'
   * @param millis the time that was drawn for it
   * @param means how a history names what does it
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
    this.act = Act.on(name, hosts).with("millis", millis).with("means", means);
  }

  @Override
  public final String kind() {
    return act.f() + "-" + victims.word();
  }

  @Override
  public final Act act() {
    return act;
  }

  @Override
  public final Act end() {
    return Act.on(act.f() + "-ends", hosts);
  }

  @Override
  public final boolean leavesMajority() {
    return true;
  }

  /** Who is at the other end of a host's volleys. */
  final String partner(String host) {
    List<String> all = cluster.hosts();
    return all.get((all.indexOf(host) + 1) % all.size());
  }
}
