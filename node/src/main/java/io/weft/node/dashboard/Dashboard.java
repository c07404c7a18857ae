package io.weft.node.dashboard;

import io.weft.node.api.Json;
import io.weft.node.api.view.BackendView;
import io.weft.node.api.view.DnsRecordView;
import io.weft.node.api.view.EndpointView;
import io.weft.node.api.view.MemberView;
import io.weft.node.api.view.PolicyStatusView;
import io.weft.node.api.view.ServiceView;
import io.weft.node.api.view.TunnelView;
import io.weft.node.control.CoreClient;
import io.weft.node.dashboard.DashboardState.EventRow;
import io.weft.node.dashboard.DashboardState.HostRow;
import io.weft.node.dashboard.DashboardState.Page;
import io.weft.node.events.EventLog;
import io.weft.node.events.FailureEvents;
import io.weft.node.health.HealthMonitor;
import io.weft.node.report.Redaction;
import io.weft.node.resource.endpoints.EndpointResource;
import io.weft.node.resource.identities.IdentityResource;
import io.weft.node.resource.members.MemberResource;
import io.weft.node.resource.networks.DnsResource;
import io.weft.node.resource.policies.PolicyResource;
import io.weft.node.resource.routes.RouteResource;
import io.weft.node.resource.services.ServiceResource;
import io.weft.node.resource.status.StatusResource;
import io.weft.node.resource.tunnels.TunnelResource;
import io.weft.node.table.HostNames;
import io.weft.node.table.Listings;
import io.weft.node.table.PolicyRow;
import io.weft.overlay.agent.query.PolicyQueries;
import io.weft.overlay.health.ClusterProblems;
import io.weft.overlay.health.Quorum;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.PolicyIndex;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/**
 * Assembles the page's data from the API's views, which the command line prints too. It reads only
 * local state, so it works without a quorum.
 */
public record Dashboard(
    CoreClient calls, HealthMonitor health, EventLog events, Resources api, FlowPanel flows) {
  /** Finds one of the API's resources. */
  public interface Resources {
    <T> T get(Class<T> type);
  }

  private static final int MAX_EVENTS = 100;

  /**
   * The event type that the dashboard hides. Every tunnel rekeys regularly, which would crowd out
   * all other events.
   */
  private static final String ROUTINE_EVENT = "key-rotated";

  public DashboardState state(String search) {
    List<TunnelView> tunnels = api.get(TunnelResource.class).listTunnels().tunnels();
    long sampledAtMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    List<MemberView> members = api.get(MemberResource.class).listMembers().members();
    List<EndpointView> endpoints = api.get(EndpointResource.class).listEndpoints().endpoints();
    return new DashboardState(
        sampledAtMillis,
        api.get(StatusResource.class).getStatus(),
        hosts(members, tunnels, endpoints),
        health.addresses(),
        endpoints.size(),
        EndpointSearch.find(endpoints, new HostNames(members), search),
        policies(),
        flows.get(),
        Page.of(
            api.get(ServiceResource.class).listServices(true).services().stream()
                .sorted(Comparator.comparing(Dashboard::isHealthy))
                .toList(),
            Dashboard::redacted),
        Page.of(
            api.get(DnsResource.class).listDnsRecords(true, null).records(), Dashboard::redacted),
        Page.of(api.get(RouteResource.class).listRoutes().routes(), route -> route),
        Page.of(api.get(IdentityResource.class).listIdentities(true).identities(), id -> id),
        recentEvents());
  }

  private List<HostRow> hosts(
      List<MemberView> members, List<TunnelView> tunnels, List<EndpointView> endpoints) {
    Map<String, TunnelView> byPeer = new HashMap<>();
    tunnels.forEach(tunnel -> byPeer.put(tunnel.peer(), tunnel));
    Map<String, Integer> counts = new HashMap<>();
    endpoints.forEach(endpoint -> counts.merge(endpoint.host(), 1, Integer::sum));
    Quorum quorum = calls.replica(Quorum::of);
    Map<String, String> roles = new HashMap<>();
    quorum.voters().forEach(voter -> roles.put(voter.hex(), "voter"));
    Stream.ofNullable(quorum.leader()).forEach(leader -> roles.put(leader.id().hex(), "leader"));
    Map<String, HostRow> hosts = new TreeMap<>();
    for (Host lost : calls.cluster(ClusterProblems::unreachable)) {
      String id = lost.id().hex();
      hosts.put(
          id, new HostRow(id, lost.name(), "", "failed", roles.getOrDefault(id, ""), 0, null));
    }
    for (MemberView m : members) {
      if (!m.state().equals("left")) {
        hosts.put(
            m.id(),
            new HostRow(
                m.id(),
                m.name(),
                m.address(),
                Listings.state(m),
                roles.getOrDefault(m.id(), ""),
                counts.getOrDefault(m.id(), 0),
                byPeer.get(m.id())));
      }
    }
    return List.copyOf(hosts.values());
  }

  private DashboardState.Policies policies() {
    PolicyStatusView status = api.get(PolicyResource.class).getPolicyStatus();
    PolicyIndex index = calls.policies(PolicyQueries::policies);
    // A policy is decoded on demand, so only those that the page shows are read.
    var rules =
        index.all().limit(Page.MAX_ROWS).map(p -> PolicyRow.of(p, status.denied())).toList();
    return new DashboardState.Policies(
        status.mode(), status.spoofed(), new Page<>(index.size(), rules), flows.denials());
  }

  /** Redacts a service's health check, whose path may come from a label and hold a token. */
  private static ServiceView redacted(ServiceView service) {
    if (service.balancer() == null) {
      return service;
    }
    ObjectNode json = Json.convert(service, ObjectNode.class);
    json.withObject("/balancer")
        .put("health", Redaction.text(json.at("/balancer/health").asString()));
    return Json.convert(json, ServiceView.class);
  }

  /** Redacts a record set, since a TXT value may hold a token. */
  private static DnsRecordView redacted(DnsRecordView set) {
    return set.type().equals("TXT")
        ? new DnsRecordView(set.id(), set.network(), set.name(), set.type(), List.of("(hidden)"))
        : set;
  }

  private static boolean isHealthy(ServiceView service) {
    List<BackendView> backends = service.backends();
    return backends == null
        || (!backends.isEmpty() && backends.stream().allMatch(b -> b.state().equals("healthy")));
  }

  private List<EventRow> recentEvents() {
    return events.from(0).reversed().stream()
        .filter(e -> !e.type().equals(ROUTINE_EVENT))
        .limit(MAX_EVENTS)
        .map(e ->
            new EventRow(
                e.time(),
                e.type(),
                e.subject(),
                e.user() == null ? Redaction.text(e.cause()) : "",
                FailureEvents.includes(e.type())))
        .toList();
  }
}
