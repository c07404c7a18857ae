package io.weft.overlay.arbiter;

import io.weft.security.identity.NodeId;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * A worker node's request to be listed in the roster, which it cannot write. It gossips this in its
 * host labels, and a steward acts on it.
 *
 * @param era the recovery epoch in which it has reclaimed its blocks
 */
public record WorkerClaim(String node, long era) {
  private static final String NODE = "weft.kubernetes.node";
  private static final String ERA = "weft.kubernetes.epoch";
  private static final Pattern NODE_NAME = Pattern.compile("[a-z0-9][a-z0-9.-]{0,252}");
  private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}");

  public SortedMap<String, String> labels() {
    return new TreeMap<>(Map.of(NODE, node, ERA, Long.toString(era)));
  }

  /** The name goes into an API request, so anything but a valid one is ignored. */
  static Optional<WorkerClaim> of(Map<String, String> labels) {
    String node = labels.getOrDefault(NODE, "");
    String era = labels.getOrDefault(ERA, "");
    return NODE_NAME.matcher(node).matches() && NUMBER.matcher(era).matches()
        ? Optional.of(new WorkerClaim(node, Long.parseLong(era)))
        : Optional.empty();
  }

  boolean isPending(NodeId host, Roster roster) {
    return era == roster.epoch().era()
        && roster.status(host) != Roster.Status.MEMBER
        && !roster.lost().contains(host);
  }

  /** The Node must name the host too. Otherwise a worker could displace another Node's host. */
  Roster applyTo(Roster roster, NodeId host, UnaryOperator<String> nodeHost) {
    return isPending(host, roster) && nodeHost.apply(node).equals(host.hex())
        ? roster.with(host, node, Roster.Status.MEMBER)
        : roster;
  }
}
