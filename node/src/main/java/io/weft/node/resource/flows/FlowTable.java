package io.weft.node.resource.flows;

import io.weft.node.api.view.FlowView;
import io.weft.overlay.policy.Party;
import io.weft.overlay.records.EndpointRecord;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The most recent flows, bounded in number and in the size of their endpoints' labels. */
final class FlowTable {
  /**
   * The limit on the total size of labels. A flow keeps its endpoints' labels in memory after the
   * endpoints are gone.
   */
  static final int MAX_LABEL_CHARS = 32 << 20;

  /** {@code denial} explains a denied flow under the policies of its time. */
  record Seen(Connection connection, boolean passed, long millis, @Nullable FlowView denial) {}

  private final SequencedMap<List<Object>, Seen> flows = new LinkedHashMap<>();
  private final int maxFlows;
  private long labelChars;

  FlowTable(int maxFlows) {
    this.maxFlows = maxFlows;
  }

  /** Adds a flow, and returns the flows that it evicts. */
  List<Seen> put(List<Object> key, Seen seen) {
    Seen replaced = flows.putLast(key, seen);
    labelChars += labelChars(seen) - (replaced == null ? 0 : labelChars(replaced));
    List<Seen> evicted = new ArrayList<>();
    while (flows.size() > maxFlows || labelChars > MAX_LABEL_CHARS) {
      Seen oldest = flows.pollFirstEntry().getValue();
      labelChars -= labelChars(oldest);
      evicted.add(oldest);
    }
    return evicted;
  }

  boolean contains(List<Object> key) {
    return flows.containsKey(key);
  }

  void forget(String network) {
    flows.values().removeIf(seen -> seen.connection().network().equals(network));
    labelChars = stream().mapToLong(FlowTable::labelChars).sum();
  }

  Stream<Map.Entry<List<Object>, Seen>> entries() {
    return flows.entrySet().stream();
  }

  Stream<Seen> stream() {
    return flows.values().stream();
  }

  private static long labelChars(Seen seen) {
    return labelChars(seen.connection().from()) + labelChars(seen.connection().to());
  }

  private static long labelChars(Party party) {
    EndpointRecord endpoint = party.endpoint();
    return endpoint == null
        ? 0
        : endpoint.labels().entrySet().stream()
            .mapToInt(label -> label.getKey().length() + label.getValue().length())
            .sum();
  }
}
