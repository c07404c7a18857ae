package io.weft.node.resource.flows;

import io.weft.hostnet.flow.FlowSample.Arrival;
import io.weft.node.api.view.FlowView;
import io.weft.node.api.view.WorkloadFlowView;
import io.weft.node.api.view.WorkloadFlowsView;
import io.weft.node.api.view.WorkloadView;
import io.weft.node.resource.flows.FlowTable.Seen;
import io.weft.overlay.policy.Party;
import io.weft.overlay.policy.Verdict;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.PolicyIndex;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** This host's distinct flows in bounded memory, and when it missed some. Thread-safe. */
final class FlowHistory {
  static final int MAX_PASSED = 4_096;

  /**
   * The capacity for denied flows. They are kept apart, so that a denied scan evicts nothing that a
   * suggestion needs.
   */
  static final int MAX_DENIED = 1_024;

  /** The capacity of each table of lookups that yield no rules: failed ones and refused ones. */
  static final int MAX_LOOKUPS = 512;

  /** With more clients than this, a port that Docker publishes counts as public. */
  static final int MAX_CLIENTS = 16;

  static final String ALL_NETWORKS = "";

  enum Gap {
    RESTARTED("the agent was down, or lost its flows, until"),
    SAMPLED("new flows exceeded the sampling rate"),
    VANISHED("an endpoint was removed before its flow was recorded"),
    FLUSHED("flows were not sampled after a firewall flush"),
    LOOKUPS_SKIPPED("some lookups could not be recorded"),
    SHARED_ADDRESS("too many names shared one address"),
    EVICTED_LOOKUPS("the history is full and dropped lookups last seen"),
    EVICTED("the history is full and dropped flows last seen"),
    EVICTED_OUTBOUND("the history is full and dropped outbound flows last seen"),
    EVICTED_BY_NAME(EVICTED_OUTBOUND.text);

    private final String text;

    Gap(String text) {
      this.text = text;
    }

    boolean affects(FlowQuery query) {
      return switch (this) {
        case EVICTED_OUTBOUND -> query.outbound() && !query.domains();
        case EVICTED_BY_NAME, EVICTED_LOOKUPS, LOOKUPS_SKIPPED, SHARED_ADDRESS -> query.domains();
        case RESTARTED, SAMPLED, VANISHED, FLUSHED, EVICTED -> true;
      };
    }
  }

  record Loss(Gap gap, String network) {}

  /** A flow as {@link #add} takes it. */
  record Entry(Seen seen, boolean wouldDeny) {}

  private final FlowTable passed = new FlowTable(MAX_PASSED);
  private final FlowTable denied = new FlowTable(MAX_DENIED);
  private final FlowTable outbound = new FlowTable(MAX_PASSED);
  private final FlowTable answered = new FlowTable(MAX_PASSED);
  private final FlowTable failed = new FlowTable(MAX_LOOKUPS);
  private final FlowTable refused = new FlowTable(MAX_LOOKUPS);
  private final FlowTable published = new FlowTable(MAX_PASSED);
  private final Map<Loss, Long> losses = new LinkedHashMap<>();
  private long changes;

  // The same flows again, where a name takes one entry however many addresses it has.
  private final FlowTable deniedByName = new FlowTable(MAX_DENIED);
  private final FlowTable outboundByName = new FlowTable(MAX_PASSED);

  /**
   * Records a flow. {@code wouldDeny} is part of its key, to separate clients that only an address
   * rule distinguishes.
   */
  void add(Connection flow, boolean allowed, boolean wouldDeny, long nowMillis) {
    add(new Seen(flow, allowed, nowMillis, null), wouldDeny);
  }

  /** Records a flow with the verdict that it was observed to get. */
  void add(Connection flow, FlowView observed, long nowMillis) {
    boolean allowed = observed.direction() == null;
    add(
        new Seen(flow, allowed, nowMillis, allowed ? null : observed),
        !flow.isLookup() && !observed.wouldDeny().isEmpty());
  }

