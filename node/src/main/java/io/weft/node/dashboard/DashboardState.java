package io.weft.node.dashboard;

import io.weft.node.api.view.DnsRecordView;
import io.weft.node.api.view.FlowView;
import io.weft.node.api.view.ServiceView;
import io.weft.node.api.view.StatusView;
import io.weft.node.api.view.TunnelView;
import io.weft.overlay.health.AddressUse;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The data that the dashboard polls; {@code state.d.ts} mirrors it. Not part of the stable API. */
public record DashboardState(
    long sampledAtMillis,
    StatusView status,
    List<HostRow> hosts,
    List<AddressUse> subnets,
    Endpoints endpoints,
    Policies policy,
    @Nullable Flows flows,
    Services services,
    Dns dns,
    List<EventRow> events) {
  /** A member, and this host's tunnel to it. */
  public record HostRow(
      String id,
      String name,
      String address,
      String state,
      String role,
      int endpoints,
      @Nullable TunnelView tunnel) {}

  /** The first matches of a search. */
  public record Endpoints(int total, int matched, List<EndpointRow> rows) {}

  /** An endpoint, with labels as {@code key=value}. */
  public record EndpointRow(
      String name, String network, List<String> addresses, String host, List<String> labels) {}

  /** The cluster's policies and this host's denials. */
  public record Policies(
      String mode, long spoofed, List<PolicyRow> policies, @Nullable List<FlowView> denials) {}

  /** A policy in words, and the packets it has denied here if they are counted. */
  public record PolicyRow(
      String name, String network, String selector, List<String> rules, @Nullable Long denied) {}

  /** The first flows between workloads, and why some may be missing. */
  public record Flows(int total, List<FlowRow> rows, List<String> gaps) {}

  /** A flow, with names in place of the workloads' labels. */
  public record FlowRow(
      String network,
      String from,
      String to,
      String port,
      String verdict,
      List<String> policies,
      @Nullable String reason) {}

  /** The first load-balanced services, those in trouble before the others. */
  public record Services(int total, List<ServiceView> rows) {}

  /** The first custom DNS record sets and forwarded zones. */
  public record Dns(int total, List<DnsRecordView> rows) {}

  /** An event, without a user event's payload. */
  public record EventRow(String time, String type, String subject, String cause, boolean failure) {}
}
