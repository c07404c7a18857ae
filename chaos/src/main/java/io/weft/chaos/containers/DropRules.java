package io.weft.chaos.containers;

import io.weft.chaos.cluster.ClusterException;
import io.weft.chaos.cluster.HostNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Firewall rules that drop packets between containers. They have their own table, so flushing a
 * host's firewall heals no fault.
 */
final class DropRules {
  /** The interface that carries traffic between containers. */
  static final String DEVICE = "eth0";

  /** One drop rule, recorded so that it can be deleted individually. */
  private record Rule(HostNetwork network, String match) {
    void put() {
      if (!network.run("iptables -w -t raw -I " + match)) {
        throw new ClusterException("cannot add the iptables rule " + match);
      }
    }

    void remove() {
      if (!network.run("iptables -w -t raw -D " + match)) {
        throw new ClusterException("cannot delete the iptables rule " + match);
      }
    }
  }

  private final SortedMap<String, HostNetwork> networks;

  /** The hosts' MAC addresses, which identify a sender even if its IP address changes. */
  private final SortedMap<String, String> macs;

  private final List<Rule> cuts = new ArrayList<>();
  private final List<Rule> shares = new ArrayList<>();

  /** Takes each host's network and the MAC address of its device. */
  DropRules(SortedMap<String, HostNetwork> networks, SortedMap<String, String> macs) {
    this.networks = new TreeMap<>(networks);
    this.macs = new TreeMap<>(macs);
  }

  /** As {@link io.weft.chaos.cluster.LiveCluster#partition}. */
  void partition(List<List<String>> groups, boolean oneWay, @Nullable String only) {
    lift(cuts);
    String protocol = only == null ? "" : " -p " + only;
    for (String from : networks.keySet()) {
      for (String to : networks.keySet()) {
        boolean together = groups.stream().anyMatch(g -> g.contains(from) && g.contains(to));
        if (!from.equals(to) && !together && (!oneWay || groups.getFirst().contains(from))) {
          drop(cuts, to, "PREROUTING -m mac --mac-source " + macs.get(from) + protocol);
        }
      }
    }
  }

  /** As {@link io.weft.chaos.cluster.LiveCluster#lose}. */
  void lose(String host, int percent) {
    String chance =
        String.format(
            Locale.ROOT, " -m statistic --mode random --probability %.2f", percent / 100.0);
    drop(shares, host, "PREROUTING -i " + DEVICE + chance);
    drop(shares, host, "OUTPUT -o " + DEVICE + chance);
  }

  private void drop(List<Rule> rules, String host, String match) {
    Rule rule = new Rule(Objects.requireNonNull(networks.get(host), host), match + " -j DROP");
    rule.put();
    rules.add(rule);
  }

  /** As {@link io.weft.chaos.cluster.LiveCluster#healCuts}. */
  void healCuts() {
    lift(cuts);
  }

  /** As {@link io.weft.chaos.cluster.LiveCluster#heal}. */
  void heal() {
    lift(cuts);
    lift(shares);
  }

  private static void lift(List<Rule> rules) {
    while (!rules.isEmpty()) {
      rules.getLast().remove();
      rules.removeLast();
    }
  }
}
