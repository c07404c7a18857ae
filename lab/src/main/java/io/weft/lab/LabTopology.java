package io.weft.lab;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.overlay.config.ConfigLoader;
import io.weft.overlay.config.ConfigResult;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * How the hosts of a lab differ.
 *
 * @param settings agent settings, by host and flattened key
 */
public record LabTopology(List<NatOptions> nats, Map<Integer, SortedMap<String, String>> settings) {
  /** No NATs, and default settings. */
  public static final LabTopology FLAT = new LabTopology(List.of(), Map.of());

  private static final List<String> RESERVED_KEYS =
      List.of("cluster", "name", "dataDir", "socket", "gossip.port");
  private static final Pattern ASSIGNMENT = Pattern.compile("(?:([^:=]*):)?([^=]+)=(.*)");

  /** Parses the arguments of {@code --nat}, {@code --label} and {@code --set}. */
  public static LabTopology parse(
      int hosts, List<String> nats, List<String> labels, List<String> settings) {
    LabOptions.checkHostCount(hosts);
    Map<Integer, SortedMap<String, String>> byHost = assignments("--set", settings, hosts);
    assignments("--label", labels, hosts)
        .forEach((host, pairs) -> {
          SortedMap<String, String> own = byHost.computeIfAbsent(host, _ -> new TreeMap<>());
          pairs.forEach(
              (key, value) -> own.merge("labels", key + "=" + value, (a, b) -> a + "," + b));
        });
    LabTopology topology =
        new LabTopology(nats.stream().map(nat -> NatOptions.parse(nat, hosts)).toList(), byHost);
    topology.checkNats(hosts);
    byHost.forEach(LabTopology::checkSettings);
    return topology;
  }

  private static Map<Integer, SortedMap<String, String>> assignments(
      String flag, List<String> arguments, int hosts) {
    Map<Integer, SortedMap<String, String>> byHost = new TreeMap<>();
    for (String argument : arguments) {
      Matcher parts = ASSIGNMENT.matcher(argument);
      if (!parts.matches()) {
        throw usage("invalid " + flag + " '" + argument + "': use [HOSTS:]KEY=VALUE");
      }
      Collection<Integer> targets =
          parts.group(1) == null
              ? IntStream.rangeClosed(1, hosts).boxed().toList()
              : Partition.group(parts.group(1), hosts);
      for (int host : targets) {
        byHost.computeIfAbsent(host, _ -> new TreeMap<>()).put(parts.group(2), parts.group(3));
      }
    }
    return byHost;
  }

  private void checkNats(int hosts) {
    Set<Integer> hidden = new TreeSet<>();
    for (NatOptions nat : nats) {
      for (int host : nat.hosts()) {
        if (!hidden.add(host)) {
          throw usage(
              "host " + host + " is behind two NATs: list it once, with the option 'double'");
        }
      }
    }
    if (hidden.size() == hosts) {
      throw usage("every host is behind a NAT: leave one outside for the others to join");
    }
  }

  private static void checkSettings(int host, Map<String, String> settings) {
    for (String key : RESERVED_KEYS) {
      if (settings.containsKey(key)) {
        throw usage("the lab sets '" + key + "' itself: remove that setting");
      }
    }
    if (ConfigLoader.load("", null, Map.of(), settings)
        instanceof ConfigResult.Invalid(var errors)) {
      throw usage(
          "host " + host + ": " + errors.getFirst().key() + ": " + errors.getFirst().message());
    }
  }

  private static ApiException usage(String message) {
    return new ApiException(ErrorKind.USAGE, message);
  }
}
