package io.weft.chaos.nemesis;

import io.weft.chaos.cluster.LiveCluster;
import io.weft.node.api.ApiException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** Has hosts leave the cluster for good and join it again as new ones, with empty disks. */
final class ReplaceNemesis implements HostsNemesis {
  @Override
  public String name() {
    return "replace";
  }

  @Override
  public String description() {
    return "one host, the leader or a minority leave for good and join again as new ones";
  }

  @Override
  public boolean endsEndpoints() {
    return true;
  }

  @Override
  public List<Victims> victims() {
    return List.of(Victims.ONE, Victims.LEADER, Victims.MINORITY);
  }

  @Override
  public Disturbance draw(
      LiveCluster cluster, Victims victims, List<String> hosts, RandomGenerator random) {
    SortedMap<String, String> before = new TreeMap<>();
    hosts.forEach(host -> before.put(host, identity(cluster, host)));
    return new Replacement(cluster, victims, hosts, before, new ArrayList<>());
  }

  private static String identity(LiveCluster cluster, String host) {
    return cluster.client(host).status().node();
  }

  /**
   * Hosts that are to be others.
   *
   * @param before who they were
   * @param refusals why the first try failed, for the history
   */
  private record Replacement(
      LiveCluster cluster,
      Victims victims,
      List<String> hosts,
      SortedMap<String, String> before,
      List<String> refusals)
      implements Disturbance {
    @Override
    public String kind() {
      return "replace-" + victims.word();
    }

    @Override
    public Act act() {
      return Act.on("replace", hosts);
    }

    @Override
    public Act end() {
      Act end = Act.on("replaced", hosts);
      return refusals.isEmpty() ? end : end.with("refused", refusals.getFirst());
    }

    /** Who leaves in good order leaves a majority. */
    @Override
    public boolean leavesMajority() {
      return true;
    }

    /** Where another fault keeps a host from it, it is done once that is lifted. */
    @Override
    public void strike() {
      try {
        cluster.rejoin(hosts);
      } catch (ApiException e) {
        refusals.add(e.line());
      }
    }

    /** Who is still the same is looked at when all faults are lifted. */
    @Override
    public void prove() {}

    /** There is nothing to lift. */
    @Override
    public void lift() {}

    @Override
    public void awaitMended() {
      List<String> left = hosts.stream().filter(this::isSame).toList();
      if (!left.isEmpty()) {
        cluster.rejoin(left);
      }
      Reunion.await(cluster, kind());
    }

    private boolean isSame(String host) {
      try {
        return identity(cluster, host).equals(before.get(host));
      } catch (ApiException e) {
        return true; // it has left, and not joined again
      }
    }
  }
}
