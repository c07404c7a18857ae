package io.weft.chaos.nemesis;

import io.weft.chaos.cluster.LiveCluster;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.util.List;
import java.util.random.RandomGenerator;

/** Gives hosts other addresses. There is no way back: it is over when all know the new ones. */
final class RenumberNemesis implements HostsNemesis {
  @Override
  public String name() {
    return "renumber";
  }

  @Override
  public String description() {
    return "give one host, the leader, a minority or a majority another address, as a DHCP server may";
  }

  /** Not all: somebody must be where the others look for it. */
  @Override
  public List<Victims> victims() {
    return List.of(Victims.ONE, Victims.LEADER, Victims.MINORITY, Victims.MAJORITY);
  }

  @Override
  public Disturbance draw(
      LiveCluster cluster, Victims victims, List<String> hosts, RandomGenerator random) {
    return new Move(cluster, victims, hosts, Victims.voters(cluster));
  }

  private record Move(LiveCluster cluster, Victims victims, List<String> hosts, List<String> voters)
      implements Disturbance {
    @Override
    public String kind() {
      return "renumber-" + victims.word();
    }

    @Override
    public Act act() {
      return Act.on("renumber", hosts);
    }

    @Override
    public Act end() {
      return Act.on("renumbered", hosts);
    }

    @Override
    public boolean leavesMajority() {
      return Victims.leaveMajority(voters, hosts);
    }

    @Override
    public void strike() {
      cluster.renumber(hosts);
    }

    /** The new address answers, whoever has it. */
    @Override
    public void prove() {
      String other =
          cluster.hosts().stream().filter(host -> !hosts.contains(host)).findFirst().orElseThrow();
      for (String host : hosts) {
        if (!cluster.hasPath(other, host, "tcp")) {
          throw new ApiException(
              ErrorKind.REFUSED, other + " cannot reach " + host + " at its new address");
        }
      }
    }

    /** There is nothing to lift. */
    @Override
    public void lift() {}

    @Override
    public void awaitMended() {
      Reunion.await(cluster, kind());
    }
  }
}
