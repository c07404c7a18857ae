package io.weft.node.resource.flows;

import io.weft.node.api.ApiException;
import io.weft.node.api.Json;
import io.weft.node.control.CoreClient;
import io.weft.overlay.agent.HostCore;
import io.weft.overlay.agent.access.RpcTopic;
import io.weft.overlay.agent.rpc.RpcController;
import io.weft.overlay.input.InputText;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.HostState;
import io.weft.security.identity.NodeId;
import java.io.IOException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Semaphore;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/** Collects the flows of all hosts on request, and serves this host's to its peers. */
final class ClusterFlows {
  private static final RpcTopic TOPIC = RpcTopic.FLOWS;
  private static final int MAX_CALLS = 16;
  private static final int MAX_SERVED = 16;
  private static final int MAX_RESPONSE_BYTES = 2 << 20;
  private static final int MAX_FLOWS = 16_384;
  private static final int MAX_GAPS_PER_HOST = 8;
  private static final String TRUNCATED =
      "there are too many flows to list; choose one network or a shorter period";

  private final CoreClient calls;
  private final FlowMonitor local;
  private final Semaphore slots = new Semaphore(MAX_SERVED);

  ClusterFlows(CoreClient calls, FlowMonitor local) {
    this.calls = calls;
    this.local = local;
  }

  void listen() {
    calls.put(
        new RpcController.Serve(
            TOPIC,
            request ->
                Thread.startVirtualThread(
                    () ->
                        calls.put(new RpcController.Respond(request, serve(request.payload()))))));
  }

  private byte[] serve(byte[] request) {
    if (!slots.tryAcquire()) {
      return Json.bytes(WorkloadFlowsView.missing("it is busy with other requests; try again"));
    }
    try {
      return encode(local.report(Json.answer(request, FlowQuery.class)));
    } catch (IOException | RuntimeException e) {
      return Json.bytes(WorkloadFlowsView.missing("it cannot list its flows: " + e.getMessage()));
    } finally {
      slots.release();
    }
  }

  private static byte[] encode(WorkloadFlowsView report) {
    byte[] bytes = Json.bytes(report);
    return bytes.length <= MAX_RESPONSE_BYTES
        ? bytes
        : encode(
            new WorkloadFlowsView(
                report.flows().subList(0, report.flows().size() / 2), List.of(TRUNCATED)));
  }

  /** Queries this host and then others, up to {@code maxHosts} in total. */
  WorkloadFlowsView collect(FlowQuery query, int maxHosts) {
    NodeId self = calls.look(HostCore::self).id();
    List<Host> hosts =
        calls.look(core -> core.registry().hosts()).stream()
            .filter(host -> host.state() == HostState.ACTIVE)
            .filter(
                host ->
                    query.network() == null || host.grant().scope().allowsNetwork(query.network()))
            .sorted(Comparator.comparing(host -> !host.id().equals(self)))
            .toList();
    Map<List<Object>, WorkloadFlowView> flows = new LinkedHashMap<>();
    Set<String> gaps = new TreeSet<>();
    boolean worker = calls.look(core -> core.registry().isWorker(self));
    if (worker) {
      gaps.add("a worker sees only its own flows; run this on an admin host");
    } else if (hosts.size() > maxHosts) {
      gaps.add(
          "only %d of %d hosts were queried; run 'weft flows --all-hosts'"
              .formatted(maxHosts, hosts.size()));
    }
    hosts.stream()
        .filter(host -> !worker || host.id().equals(self))
        .limit(maxHosts)
        .gather(
            Gatherers.mapConcurrent(
                MAX_CALLS,
                host ->
                    Map.entry(
                        host, host.id().equals(self) ? local.report(query) : fetch(host, query))))
        .forEach(report -> merge(report.getKey(), report.getValue(), query, flows, gaps));
    return new WorkloadFlowsView(
        flows.values().stream()
            .sorted(
                Comparator.comparing(WorkloadFlowView::network)
                    .thenComparing(f -> f.from().name())
                    .thenComparing(f -> f.to().name())
                    .thenComparing(WorkloadFlowView::port))
            .toList(),
        List.copyOf(gaps));
  }

  private static void merge(
      Host host,
      WorkloadFlowsView report,
      FlowQuery query,
      Map<List<Object>, WorkloadFlowView> flows,
      Set<String> gaps) {
    report.gaps().stream()
        .limit(MAX_GAPS_PER_HOST)
        .forEach(gap -> gaps.add(host.name() + ": " + InputText.excerpt(gap)));
    for (WorkloadFlowView flow : report.flows()) {
      if (flows.size() == MAX_FLOWS) {
        gaps.add(TRUNCATED);
      } else if (query.covers(flow.network()) && couldObserve(host, flow)) {
        flow.addTo(flows);
      }
    }
  }

  /** A worker must not add rules between workloads that it may not run. */
  private static boolean couldObserve(Host host, WorkloadFlowView flow) {
    var scope = host.grant().scope();
    return scope.allowsNetwork(flow.network())
        && Stream.of(flow.from(), flow.to())
            .filter(WorkloadView::endpoint)
            .anyMatch(
                end ->
                    end.labels().entrySet().stream()
                        .allMatch(
                            label -> scope.allowsEndpointLabel(label.getKey(), label.getValue())));
  }

  private WorkloadFlowsView fetch(Host host, FlowQuery query) {
    try {
      byte[] response =
          calls.await(reply -> new RpcController.Call(host.id(), TOPIC, Json.bytes(query), reply));
      return Optional.ofNullable(Json.answer(response, WorkloadFlowsView.class))
          .orElseThrow(IOException::new);
    } catch (ApiException e) {
      return WorkloadFlowsView.missing("no report, because " + e.getMessage());
    } catch (IOException _) {
      return WorkloadFlowsView.missing("its report is malformed");
    }
  }
}
