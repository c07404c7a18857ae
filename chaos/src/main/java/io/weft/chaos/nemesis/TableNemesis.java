package io.weft.chaos.nemesis;

import io.weft.chaos.cluster.ClusterSpec;
import io.weft.chaos.cluster.LiveCluster;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** Deletes kernel entries. The fault ends when the agent has restored them. */
record TableNemesis(KernelTable table) implements HostsNemesis {
  @Override
  public String name() {
    return table.word();
  }

  @Override
  public String description() {
    return "delete the " + table.words() + " on " + ANY;
  }

  @Override
  public boolean needsEndpoints() {
    return true;
  }

  @Override
  public ClusterSpec needs() {
    return table.isOfIpsec() ? ClusterSpec.of(ClusterSpec.Part.KERNEL_DRIVER) : ClusterSpec.PLAIN;
  }

  @Override
  public Disturbance draw(
      LiveCluster cluster, Victims victims, List<String> hosts, RandomGenerator random) {
    // The clients may not have made enough endpoints yet.
    hosts.forEach(
        host -> Retry.until(host + " has " + table.words(), () -> table.hasAny(cluster, host)));
    return new Deletion(cluster, table, victims, hosts);
  }

  private record Deletion(
      LiveCluster cluster, KernelTable table, Victims victims, List<String> hosts)
      implements Disturbance {
    /** The attempt limit. Retries are needed because endpoints and other faults change entries. */
    private static final int TRIES = 50;

    private static final int BETWEEN_MILLIS = 200;

    @Override
    public String kind() {
      return table.word() + "-" + victims.word();
    }

    @Override
    public FaultAction act() {
      return FaultAction.on("sabotage", hosts).with("of", table.word());
    }

    @Override
    public FaultAction end() {
      return FaultAction.on("mended", hosts);
    }

    @Override
    public void strike() {
      List<String> left = new ArrayList<>(hosts);
      for (int i = 0; i < TRIES; i++) {
        left.removeIf(host -> table.empty(cluster, host));
        // The user driver's entries go with a host whose power another fault has cut.
        if (cluster.alive(left).isEmpty()) {
          return;
        }
        Pause.millis(BETWEEN_MILLIS);
      }
      throw new ApiException(
          ErrorKind.REFUSED, "there are no " + table.words() + " on " + String.join(", ", left));
    }

    /** The kernel confirmed the deletion, and the agent repairs it too fast to observe. */
    @Override
    public void prove() {}

    /** There is nothing to lift. */
    @Override
    public void lift() {}

    @Override
    public void awaitRecovery() {
      hosts.forEach(host ->
          Retry.until(
              host + " has its " + table.words() + " again (INV-NET-2)",
              () -> table.isWhole(cluster, host)));
    }
  }
}
