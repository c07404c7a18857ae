package io.weft.simulator.scenario;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** A workload step. */
public sealed interface Work
    permits FeatureWork,
        Work.CreateNetwork,
        Work.Attach,
        Work.Churn,
        Work.Move,
        Work.Write,
        Work.Contend,
        Work.RemoveHost,
        Work.SetVoters,
        Work.Traffic,
        Work.RotateGossipKey,
        Work.RotateTunnelKeys,
        Work.RemoveNetwork {
  /** The start, in virtual milliseconds from the start of the run. */
  long atMillis();

  /**
   * Creates a network.
   *
   * @param subnet a CIDR
   * @param reserve the CIDR for explicitly requested addresses, or null
   */
  record CreateNetwork(long atMillis, String name, String subnet, @Nullable String reserve)
      implements Work {
    /** Creates a network step without reserved addresses. */
    public CreateNetwork(long atMillis, String name, String subnet) {
      this(atMillis, name, subnet, null);
    }
  }

  /**
   * Attaches endpoints.
   *
   * @param hosts empty for all hosts
   * @param dns whether they use the resolver
   * @param ip the address that the only endpoint requests, or null for any
   */
  record Attach(
      long atMillis,
      String network,
      int perHost,
      List<Integer> hosts,
      SortedMap<String, String> labels,
      boolean dns,
      @Nullable String ip)
      implements Work {
    /** With any addresses. */
    public Attach(
        long atMillis,
        String network,
        int perHost,
        List<Integer> hosts,
        SortedMap<String, String> labels,
        boolean dns) {
      this(atMillis, network, perHost, hosts, labels, dns, null);
    }

    /** Without labels or a resolver. */
    public Attach(long atMillis, String network, int perHost, List<Integer> hosts) {
      this(atMillis, network, perHost, hosts, Collections.emptySortedMap(), false);
    }

    /** Returns a copy with another count and hosts. */
    public Attach placed(int each, List<Integer> where) {
      return new Attach(atMillis, network, each, where, labels, dns, ip);
    }

    /** Copies the list. */
    public Attach {
      hosts = List.copyOf(hosts);
    }
  }

  /**
   * Periodically replaces a fraction of a network's endpoints.
   *
   * @param untilMillis inclusive
   * @param fraction in (0, 1]; at least one endpoint is replaced each time
   */
  record Churn(long atMillis, long everyMillis, long untilMillis, String network, double fraction)
      implements Work {}

  /**
   * Periodically moves one of a network's first reserved addresses to a random host.
   *
   * @param untilMillis inclusive
   * @param addresses how many addresses take part
   */
  record Move(long atMillis, long everyMillis, long untilMillis, String network, int addresses)
      implements Work {
    /** Returns a copy that ends earlier. */
    public Move until(long millis) {
      return new Move(atMillis, Math.min(everyMillis, millis), millis, network, addresses);
    }
  }

  /**
   * Writes to the registry at a fixed rate, through each admin in turn. A client that waited for
   * responses would send fewer writes during an outage, and so overstate availability.
   *
   * @param untilMillis inclusive
   */
  record Write(long atMillis, long everyMillis, long untilMillis) implements Work {
    /** Returns a copy that ends earlier. */
    public Write until(long millis) {
      return new Write(atMillis, Math.min(everyMillis, millis), millis);
    }
  }

  /**
   * Concurrent clients create and remove the same networks, for the linearizability check.
   *
   * @param everyMillis a client's mean pause after a response
   * @param untilMillis no request starts later
   * @param networks the number of names
   * @param users the number of clients
   * @param ballast triggers log compaction: each call adds a lease request for a missing network
   *     that lists this many foreign blocks; 1500 are about 15 KB
   */
  record Contend(
      long atMillis, long everyMillis, long untilMillis, int networks, int users, int ballast)
      implements Work {
    /** Without ballast. */
    public Contend(long atMillis, long everyMillis, long untilMillis, int networks, int users) {
      this(atMillis, everyMillis, untilMillis, networks, users, 0);
    }

    /** The most blocks that one command can list. */
    public static final int MAX_BALLAST = 4_000;

    /** The name prefix reserved for these networks. */
    public static final String PREFIX = "contended-";

    /** The range reserved for their subnets. */
    public static final String SUBNETS = "172.16.0.0/12";

    /** The network of this number, from 1. */
    public static String name(int number) {
      return PREFIX + number;
    }

    /** The subnet of the network of this number, from 1 to 16. */
    public static String subnet(int number) {
      return "172.%d.0.0/20".formatted(15 + number);
    }

    /** Estimates the number of calls. */
    public long calls() {
      return users * Math.max(0, untilMillis - atMillis) / everyMillis;
    }

    /** Returns a copy that ends earlier. */
    public Contend until(long millis) {
      return new Contend(atMillis, Math.min(everyMillis, millis), millis, networks, users, ballast);
    }
  }

  /** Removes a host, retrying until it is detected as failed. */
  record RemoveHost(long atMillis, int host) implements Work {}

  /**
   * Sets the voter policy.
   *
   * @param hosts the pinned voters; empty for automatic selection
   * @param count 0 to derive it from the cluster size
   * @param replaceAfterMillis the delay before a failed voter is replaced
   */
  record SetVoters(long atMillis, List<Integer> hosts, int count, long replaceAfterMillis)
      implements Work {
    /** Copies the list. */
    public SetVoters {
      hosts = List.copyOf(hosts);
    }
  }

  /**
   * Sends all-pairs traffic between some hosts' endpoints until the run ends, while a simulated
   * eavesdropper replays captured packets.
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

    /** Creates a service step that selects all of the network's endpoints. */
    public CreateService(long atMillis, String name, String network) {
      this(atMillis, name, network, Collections.emptySortedMap());
    }
  }

  /** A service's algorithm and the timing of its health check. */
  record Balancing(String algorithm, long intervalMillis, int maxFails, long ejectMillis) {
    /** The defaults of {@code weft service create}. */
    public static final Balancing DEFAULT = new Balancing("round-robin", 500, 2, 10_000);
  }

  /** Rotates the gossip key. */
  record RotateGossipKey(long atMillis) implements Work {}

  /**
   * Rekeys all tunnels at once.
   *
   * @param viaRegistry with one registry command, instead of a request to each agent
   */
  record RotateTunnelKeys(long atMillis, boolean viaRegistry) implements Work {
    /** With a request to each agent. */
    public RotateTunnelKeys(long atMillis) {
      this(atMillis, false);
    }
  }

  /** Removes a network, which is refused while it has endpoints. */
  record RemoveNetwork(long atMillis, String name) implements Work {}
}
