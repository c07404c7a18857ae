package io.weft.simulator.scenario;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Something that users do. */
public sealed interface Work
    permits FeatureWork,
        Work.CreateNetwork,
        Work.Attach,
        Work.Churn,
        Work.Move,
        Work.Contend,
        Work.RemoveHost,
        Work.SetVoters,
        Work.Traffic,
        Work.RotateGossipKey,
        Work.RotateTunnelKeys,
        Work.RemoveNetwork {
  /** When, in virtual milliseconds since the run began. */
  long atMillis();

  /**
   * Somebody creates a network.
   *
   * @param subnet CIDR
   * @param reserve CIDR: the part of it whose addresses are had by asking for them, or null
   */
  record CreateNetwork(long atMillis, String name, String subnet, @Nullable String reserve)
      implements Work {
    /** With nothing reserved. */
    public CreateNetwork(long atMillis, String name, String subnet) {
      this(atMillis, name, subnet, null);
    }
  }

  /**
   * Endpoints are attached.
   *
   * @param perHost how many on each host
   * @param hosts where; none: on every host
   * @param dns whether they use the resolver
   */
  record Attach(
      long atMillis,
      String network,
      int perHost,
      List<Integer> hosts,
      SortedMap<String, String> labels,
      boolean dns)
      implements Work {
    /** Without labels or a resolver. */
    public Attach(long atMillis, String network, int perHost, List<Integer> hosts) {
      this(atMillis, network, perHost, hosts, Collections.emptySortedMap(), false);
    }

    /** The same kind of endpoints, in other numbers or places. */
    public Attach placed(int each, List<Integer> where) {
      return new Attach(atMillis, network, each, where, labels, dns);
    }

    /** Copies the list. */
    public Attach {
      hosts = List.copyOf(hosts);
    }
  }

  /**
   * A share of a network's endpoints goes and as many new ones come, again and again.
   *
   * @param atMillis the first time
   * @param untilMillis the last time is not after this
   * @param fraction above 0, at most 1; at least one endpoint each time
   */
  record Churn(long atMillis, long everyMillis, long untilMillis, String network, double fraction)
      implements Work {}

  /**
   * Somebody takes one of a network's first reserved addresses over, on any host, from wherever it
   * is, again and again.
   *
   * @param atMillis the first time
   * @param untilMillis the last time is not after this
   * @param addresses how many there are to move
   */
  record Move(long atMillis, long everyMillis, long untilMillis, String network, int addresses)
      implements Work {
    /** The same, ending earlier. */
    public Move until(long millis) {
      return new Move(atMillis, Math.min(everyMillis, millis), millis, network, addresses);
    }
  }

  /**
   * Users make and remove the same few networks, and what they are told is judged together.
   *
   * @param atMillis when they begin
   * @param everyMillis how long each waits after an answer, on average
   * @param untilMillis nothing is asked for after this
   * @param networks how many names there are
   * @param users how many ask at a time
   * @param ballast with each call a lease is asked for in a network that there is not, and so many
   *     blocks are named as in foreign use: 1500 are some 15 KB that change nothing, so that the
   *     registry's log is soon compacted
   */
  record Contend(
      long atMillis, long everyMillis, long untilMillis, int networks, int users, int ballast)
      implements Work {
    /** Without ballast. */
    public Contend(long atMillis, long everyMillis, long untilMillis, int networks, int users) {
      this(atMillis, everyMillis, untilMillis, networks, users, 0);
    }

    /** The most that a command can name. */
    public static final int MAX_BALLAST = 4_000;

    /** What the names begin with; nobody else may use them. */
    public static final String PREFIX = "contended-";

    /** The subnets lie in it; nobody else may use them. */
    public static final String SUBNETS = "172.16.0.0/12";

    /** The network of this number, from 1. */
    public static String name(int number) {
      return PREFIX + number;
    }

    /** The subnet of the network of this number, from 1 to 16. */
    public static String subnet(int number) {
      return "172.%d.0.0/20".formatted(15 + number);
    }

    /** About how often somebody asks. */
    public long calls() {
      return users * Math.max(0, untilMillis - atMillis) / everyMillis;
    }

    /** The same, ending earlier. */
    public Contend until(long millis) {
      return new Contend(atMillis, Math.min(everyMillis, millis), millis, networks, users, ballast);
    }
  }

  /**
   * An operator says that a host will not come back; asked again until it is found dead.
   *
   * @param host its number
   */
  record RemoveHost(long atMillis, int host) implements Work {}

  /**
   * An operator says who votes.
   *
   * @param hosts these, or none: the cluster chooses
   * @param count how many the cluster chooses; 0: as the number of hosts asks for
   * @param replaceAfterMillis when it replaces one that has failed
   */
  record SetVoters(long atMillis, List<Integer> hosts, int count, long replaceAfterMillis)
      implements Work {
    /** Copies the list. */
    public SetVoters {
      hosts = List.copyOf(hosts);
    }
  }

  /**
   * An endpoint on each of some hosts sends to each other one until the run ends, and somebody
   * listens to the wires and sends again what is heard there.
   */
  record Traffic(long atMillis, String network) implements Work {}

  /** Creates a service that is balanced over the network's endpoints with these labels. */
  record CreateService(
      long atMillis,
      String name,
      String network,
      SortedMap<String, String> select,
      Balancing balancing)
      implements FeatureWork {
    /** With the default balancing. */
    public CreateService(
        long atMillis, String name, String network, SortedMap<String, String> select) {
      this(atMillis, name, network, select, Balancing.DEFAULT);
    }

    /** Over all endpoints. */
    public CreateService(long atMillis, String name, String network) {
      this(atMillis, name, network, Collections.emptySortedMap());
    }
  }

  /** A service's algorithm and the timing of its health check. */
  record Balancing(String algorithm, long intervalMillis, int maxFails, long ejectMillis) {
    /** As {@code weft service create} has it. */
    public static final Balancing DEFAULT = new Balancing("round-robin", 500, 2, 10_000);
  }

  /** Somebody rotates the gossip key. */
  record RotateGossipKey(long atMillis) implements Work {}

  /** Somebody has every host agree on fresh tunnel keys with every other, all at once. */
  record RotateTunnelKeys(long atMillis) implements Work {}

  /** Somebody removes a network; it is refused while it has endpoints. */
  record RemoveNetwork(long atMillis, String name) implements Work {}
}
