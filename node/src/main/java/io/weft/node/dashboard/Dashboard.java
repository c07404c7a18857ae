package io.weft.node.dashboard;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.node.api.Json;
import io.weft.node.api.view.BackendView;
import io.weft.node.api.view.DnsRecordView;
import io.weft.node.api.view.ServiceView;
import io.weft.node.api.view.TunnelView;
import io.weft.node.control.CoreClient;
import io.weft.node.dashboard.DashboardState.EventRow;
import io.weft.node.dashboard.DashboardState.HostRow;
import io.weft.node.events.EventLog;
import io.weft.node.events.FailureEvents;
import io.weft.node.health.HealthMonitor;
import io.weft.node.report.Redaction;
import io.weft.node.resource.networks.DnsResource;
import io.weft.node.resource.policies.PolicyResource;
import io.weft.node.resource.services.ServiceViews;
import io.weft.node.resource.status.StatusResource;
import io.weft.node.resource.tunnels.TunnelResource;
import io.weft.overlay.agent.query.PolicyQueries;
import io.weft.overlay.health.ClusterProblems;
import io.weft.overlay.health.Quorum;
import io.weft.overlay.registry.DnsRecordSet;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.RegistryView;
import io.weft.security.identity.NodeId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Assembles the page's data from local state only, so it works without a quorum. */
public record Dashboard(
    CoreClient calls,
    HealthMonitor health,
    EventLog events,
    StatusResource status,
    TunnelResource tunnels,
    PolicyResource policies,
    FlowPanel flows) {
  private static final int MAX_EVENTS = 100;
  private static final int MAX_SERVICES = 100;
  private static final int MAX_DNS_SETS = 100;

  /**
   * The event type that the dashboard hides. Every tunnel rekeys regularly, which would crowd out
   * all other events.
   */
  private static final String ROUTINE_EVENT = "key-rotated";

  public DashboardState state(String search) {
    Map<String, TunnelView> byPeer = new HashMap<>();
    tunnels.listTunnels().tunnels().forEach(tunnel -> byPeer.put(tunnel.peer(), tunnel));
    long sampledAtMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    EndpointSearch endpoints = calls.endpoints(EndpointSearch::of);
    Quorum quorum = calls.replica(Quorum::of);
    Map<NodeId, HostRow> hosts = new TreeMap<>();
    for (Host lost : calls.cluster(ClusterProblems::unreachable)) {
      NodeId id = lost.id();
      hosts.put(id, new HostRow(id.hex(), lost.name(), "", "failed", role(id, quorum), 0, null));
    }
    for (Member member : calls.members()) {
      NodeId id = member.id();
      if (member.state() != MemberState.LEFT) {
        hosts.put(
            id,
            new HostRow(
                id.hex(),
                member.name(),
                member.address().toString(),
                member.state().name().toLowerCase(Locale.ROOT),
                role(id, quorum),
                endpoints.countOn(id),
                byPeer.get(id.hex())));
      }
    }
    return new DashboardState(
        sampledAtMillis,
        status.getStatus(),
        List.copyOf(hosts.values()),
        health.addresses(),
        endpoints.find(search),
        PolicyPanel.of(calls.policies(PolicyQueries::policies), policies, flows.resource()),
        flows.get(),
        services(),
        dns(),
        recentEvents());
  }

  private DashboardState.Services services() {
    List<ServiceView> all =
        calls.services(ServiceViews::all).stream()
            .filter(service -> service.balancer() != null)
            .sorted(Comparator.comparing(Dashboard::isHealthy))
            .toList();
    return new DashboardState.Services(
        all.size(), all.stream().limit(MAX_SERVICES).map(Dashboard::redacted).toList());
  }

  /** Redacts a service's health check, whose path may come from a label and hold a token. */
  private static ServiceView redacted(ServiceView service) {
    ObjectNode json = Json.convert(service, ObjectNode.class);
    json.withObject("/balancer")
        .put("health", Redaction.text(json.at("/balancer/health").asText()));
    return Json.convert(json, ServiceView.class);
  }

  private static boolean isHealthy(ServiceView service) {
    List<BackendView> backends = Objects.requireNonNull(service.backends());
    return !backends.isEmpty() && backends.stream().allMatch(b -> b.state().equals("healthy"));
  }

  private DashboardState.Dns dns() {
    var all = calls.registry(RegistryView::dnsRecords).values();
    return new DashboardState.Dns(
        all.size(), all.stream().limit(MAX_DNS_SETS).map(Dashboard::dnsRow).toList());
  }

  /** Builds a redacted row for a record set, since a TXT value may hold a token. */
  private static DnsRecordView dnsRow(DnsRecordSet set) {
    return DnsResource.view(
        set.type() == DnsRecordSet.Type.TXT ? set.withValues(List.of("(hidden)")) : set);
  }

  private static String role(NodeId host, Quorum quorum) {
    Member leader = quorum.leader();
    if (leader != null && leader.id().equals(host)) {
      return "leader";
    }
    return quorum.voters().contains(host) ? "voter" : "";
  }

  private List<EventRow> recentEvents() {
    return events.from(0).reversed().stream()
        .filter(e -> !e.type().equals(ROUTINE_EVENT))
        .limit(MAX_EVENTS)
        .map(
            e ->
                new EventRow(
                    e.time(),
                    e.type(),
                    e.subject(),
                    e.user() == null ? Redaction.text(e.cause()) : "",
                    FailureEvents.includes(e.type())))
        .toList();
  }
}