  private synchronized void add(Seen seen, boolean wouldDeny) {
    changes++;
    Connection flow = seen.connection();
    List<Object> byAddress = key(flow, identity(flow.to()), wouldDeny);
    List<Object> byName =
        flow.to().domain() == null
            ? byAddress
            : key(flow, WorkloadViews.byName(flow.to(), List.of()), wouldDeny);
    if (flow.isFailedLookup()) {
      failed.put(byName, new Seen(flow, false, seen.millis(), null));
    } else if (flow.isLookup() && seen.passed()) {
      evicted(Gap.EVICTED_LOOKUPS, answered.put(byName, seen));
    } else if (flow.isLookup()) {
      refused.put(byName, seen);
    } else if (!seen.passed()) {
      denied.put(byAddress, seen);
      deniedByName.put(byName, seen);
    } else if (flow.arrival() != Arrival.DIRECT) {
      addPublished(seen, byAddress, wouldDeny);
    } else if (flow.to().endpoint() == null) {
      // A crawler must not evict the flows between workloads.
      evicted(Gap.EVICTED_OUTBOUND, outbound.put(byAddress, seen));
      evicted(Gap.EVICTED_BY_NAME, outboundByName.put(byName, seen));
    } else {
      evicted(Gap.EVICTED, passed.put(byAddress, seen));
    }
  }

  /** Records a client of a published port. A public server's further clients share one entry. */
  private void addPublished(Seen seen, List<Object> key, boolean wouldDeny) {
    Connection flow = seen.connection();
    Connection anyone =
        new Connection(
            flow.network(),
            flow.from(),
            flow.to(),
            flow.protocol(),
            flow.port(),
            true,
            List.of(),
            flow.arrival());
    List<Object> shared = key(anyone, identity(flow.to()), wouldDeny);
    boolean crowded =
        flow.arrival() == Arrival.PUBLISHED
            && !flow.published()
            && !published.contains(key)
            && (published.contains(shared)
                || published.stream()
                        .map(Seen::connection)
                        .filter(other ->
                            other.portText().equals(flow.portText())
                                && other.network().equals(flow.network())
                                && identity(other.to()).equals(identity(flow.to())))
                        .count()
                    >= MAX_CLIENTS);
    evicted(
        Gap.EVICTED,
        crowded
            ? published.put(shared, new Seen(anyone, true, seen.millis(), null))
            : published.put(key, seen));
  }

  private static List<Object> key(Connection flow, Object destination, boolean wouldDeny) {
    return List.of(
        flow.network(),
        flow.published() ? WorkloadView.OUTSIDE : identity(flow.from()),
        destination,
        flow.siblings().stream().map(Connection::network).toList(),
        flow.portText(),
        flow.arrival(),
        wouldDeny);
  }

  private void evicted(Gap gap, List<Seen> flows) {
    flows.forEach(seen -> missed(gap, seen.connection().network(), seen.millis()));
  }

  /**
   * A party's share of a flow's key. Replicas share an entry only if no selector can tell them
   * apart.
   */
  private static List<Object> identity(Party party) {
    EndpointRecord endpoint = party.selectable();
    return endpoint == null
        ? List.of(party.address())
        : List.of(
            endpoint.labels(),
            WorkloadViews.of(party, List.of()).labels().isEmpty() ? party.address() : "");
  }

  synchronized void missed(Gap gap, String network, long millis) {
    changes++;
    losses.merge(new Loss(gap, network), millis, Math::max);
  }

  /** Increases with each change. */
  synchronized long changes() {
    return changes;
  }

  /** The flows that a suggestion needs, oldest first. */
  synchronized List<Entry> passedFlows() {
    return Stream.of(passed, published, outbound, outboundByName, answered)
        .flatMap(table ->
            table
                .entries()
                .map(entry -> new Entry(entry.getValue(), entry.getKey().getLast().equals(true))))
        .distinct()
        .sorted(Comparator.comparingLong(entry -> entry.seen().millis()))
        .toList();
  }

  synchronized Map<Loss, Long> losses() {
    return Map.copyOf(losses);
  }

