package io.weft.chaos.nemesis;

import io.weft.chaos.cluster.LiveCluster;
import io.weft.node.api.ApiClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Deletes Weft's devices behind its back, and flushes the host's firewall. The agent puts all of it
 * back; it is over once it has.
 */
final class SabotageNemesis implements HostsNemesis {
  /** Names of Weft's bridges and VXLAN devices. */
  private static final String DEVICES =
      "$(ip -o link show | sed -n 's/^[0-9]*: \\(wf[bx][0-9]*\\)[:@].*/\\1/p')";

  /** Ends with 1 when there was nothing to delete. */
  private static final String DELETE =
      "all=\""
          + DEVICES
          + "\"; iptables -w -F; nft delete table inet weft-guard; [ -n \"$all\" ] &&"
          + " for one in $all; do ip link delete $one; done";

  private static final String ARE_THERE = "[ -n \"" + DEVICES + "\" ]";

  @Override
  public String name() {
    return "sabotage";
  }

  @Override
  public String description() {
    return "delete Weft's devices on one host, a minority or all, and flush the firewall there";
  }

  @Override
  public boolean needsEndpoints() {
    return true;
  }

  @Override
  public List<Victims> victims() {
    return List.of(Victims.ONE, Victims.MINORITY, Victims.ALL);
  }

  @Override
  public Disturbance draw(
      LiveCluster cluster, Victims victims, List<String> hosts, RandomGenerator random) {
    return new Deletion(cluster, victims, hosts);
  }

  private record Deletion(LiveCluster cluster, Victims victims, List<String> hosts)
      implements Disturbance {
    @Override
    public String kind() {
      return "sabotage-" + victims.word();
    }

    @Override
    public Act act() {
      return Act.on("sabotage", hosts);
    }

    @Override
    public Act end() {
      return Act.on("mended", hosts);
    }

    @Override
    public boolean leavesMajority() {
      return true;
    }

    @Override
    public void strike() {
      boolean struck = false;
      for (String host : hosts) {
        struck |= cluster.run(host, DELETE);
      }
      if (!struck) {
        throw new ApiException(
            ErrorKind.REFUSED, "there is no device of Weft's on " + String.join(", ", hosts));
      }
    }

    /** The deletion has said so itself. */
    @Override
    public void prove() {}

    /** There is nothing to lift. */
    @Override
    public void lift() {}

    @Override
    public void awaitMended() {
      Insistence.until(
          String.join(", ", hosts) + " have made their devices again since they were deleted",
          () -> hosts.stream().allMatch(this::isMended));
    }

    private boolean isMended(String host) {
      return cluster.run(host, ARE_THERE) || !hasEndpoints(cluster.client(host));
    }

    private static boolean hasEndpoints(ApiClient agent) {
      String self = agent.status().node();
      return agent.endpoints().endpoints().stream().anyMatch(e -> e.host().equals(self));
    }
  }
}
