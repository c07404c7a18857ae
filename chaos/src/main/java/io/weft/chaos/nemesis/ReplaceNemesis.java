package io.weft.chaos.nemesis;

import io.weft.chaos.cluster.LiveCluster;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.LeaveRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.apache.commons.io.FileUtils;

/** Removes hosts permanently. On healing, replacements with empty disks join. */
record ReplaceNemesis(Parting parting) implements HostsNemesis {
  /** How the hosts leave the cluster. */
  enum Parting {
    /** The hosts run {@code weft leave --purge}, so the cluster is smaller during the fault. */
    LEAVE("replace", "leave permanently"),
    /** The hosts are killed and their disks wiped. They count as voters until they are removed. */
    WIPE("wipe", "crash and lose their disks, are removed by an operator,");

    private final String nemesis;
    private final String words;

    Parting(String nemesis, String words) {
      this.nemesis = nemesis;
      this.words = words;
    }
  }

  @Override
  public String name() {
    return parting.nemesis;
  }

  @Override
  public String description() {
    return "one host, the leader or a minority " + parting.words + " and rejoin as new hosts";
  }

  @Override
  public boolean standsAlone() {
    return true;
  }

  @Override
  public List<Victims> victims() {
    return List.of(Victims.ONE, Victims.LEADER, Victims.MINORITY);
  }

  @Override
  public Disturbance draw(
      LiveCluster cluster, Victims victims, List<String> hosts, RandomGenerator random) {
    // A minority of the hosts may be a quorum of the voters, whose data would be lost.
    List<String> voters = Victims.voters(cluster);
    List<String> struck =
        Victims.leaveMajority(voters, hosts) ? hosts : hosts.subList(0, (voters.size() - 1) / 2);
    SortedMap<String, String> nodes = new TreeMap<>();
    struck.forEach(host -> nodes.put(host, cluster.client(host).status().node()));
    return new Replacement(cluster, parting, victims, nodes);
  }

  static void empty(Path directory) {
    try {
      FileUtils.cleanDirectory(directory.toFile());
    } catch (IOException e) {
      throw new ApiException(ErrorKind.REFUSED, "cannot empty " + directory, e);
    }
  }

  /**
   * The hosts to replace.
   *
   * @param nodes each host's former identity
   */
  private record Replacement(
      LiveCluster cluster, Parting parting, Victims victims, SortedMap<String, String> nodes)
      implements Disturbance {
    private List<String> hosts() {
      return List.copyOf(nodes.keySet());
    }

    @Override
    public String kind() {
      return parting.nemesis + "-" + victims.word();
    }

    @Override
    public FaultAction act() {
      return FaultAction.on(parting.nemesis, hosts()).parting(nodes.values());
    }

    @Override
    public List<String> parted() {
      return hosts();
    }

    @Override
    public FaultAction end() {
      return FaultAction.on("replaced", hosts());
    }

    @Override
    public List<String> mayEnd() {
      return hosts();
    }

    @Override
    public void strike() {
      switch (parting) {
        case LEAVE -> hosts().forEach(this::leave);
        case WIPE -> {
          cluster.kill(hosts());
          hosts().forEach(host -> empty(cluster.data(host)));
        }
      }
    }

    private void leave(String host) {
      try {
        cluster.client(host).leave(new LeaveRequest(true));
      } catch (ApiException e) {
        throw new StuckException(host + " cannot leave a healthy cluster: " + e.line());
      }
      Retry.until("the agent of " + host + " exits", () -> cluster.alive(List.of(host)).isEmpty());
    }

    @Override
    public void prove() {
      for (String host : hosts()) {
        if (!cluster.alive(List.of(host)).isEmpty()
            || Files.exists(cluster.data(host).resolve("identity").resolve("key.pem"))) {
          throw new ApiException(
              ErrorKind.REFUSED, host + " is still running or still has its identity");
        }
      }
    }

    @Override
    public void lift() {
      String other =
          cluster.hosts().stream().filter(h -> !nodes.containsKey(h)).findFirst().orElseThrow();
      Retry.until(
          "the registry has a leader again", () -> !cluster.client(other).networks().stale());
      if (parting == Parting.WIPE) {
        nodes.forEach((host, node) ->
            Retry.on(host + " is removed", () -> cluster.client(other).removeNode(node)));
      }
      cluster.join(hosts());
    }

    @Override
    public void awaitRecovery() {
      Reconvergence.await(cluster, kind());
    }
  }
}
