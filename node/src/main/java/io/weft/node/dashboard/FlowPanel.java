package io.weft.node.dashboard;

import io.weft.node.api.ApiException;
import io.weft.node.api.view.FlowView;
import io.weft.node.api.view.WorkloadFlowView;
import io.weft.node.api.view.WorkloadFlowsView;
import io.weft.node.api.view.WorkloadView;
import io.weft.node.report.Redaction;
import io.weft.node.resource.flows.FlowResource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The cluster's flows. Only a page's request refreshes them, and it never waits for a peer. */
public final class FlowPanel {
  private static final int MAX_HOSTS = 32;
  private static final int MAX_ROWS = 500;
  private static final int MAX_LOOKUPS = 50;
  private static final int MAX_DENIALS = 50;
  private static final int MAX_REFUSED_LOOKUPS = 20;
  private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final FlowResource resource;
  private volatile DashboardState.@Nullable Flows latest;
  private @Nullable Thread refresh;
  private long refreshedNanos;

  public FlowPanel(FlowResource resource) {
    this.resource = resource;
  }

  /** The latest denial of each source, destination and port; null if the kernel reports none. */
  @Nullable List<FlowView> denials() {
    Map<List<String>, FlowView> denials = new LinkedHashMap<>();
    try {
      for (FlowView flow : resource.listFlows(0, true, true).flows().reversed()) {
        denials.putIfAbsent(List.of(flow.network(), flow.from(), flow.to(), flow.port()), flow);
      }
    } catch (ApiException _) {
      return null;
    }
    return Stream.concat(
            denials.values().stream().filter(flow -> !flow.lookup()).limit(MAX_DENIALS),
            denials.values().stream().filter(FlowView::lookup).limit(MAX_REFUSED_LOOKUPS))
        .toList();
  }

  /** The latest flows; null until the first collection ends. */
  synchronized DashboardState.@Nullable Flows get() {
    if (refresh == null
        || (!refresh.isAlive() && System.nanoTime() - refreshedNanos > REFRESH_NANOS)) {
      refreshedNanos = System.nanoTime();
      refresh = Thread.startVirtualThread(() -> latest = collect());
    }
    return latest;
  }

  private static String name(WorkloadView workload) {
    return Redaction.label("name", workload.name());
  }

  private static DashboardState.FlowRow row(WorkloadFlowView f) {
    return new DashboardState.FlowRow(
        f.network(),
        name(f.from()),
        name(f.to()),
        f.port(),
        f.outcome(),
        f.policyText(),
        f.reason(),
        f.lastSeenMillis());
  }

  private DashboardState.Flows collect() {
    try {
      WorkloadFlowsView all = resource.overview(MAX_HOSTS);
      // One port of every pair comes first, so that a scan cannot fill the map.
      Set<List<Object>> pairs = new HashSet<>();
      List<DashboardState.FlowRow> first = new ArrayList<>();
      List<DashboardState.FlowRow> further = new ArrayList<>();
      for (WorkloadFlowView f : all.flows()) {
        if (!f.lookup()) {
          (pairs.add(List.of(f.network(), f.from(), f.to(), f.outcome())) ? first : further)
              .add(row(f));
        }
      }
      Stream<DashboardState.FlowRow> lookups =
          all.flows().stream()
              .filter(WorkloadFlowView::lookup)
              .sorted(Comparator.comparingLong(WorkloadFlowView::lastSeenMillis).reversed())
              .limit(MAX_LOOKUPS)
              .map(FlowPanel::row)
              .sorted(Comparator.comparing(DashboardState.FlowRow::to));
      return new DashboardState.Flows(
          all.flows().size(),
          Stream.concat(Stream.concat(first.stream(), further.stream()).limit(MAX_ROWS), lookups)
              .toList(),
          all.gaps());
    } catch (ApiException e) {
      return new DashboardState.Flows(0, List.of(), List.of(e.line()));
    }
  }
}
