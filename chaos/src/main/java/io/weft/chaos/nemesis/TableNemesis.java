package io.weft.chaos.nemesis;

import io.weft.chaos.cluster.LiveCluster;
import io.weft.chaos.cluster.Outfit;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** Deletes entries of the kernel's behind the agent's back; it is over once all are there again. */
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
  public Outfit needs() {
    return table.isOfIpsec() ? Outfit.of(Outfit.Part.KERNEL_DRIVER) : Outfit.PLAIN;
  }

  @Override
  public Disturbance draw(
      LiveCluster cluster, Victims victims, List<String> hosts, RandomGenerator random) {
    // The clients may not have made enough endpoints yet.
    hosts.forEach(
        host ->
            Insistence.until(host + " has " + table.words(), () -> table.hasAny(cluster, host)));
    return new Deletion(cluster, table, victims, hosts);
  }

  private record Deletion(
      LiveCluster cluster, KernelTable table, Victims victims, List<String> hosts)
      implements Disturbance {
    /** Entries come and go with the clients' endpoints, and with other faults. */
    private static final int TRIES = 50;

    private static final int BETWEEN_MILLIS = 200;

    @Override
    public String kind() {
      return table.word() + "-" + victims.word();
    }

    @Override
    public Act act() {
      return Act.on("sabotage", hosts).with("of", table.word());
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

    /** The kernel has said so; an agent mends it sooner than anyone could look. */
    @Override
    public void prove() {}

    /** There is nothing to lift. */
    @Override
    public void lift() {}

    @Override
    public void awaitMended() {
      hosts.forEach(
          host ->
              Insistence.until(
                  host + " has its " + table.words() + " again (INV-NET-2)",
                  () -> table.isWhole(cluster, host)));
    }
  }
}
