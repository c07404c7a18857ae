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
 * host labels, and a coordinator acts on it.
 *
 * @param recoveryEpoch the recovery epoch in which it has reclaimed its blocks
 */
public record WorkerClaim(String node, long recoveryEpoch) {
  private static final String NODE = "weft.kubernetes.node";
  private static final String EPOCH = "weft.kubernetes.epoch";
  private static final Pattern NODE_NAME = Pattern.compile("[a-z0-9][a-z0-9.-]{0,252}");
  private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}");

  public SortedMap<String, String> labels() {
    return new TreeMap<>(Map.of(NODE, node, EPOCH, Long.toString(recoveryEpoch)));
  }

  /**
   * Reads a claim from host labels. An invalid Node name is ignored, because the name goes into an
   * API request.
   */
  static Optional<WorkerClaim> of(Map<String, String> labels) {
    String node = labels.getOrDefault(NODE, "");
    String recoveryEpoch = labels.getOrDefault(EPOCH, "");
    return NODE_NAME.matcher(node).matches() && NUMBER.matcher(recoveryEpoch).matches()
        ? Optional.of(new WorkerClaim(node, Long.parseLong(recoveryEpoch)))
        : Optional.empty();
  }

  boolean isPending(NodeId host, Roster roster) {
    return recoveryEpoch == roster.epoch().number()
        && roster.status(host) != Roster.Status.MEMBER
        && !roster.lost().contains(host);
  }

  /**
   * Lists the worker in the roster. The Node must name the host too. Otherwise a worker could
   * displace another Node's host.
   */
  Roster applyTo(Roster roster, NodeId host, UnaryOperator<String> nodeHost) {
    return isPending(host, roster) && nodeHost.apply(node).equals(host.hex())
        ? roster.with(host, node, Roster.Status.MEMBER)
        : roster;
  }
}
