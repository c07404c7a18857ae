package io.weft.node.resource.flows;

import io.weft.node.api.ApiException;
import io.weft.node.api.Json;
import io.weft.node.api.view.WorkloadFlowView;
import io.weft.node.api.view.WorkloadFlowsView;
import io.weft.node.control.CoreClient;
import io.weft.overlay.agent.access.RpcTopic;
import io.weft.overlay.agent.rpc.RpcController;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.HostState;
import io.weft.overlay.registry.RegistryView;
import io.weft.security.identity.NodeId;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.stream.Gatherers;

/** Collects the flows of all hosts on request, and serves this host's to its peers. */
final class ClusterFlows {
  private static final RpcTopic TOPIC = RpcTopic.FLOWS;
  private static final int MAX_CALLS = 16;
  private static final int MAX_SERVED = 16;
  private static final int MAX_RESPONSE_BYTES = 2 << 20;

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
                Thread.startVirtualThread(() ->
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
    List<WorkloadFlowView> needed =
        report.flows().stream().filter(flow -> !flow.lookup() || flow.passed()).toList();
    if (bytes.length > MAX_RESPONSE_BYTES && needed.size() < report.flows().size()) {
      return encode(new WorkloadFlowsView(needed, report.gaps()));
    }
    return bytes.length <= MAX_RESPONSE_BYTES
        ? bytes
        : encode(
            new WorkloadFlowsView(
                report.flows().subList(0, report.flows().size() / 2),
                List.of(MergedFlows.TRUNCATED)));
  }

  /** Queries this host and then others, up to {@code maxHosts} in total. */
  WorkloadFlowsView collect(FlowQuery query, int maxHosts) {
    NodeId self = calls.self().id();
    List<Host> hosts =
        calls.registry(RegistryView::hosts).stream()
            .filter(host -> host.state() == HostState.ACTIVE)
            .filter(query::concerns)
            .sorted(Comparator.comparing(host -> !host.id().equals(self)))
            .toList();
    MergedFlows merged = new MergedFlows(query);
    boolean worker = calls.registry(registry -> registry.isWorker(self));
    if (worker) {
      merged.addGap("a worker sees only its own flows; run this on an admin host");
    } else if (hosts.size() > maxHosts) {
      merged.addGap(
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
        .forEach(report ->
            merged.add(report.getKey().name(), report.getKey().grant().scope(), report.getValue()));
    if (query.thorough()) {
      calls.registry(registry -> departures(registry, query)).ifPresent(merged::addGap);
    }
    return merged.view();
  }

  private static Optional<String> departures(RegistryView registry, FlowQuery query) {
    return registry.hosts().stream()
        .filter(host -> host.state() != HostState.ACTIVE && query.concerns(host))
        .max(Comparator.comparingLong(Host::sinceMillis))
        .filter(host ->
            query.sinceMillis() == 0
                || registry.timeMillis() - host.sinceMillis() <= query.sinceMillis())
        .map(host ->
            "%s left the cluster with its flows %s ago"
                .formatted(
                    host.name(), FlowHistory.age(registry.timeMillis() - host.sinceMillis())));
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
