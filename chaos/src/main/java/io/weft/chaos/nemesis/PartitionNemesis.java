package io.weft.chaos.nemesis;

import io.weft.chaos.cluster.LiveCluster;
import io.weft.chaos.underlay.ConnectivityCheck;
import io.weft.node.api.view.LabelsRequest;
import io.weft.simulator.history.Fault;
import io.weft.simulator.history.FaultSpan;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** Cuts hosts off from each other. */
final class PartitionNemesis implements Nemesis {
  /** How the hosts are cut apart. */
  private enum Shape {
    HALVES,
    ONE,
    LEADER,
    ONE_WAY,
    BRIDGE,
    RING,
    FLAPPING,
    UDP,
    TCP,
    REGION,
    CHAIN;

    String word() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** The smallest useful ring: with fewer hosts, each one reaches all the others. */
  private static final int FEWEST_IN_RING = 4;

  /** Enough regions to survive the loss of any one. */
  private static final int REGIONS = 3;

  /** The longest chain of hosts. Its ends are six relays apart, the most that a route allows. */
  private static final int MAX_CHAIN = 8;

  /** The partitions that leave a route between every pair of hosts. */
  private static final Set<String> ROUTABLE =
      Set.of("partition-bridge", "partition-ring", "partition-chain", "partition-udp");

  @Override
  public String name() {
    return "partition";
  }

  @Override
  public String description() {
    return "split the network in half; isolate one host, the leader or a region; drop one host's"
        + " outbound traffic; leave one host as the only bridge; give each host a different"
        + " majority ("
        + FEWEST_IN_RING
        + " hosts or more); isolate one host repeatedly; or drop only UDP or only TCP between"
        + " halves; or let each host reach only its neighbours in a chain";
  }

  @Override
  public List<String> targets() {
    return Stream.of(Shape.values()).map(Shape::word).toList();
  }

  @Override
  public boolean stacks() {
    return false;
  }

  @Override
  public int fewestHosts(String target) {
    return List.of(Shape.RING.word(), Shape.CHAIN.word()).contains(target) ? FEWEST_IN_RING : 1;
  }

  @Override
  public Disturbance draw(LiveCluster cluster, String target, RandomGenerator random) {
    Shape shape = Shape.values()[targets().indexOf(target)];
    List<String> hosts = cluster.hosts();
    return switch (shape) {
      case HALVES -> cut(cluster, "partition-halves", half(hosts, random), Loss.ALL);
      case ONE -> one(cluster, "partition-one", random);
      case LEADER -> cut(cluster, "partition-leader", List.of(Victims.leader(cluster)), Loss.ALL);
      case ONE_WAY -> cut(cluster, "partition-one-way", Victims.some(hosts, 1, random), Loss.SENT);
      case UDP -> cut(cluster, "partition-udp", half(hosts, random), Loss.UDP);
      case TCP -> cut(cluster, "partition-tcp", half(hosts, random), Loss.TCP);
      case BRIDGE -> bridge(cluster, Victims.some(hosts, 1, random).getFirst());
      case REGION -> cut(cluster, "partition-region", region(cluster, random), Loss.ALL);
      case CHAIN -> chain(cluster);
      case RING -> ring(cluster);
      case FLAPPING -> new Flapping(one(cluster, "partition-flapping", random), random.nextLong());
    };
  }

  /** The traffic that is dropped between the groups. */
  private enum Loss {
    ALL,
    /** Only the packets that the first group sends. */
    SENT,
    UDP,
    TCP;

    /** The protocol in command-line syntax; null for all protocols. */
    @Nullable String only() {
      return this == UDP || this == TCP ? name().toLowerCase(Locale.ROOT) : null;
    }
  }

  /** Assigns region labels to the hosts in turn, and returns the hosts of one region. */
  private static List<String> region(LiveCluster cluster, RandomGenerator random) {
    List<String> hosts = cluster.hosts();
    for (int i = 0; i < hosts.size(); i++) {
      Map<String, String> label = Map.of("region", "region" + (i % REGIONS + 1));
      cluster.client(hosts.get(i)).labels(new LabelsRequest(new TreeMap<>(label), null));
    }
    int lost = random.nextInt(REGIONS);
    return hosts.stream().filter(host -> hosts.indexOf(host) % REGIONS == lost).toList();
  }

  private static List<String> half(List<String> hosts, RandomGenerator random) {
    return Victims.some(hosts, hosts.size() / 2, random);
  }

  private static Disturbance cut(LiveCluster cluster, String kind, List<String> few, Loss loss) {
    List<List<String>> groups = List.of(few, without(cluster.hosts(), few));
    return new Cut(cluster, Victims.voters(cluster), kind, groups, loss);
  }

  private static Disturbance one(LiveCluster cluster, String kind, RandomGenerator random) {
    return cut(cluster, kind, Victims.some(cluster.hosts(), 1, random), Loss.ALL);
  }

