package io.weft.chaos.nemesis;

import io.weft.chaos.cluster.ClusterException;
import io.weft.chaos.cluster.ClusterSpec;
import io.weft.chaos.cluster.LabCluster;
import io.weft.chaos.cluster.LiveCluster;
import io.weft.simulator.history.FaultSpan;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

/** Runs the cluster behind NATs, and gives them new public addresses. */
final class NatNemesis implements Nemesis {
  @Override
  public String name() {
    return "nat";
  }

  @Override
  public String description() {
    return "put every host but the first behind a NAT, and change the public address of one NAT or of all";
  }

  @Override
  public ClusterSpec needs() {
    return ClusterSpec.of(ClusterSpec.Part.NATS);
  }

  @Override
  public List<String> targets() {
    return List.of("one", "all");
  }

  @Override
  public Disturbance draw(LiveCluster cluster, String target, RandomGenerator random) {
    List<String> hidden = cluster.hosts().stream().filter(cluster::isBehindNat).toList();
    List<String> hosts = target.equals("all") ? hidden : Victims.some(hidden, 1, random);
    return new Rebinding((LabCluster) cluster, "nat-" + target, hosts, addresses(cluster, hosts));
  }

  private static List<String> addresses(LiveCluster cluster, List<String> hosts) {
    return hosts.stream().flatMap(host -> cluster.natAddress(host).stream()).toList();
  }

  private record Rebinding(LabCluster cluster, String kind, List<String> hosts, List<String> former)
      implements Disturbance {
    @Override
    public FaultAction act() {
      return FaultAction.on("rebind", hosts).flagged(FaultSpan.DETOURS);
    }

    @Override
    public FaultAction end() {
      return FaultAction.on("renumbered", hosts);
    }

    @Override
    public void strike() {
      cluster.rebind(hosts);
    }

    @Override
    public void prove() {
      if (!Collections.disjoint(former, addresses(cluster, hosts))) {
        throw new ClusterException("a NAT of " + hosts + " has not changed its address");
      }
    }

    /** Does nothing: the NATs keep their new addresses. */
    @Override
    public void lift() {}

    @Override
    public void awaitRecovery() {
      Reconvergence.await(cluster, kind);
    }
  }
}