  /** Drops a network's flows, so that a later network of the same name does not inherit them. */
  synchronized void forget(String network) {
    changes++;
    Stream.concat(tables(false), tables(true)).distinct().forEach(table -> table.forget(network));
    losses.keySet().removeIf(loss -> loss.network().equals(network));
  }

  WorkloadFlowsView report(FlowQuery query, PolicyIndex policies, long nowMillis) {
    long start = query.sinceMillis() == 0 ? 0 : nowMillis - query.sinceMillis();
    Map<List<Object>, WorkloadFlowView> flows = new LinkedHashMap<>();
    for (Seen seen : entries(query.domains())) {
      if (seen.millis() >= start && query.covers(seen.connection().network())) {
        WorkloadFlowView view = view(seen, query, policies);
        if (!seen.connection().isFailedLookup()
            || view.verdict().equals(WorkloadFlowView.WOULD_DENY)) {
          view.addTo(flows);
        }
      }
    }
    // An allowed lookup is worth a row only if no connection followed.
    Set<List<Object>> connected =
        flows.values().stream()
            .filter(flow -> !flow.lookup() && PolicySuggester.works(flow))
            .map(FlowHistory::ends)
            .collect(Collectors.toSet());
    flows
        .values()
        .removeIf(flow ->
            flow.lookup()
                && flow.passed()
                && flow.verdict().equals(WorkloadFlowView.ALLOWED)
                && connected.contains(ends(flow)));
    return new WorkloadFlowsView(List.copyOf(flows.values()), gaps(query, start, nowMillis));
  }

  private static List<Object> ends(WorkloadFlowView flow) {
    return List.of(flow.network(), flow.from(), Objects.requireNonNullElse(flow.to().domain(), ""));
  }

  private Stream<FlowTable> tables(boolean domains) {
    return domains
        ? Stream.of(passed, published, outboundByName, deniedByName, answered, failed, refused)
        : Stream.of(passed, published, outbound, denied);
  }

  private synchronized List<Seen> entries(boolean domains) {
    return tables(domains).flatMap(FlowTable::stream).toList();
  }

  private synchronized List<String> gaps(FlowQuery query, long startMillis, long nowMillis) {
    Map<Gap, Long> latest = new TreeMap<>();
    losses.forEach((loss, millis) -> {
      if (millis >= startMillis
          && loss.gap().affects(query)
          && (loss.network().equals(ALL_NETWORKS) || query.covers(loss.network()))) {
        latest.merge(loss.gap(), millis, Math::max);
      }
    });
    return latest.entrySet().stream()
        .map(e -> e.getKey().text + " " + age(nowMillis - e.getValue()) + " ago")
        .toList();
  }

  /** Formats an age, rounded down so that passing it to {@code --since} excludes the gap. */
  static String age(long millis) {
    Duration age = Duration.ofMillis(millis);
    return age.toHours() > 1
        ? age.toHours() + "h"
        : age.toMinutes() > 1 ? age.toMinutes() + "m" : age.toSeconds() + "s";
  }

  private static WorkloadFlowView view(Seen seen, FlowQuery query, PolicyIndex policies) {
    List<String> labels = query.labels();
    Connection flow = seen.connection();
    Verdict enforced = flow.enforced(policies);
    List<String> audit = flow.wouldDeny(policies);
    FlowView denial = seen.denial();
    String verdict = enforced.allowed() ? WorkloadFlowView.ALLOWED : WorkloadFlowView.DENIED;
    return new WorkloadFlowView(
        flow.network(),
        flow.published() ? WorkloadView.OUTSIDE : WorkloadViews.of(flow.from(), labels),
        query.domains()
            ? WorkloadViews.destination(flow, labels)
            : WorkloadViews.of(flow.to(), labels),
        flow.portText(),
        audit.isEmpty() ? verdict : WorkloadFlowView.WOULD_DENY,
        denial != null
            ? denial.policies()
            : audit.isEmpty() ? enforced.deciding().policies() : audit,
        seen.passed(),
        seen.millis(),
        denial != null ? denial.reason() : flow.cause(policies),
        flow.arrival() == Arrival.DIRECT ? null : true);
  }
}