  /** Two halves that reach each other through one host only. */
  private static Disturbance bridge(LiveCluster cluster, String host) {
    List<String> others = without(cluster.hosts(), List.of(host));
    int half = others.size() / 2;
    List<String> left = new ArrayList<>(others.subList(0, half));
    List<String> right = new ArrayList<>(others.subList(half, others.size()));
    left.add(host);
    right.add(host);
    List<List<String>> groups = List.of(left, right);
    return new Cut(cluster, Victims.voters(cluster), "partition-bridge", groups, Loss.ALL);
  }

  /** A ring in which every host reaches a different majority (Jepsen's majorities-ring). */
  private static Disturbance ring(LiveCluster cluster) {
    List<String> hosts = cluster.hosts();
    int eachSide = Math.ceilDiv(hosts.size() / 2, 2);
    List<List<String>> groups = new ArrayList<>();
    for (int first = 0; first < hosts.size(); first++) {
      List<String> group = new ArrayList<>();
      for (int i = 0; i <= eachSide; i++) {
        group.add(hosts.get((first + i) % hosts.size()));
      }
      groups.add(group);
    }
    return new Cut(cluster, Victims.voters(cluster), "partition-ring", groups, Loss.ALL);
  }

  /**
   * A chain in which each host reaches only its neighbours. Hosts beyond the maximum length share
   * the last position.
   */
  private static Disturbance chain(LiveCluster cluster) {
    List<String> hosts = cluster.hosts();
    int last = Math.min(MAX_CHAIN, hosts.size()) - 2;
    List<List<String>> groups =
        IntStream.rangeClosed(0, last)
            .mapToObj(i -> hosts.subList(i, i == last ? hosts.size() : i + 2))
            .toList();
    return new Cut(cluster, Victims.voters(cluster), "partition-chain", groups, Loss.ALL);
  }

  private static List<String> without(List<String> hosts, List<String> few) {
    return hosts.stream().filter(host -> !few.contains(host)).toList();
  }

  /** A partition that flaps several times before it heals. */
  private record Flapping(Disturbance cut, long seed) implements Disturbance {
    private static final int TIMES = 5;
    private static final int LEAST_MILLIS = 200;
    private static final int MOST_MILLIS = 3_000;

    @Override
    public String kind() {
      return cut.kind();
    }

    @Override
    public FaultAction act() {
      return cut.act();
    }

    @Override
    public FaultAction end() {
      return cut.end();
    }

    @Override
    public boolean leavesMajority() {
      return cut.leavesMajority();
    }

    @Override
    public void strike() {
      cut.strike();
    }

    @Override
    public void prove() {
      cut.prove();
    }

    @Override
    public void lift() {
      SplittableRandom random = new SplittableRandom(seed);
      for (int i = 1; i < TIMES; i++) {
        cut.lift();
        Pause.millis(random.nextInt(LEAST_MILLIS, MOST_MILLIS));
        cut.strike();
        cut.prove();
        Pause.millis(random.nextInt(LEAST_MILLIS, MOST_MILLIS));
      }
      cut.lift();
    }
  }

  private record Cut(
      LiveCluster cluster, List<String> voters, String kind, List<List<String>> groups, Loss loss)
      implements Disturbance {
    Cut {
      groups = List.copyOf(groups);
    }

    @Override
    public FaultAction act() {
      FaultAction act = FaultAction.of(new Fault.Partition(groups));
      if (ROUTABLE.contains(kind)) {
        act = act.flagged(FaultSpan.ROUTABLE);
      }
      if (loss != Loss.ALL && act.value() instanceof ObjectNode value) {
        // Not a partition as the checkers of membership know it.
        return new FaultAction(kind, value.put("lost", loss.name().toLowerCase(Locale.ROOT)));
      }
      return act;
    }

    @Override
    public FaultAction end() {
      return FaultAction.of(new Fault.Heal());
    }

    @Override
    public boolean leavesMajority() {
      // The registry's voters talk over links, and those are TCP.
      return ROUTABLE.contains(kind)
          || loss == Loss.UDP
          || voters.stream().anyMatch(voter -> reached(voter) > voters.size() / 2);
    }

    /** The number of voters that share a group with the given voter, including itself. */
    private long reached(String voter) {
      return voters.stream()
          .filter(o -> groups.stream().anyMatch(g -> g.contains(voter) && g.contains(o)))
          .count();
    }

    @Override
    public void strike() {
      ConnectivityCheck.expect(
          cluster, _ -> true); // a path that was down before would prove nothing
      cluster.partition(groups, loss == Loss.SENT, loss.only());
    }

    @Override
    public void prove() {
      ConnectivityCheck.expect(cluster, this::leavesOpen);
    }

    @Override
    public void lift() {
      cluster.healCuts();
      ConnectivityCheck.expect(cluster, _ -> true);
    }

    private boolean leavesOpen(ConnectivityCheck.Way way) {
      return groups.stream().anyMatch(g -> g.contains(way.from()) && g.contains(way.to()))
          || switch (loss) {
            case ALL -> false;
            case SENT -> !way.tcp() && !groups.getFirst().contains(way.from());
            case UDP -> way.tcp();
            case TCP -> !way.tcp();
          };
    }
  }
}
