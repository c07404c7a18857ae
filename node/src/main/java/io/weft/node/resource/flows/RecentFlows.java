package io.weft.node.resource.flows;

import io.weft.node.api.view.FlowView;
import io.weft.node.api.view.FlowsView;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/** This host's latest samples and lookups. Not thread-safe. */
final class RecentFlows {
  /**
   * The number of flows kept of each kind. Separate limits stop busy traffic and lookups from
   * evicting denied connections.
   */
  private static final int RETAINED = 1_000;

  private record Kind(boolean lookup, String verdict, boolean audited) {}

  private record Row(FlowView byAddress, FlowView byName) {}

  private final Map<Kind, Deque<Row>> rows = new HashMap<>();
  private long index;

  long nextIndex() {
    return ++index;
  }

  void add(FlowView flow, boolean named) {
    Deque<Row> recent =
        rows.computeIfAbsent(
            new Kind(flow.lookup(), flow.verdict(), !flow.wouldDeny().isEmpty()),
            _ -> new ArrayDeque<>());
    recent.addLast(new Row(named ? flow.byAddress() : flow, flow));
    if (recent.size() > RETAINED) {
      recent.removeFirst();
    }
  }

  FlowsView after(long after, boolean deniedOnly, boolean domains) {
    long seen = after > index ? 0 : after; // the agent has restarted
    return new FlowsView(
        rows.values().stream()
            .flatMap(Deque::stream)
            .map(row -> domains ? row.byName() : row.byAddress())
            .filter(flow -> flow.index() > seen && (domains || !flow.lookup()))
            .filter(flow -> !deniedOnly || flow.direction() != null)
            .sorted(Comparator.comparingLong(FlowView::index))
            .toList(),
        index);
  }
}
