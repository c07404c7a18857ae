package io.weft.chaos.nemesis;

import io.weft.chaos.cluster.ClusterException;
import io.weft.chaos.cluster.ClusterSpec;
import io.weft.chaos.cluster.LiveCluster;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Gives hosts a firewall that drops forwarded packets, as Docker does, and flushes it once Weft has
 * added its rule. The flush also removes the {@code kernel} driver's guard (design/data-plane.md).
 */
final class FirewallNemesis implements HostsNemesis {
  private static final String SEES_BRIDGES =
      "iptables -w -S FORWARD && grep -qx 1 /proc/sys/net/bridge/bridge-nf-call-iptables";
  private static final String HAS_RULE = "iptables -w -S FORWARD | grep weft-bridged";
  private static final String HAS_GUARD = "nft list table inet weft-guard";

  @Override
  public String name() {
    return "firewall";
  }

  @Override
  public String description() {
    return "flush a default-deny firewall on " + ANY;
  }

  @Override
  public boolean needsEndpoints() {
    return true;
  }

  @Override
  public ClusterSpec needs() {
    return ClusterSpec.of(ClusterSpec.Part.IPTABLES);
  }

  @Override
  public List<String> needsOfMachine() {
    return List.of("br_netfilter");
  }

  @Override
  public Turn turn() {
    return Turn.AGENTS;
  }

  @Override
  public Disturbance draw(
      LiveCluster cluster, Victims victims, List<String> hosts, RandomGenerator random) {
    for (String host : hosts) {
      if (!cluster.run(host, SEES_BRIDGES)) {
        throw new ApiException(
            ErrorKind.REFUSED,
            "bridged frames bypass the firewall: install iptables, and load br_netfilter");
      }
      Retry.until(host + " has a network", () -> KernelTable.SABOTAGE.hasAny(cluster, host));
    }
    return new Flush(
        cluster, victims, hosts, hosts.stream().filter(h -> cluster.run(h, HAS_GUARD)).toList());
  }

  private record Flush(
      LiveCluster cluster, Victims victims, List<String> hosts, List<String> guarded)
      implements Disturbance {
    @Override
    public String kind() {
      return "firewall-" + victims.word();
    }

    @Override
    public FaultAction act() {
      return FaultAction.on("sabotage", hosts).with("of", "firewall");
    }

    @Override
    public FaultAction end() {
      return FaultAction.on("mended", hosts);
    }

    @Override
    public void strike() {
      hosts.forEach(host -> must(host, "iptables -w -P FORWARD DROP"));
      awaitRules();
      hosts.forEach(host -> must(host, "iptables -w -F"));
      guarded.forEach(host -> must(host, "nft delete table inet weft-guard"));
    }

    /** Does nothing, because the kernel has already confirmed the flush. */
    @Override
    public void prove() {}

    /** There is nothing to lift. */
    @Override
    public void lift() {}

    @Override
    public void awaitRecovery() {
      awaitRules();
    }

    /** Cleans up last, since the presence of Weft's rule does not prove that frames pass it. */
    @Override
    public void tidy() {
      hosts.forEach(host -> must(host, "iptables -w -P FORWARD ACCEPT"));
    }

    private void awaitRules() {
      for (String host : hosts) {
        String check = guarded.contains(host) ? HAS_RULE + " && " + HAS_GUARD : HAS_RULE;
        Retry.until(
            host + " has its rules in the firewall (INV-NET-2)", () -> cluster.run(host, check));
      }
    }

    private void must(String host, String command) {
      if (!cluster.run(host, command)) {
        throw new ClusterException("'" + command + "' failed on " + host);
      }
    }
  }
}
