package io.weft.chaos.nemesis;

import io.weft.chaos.cluster.LiveCluster;
import io.weft.node.api.ApiException;
import io.weft.node.api.view.VotersView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.random.RandomGenerator;

/** The hosts that a fault targets. */
enum Victims {
  ONE,
  LEADER,
  MINORITY,
  MAJORITY,
  ALL;

  private static final int LEADER_LIMIT_SECONDS = 60;
  private static final int POLL_MILLIS = 50;

  String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  static List<String> words(List<Victims> victims) {
    return victims.stream().map(Victims::word).toList();
  }

  static Victims named(String word) {
    return valueOf(word.toUpperCase(Locale.ROOT));
  }

  /** Selects the target hosts from the cluster's current state. */
  List<String> of(LiveCluster cluster, RandomGenerator random) {
    List<String> hosts = cluster.hosts();
    return switch (this) {
      case LEADER -> List.of(leader(cluster));
      case ONE -> some(hosts, 1, random);
      case MINORITY -> some(hosts, Math.max(1, (hosts.size() - 1) / 2), random);
      case MAJORITY -> some(hosts, hosts.size() / 2 + 1, random);
      case ALL -> hosts;
    };
  }

  /** The hosts that vote on the registry. */
  static List<String> voters(LiveCluster cluster) {
    return cluster.hosts().stream().filter(host -> isVoter(cluster, host)).toList();
  }

  static boolean isVoter(LiveCluster cluster, String host) {
    return List.of("leader", "follower").contains(cluster.client(host).status().raftRole());
  }

  /** Whether a quorum remains without these hosts. */
  static boolean leaveMajority(List<String> voters, List<String> hosts) {
    return voters.stream().filter(voter -> !hosts.contains(voter)).count() > voters.size() / 2;
  }

  static List<String> some(List<String> hosts, int count, RandomGenerator random) {
    List<String> mixed = new ArrayList<>(hosts);
    Collections.shuffle(mixed, Random.from(random));
    return mixed.subList(0, count).stream().sorted().toList();
  }

  /** The registry's leader. Waits until there is one. */
  static String leader(LiveCluster cluster) {
    long deadlineNanos = System.nanoTime() + LEADER_LIMIT_SECONDS * 1_000_000_000L;
    while (true) {
      for (String host : cluster.hosts()) {
        if (leads(cluster, host)) {
          return host;
        }
      }
      if (System.nanoTime() > deadlineNanos) {
        throw new StuckException(
            "no registry leader was elected within " + LEADER_LIMIT_SECONDS + " s");
      }
      Pause.millis(POLL_MILLIS);
    }
  }

  private static boolean leads(LiveCluster cluster, String host) {
    try {
      VotersView voters = cluster.client(host).voters();
      return cluster.client(host).status().node().equals(voters.leader());
    } catch (ApiException e) {
      return false; // not now
    }
  }
}
