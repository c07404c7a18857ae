package io.weft.chaos.nemesis;

import io.weft.chaos.cluster.ClusterException;
import io.weft.chaos.cluster.LiveCluster;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.util.List;
import java.util.random.RandomGenerator;

/** Lowers some hosts' path MTU to the minimum. */
final class MtuNemesis implements HostsNemesis {
  /** The minimum MTU of IPv6 (RFC 8200, section 5). */
  private static final int NARROW = 1_280;

  private static final String UNDERLAY = "eth0";

  @Override
  public String name() {
    return "mtu";
  }

  @Override
  public String description() {
    return "lower the MTU to %d bytes on %s".formatted(NARROW, ANY);
  }

  @Override
  public Disturbance draw(
      LiveCluster cluster, Victims victims, List<String> hosts, RandomGenerator random) {
    return new Narrowing(cluster, victims, hosts, mtu(cluster, hosts.getFirst()));
  }

  private static int mtu(LiveCluster cluster, String host) {
    for (int mtu : new int[] {1_500, 9_000}) {
      if (has(cluster, host, mtu)) {
        return mtu;
      }
    }
    throw new ApiException(
        ErrorKind.REFUSED,
        "%s of %s has neither an MTU of 1500 nor of 9000".formatted(UNDERLAY, host));
  }

  private static boolean has(LiveCluster cluster, String host, int mtu) {
    return cluster.run(host, "ip link show dev %s | grep -q 'mtu %d '".formatted(UNDERLAY, mtu));
  }

  private record Narrowing(LiveCluster cluster, Victims victims, List<String> hosts, int formerMtu)
      implements Disturbance {
    @Override
    public String kind() {
      return "mtu-" + victims.word();
    }

    @Override
    public FaultAction act() {
      return FaultAction.on("mtu-narrow", hosts);
    }

    @Override
    public FaultAction end() {
      return FaultAction.on("mtu-wide", hosts);
    }

    /** Returns true, because Raft messages are small enough to pass. */
    @Override
    public boolean leavesMajority() {
      return true;
    }

    @Override
    public void strike() {
      set(NARROW);
    }

    @Override
    public void prove() {
      expect(NARROW);
    }

    @Override
    public void lift() {
      set(formerMtu);
      expect(formerMtu);
    }

    private void set(int mtu) {
      hosts.forEach(host -> cluster.run(host, "ip link set dev " + UNDERLAY + " mtu " + mtu));
    }

    private void expect(int mtu) {
      for (String host : hosts) {
        if (!has(cluster, host, mtu)) {
          throw new ClusterException(
              "%s of %s does not have an MTU of %d".formatted(UNDERLAY, host, mtu));
        }
      }
    }
  }
}
