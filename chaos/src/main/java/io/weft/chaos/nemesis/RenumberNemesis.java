package io.weft.chaos.nemesis;

import io.weft.chaos.cluster.ClusterException;
import io.weft.chaos.cluster.LiveCluster;
import java.util.List;
import java.util.random.RandomGenerator;

/** Changes hosts' addresses permanently. The fault ends when all members know the new ones. */
final class RenumberNemesis implements HostsNemesis {
  @Override
  public String name() {
    return "renumber";
  }

  @Override
  public String description() {
    return "change the address of one host, the leader, a minority or a majority, as a DHCP server"
        + " might";
  }

  /** At least one host must keep its address, so that the others can find it. */
  @Override
  public List<Victims> victims() {
    return List.of(Victims.ONE, Victims.LEADER, Victims.MINORITY, Victims.MAJORITY);
  }

  /** Returns false, because two such faults together could renumber every host. */
  @Override
  public boolean stacks() {
    return false;
  }

  @Override
  public Disturbance draw(
      LiveCluster cluster, Victims victims, List<String> hosts, RandomGenerator random) {
    List<String> former = hosts.stream().map(cluster::address).toList();
    return new Move(cluster, victims, hosts, former, Victims.voters(cluster));
  }

  private record Move(
      LiveCluster cluster,
      Victims victims,
      List<String> hosts,
      List<String> former,
      List<String> voters)
      implements Disturbance {
    @Override
    public String kind() {
      return "renumber-" + victims.word();
    }

    @Override
    public FaultAction act() {
      return FaultAction.on("renumber", hosts);
    }

    @Override
    public FaultAction end() {
      return FaultAction.on("renumbered", hosts);
    }

    @Override
    public boolean leavesMajority() {
      return Victims.leaveMajority(voters, hosts);
    }

    @Override
    public void strike() {
      cluster.renumber(hosts);
    }

    /** Checks the addresses on the hosts themselves, since another fault may have isolated them. */
    @Override
    public void prove() {
      for (int i = 0; i < hosts.size(); i++) {
        String host = hosts.get(i);
        if (has(host, former.get(i)) || !has(host, cluster.address(host))) {
          throw new ClusterException(host + " has not changed its address");
        }
      }
    }

    private boolean has(String host, String address) {
      return cluster.run(host, "ip -o address | grep -Fw " + address);
    }

    /** Checks that each new address is reachable from a host that kept its own. */
    private void expectPaths() {
      String other =
          cluster.hosts().stream().filter(host -> !hosts.contains(host)).findFirst().orElseThrow();
      for (String host : hosts) {
        if (!cluster.hasPath(other, host, "tcp")) {
          throw new ClusterException(other + " cannot reach " + host + " at its new address");
        }
      }
    }

    /** There is nothing to lift. */
    @Override
    public void lift() {}

    @Override
    public void awaitRecovery() {
      expectPaths();
      Reconvergence.await(cluster, kind());
    }
  }
}
