package io.weft.node.dashboard;

import io.weft.node.api.view.DnsRecordView;
import io.weft.node.api.view.FlowView;
import io.weft.node.api.view.IdentityView;
import io.weft.node.api.view.RouteView;
import io.weft.node.api.view.ServiceView;
import io.weft.node.api.view.StatusView;
import io.weft.node.api.view.TunnelView;
import io.weft.node.table.PolicyRow;
import io.weft.overlay.health.AddressUse;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The data that the dashboard polls; {@code state.d.ts} mirrors it. Not part of the stable API. */
public record DashboardState(
    long sampledAtMillis,
    StatusView status,
    List<HostRow> hosts,
    List<AddressUse> subnets,
    int endpointCount,
    Page<EndpointRow> endpoints,
    Policies policy,
    @Nullable Flows flows,
    Page<ServiceView> services,
    Page<DnsRecordView> dns,
    Page<RouteView> routes,
    Page<IdentityView> identities,
    List<EventRow> events) {
  /** The first rows of a list. */
  public record Page<T>(int total, List<T> rows) {
    static final int MAX_ROWS = 200;

    public static <S, T> Page<T> of(List<S> all, Function<S, T> row) {
      return new Page<>(all.size(), all.stream().limit(MAX_ROWS).map(row).toList());
    }
  }

  /** A member, and this host's tunnel to it. */
  public record HostRow(
      String id,
      String name,
      String address,
      String state,
      String role,
      int endpoints,
      @Nullable TunnelView tunnel) {}

  /** An endpoint, with labels as {@code key=value}. */
  public record EndpointRow(
      String id,
      String name,
      String network,
      List<String> addresses,
      String host,
      List<String> labels) {}

  /** The rules of each policy, and this host's denials. */
  public record Policies(
      String mode,
      long spoofed,
      Page<List<PolicyRow>> policies,
      @Nullable List<FlowView> denials) {}

  /** The first flows between workloads, and why some may be missing. */
  public record Flows(int total, List<FlowRow> rows, List<String> gaps) {}

  /** A row of {@code weft flows --all-hosts}. */
  public record FlowRow(
      String network,
      String from,
      String to,
      String port,
      String verdict,
      String policy,
      @Nullable String reason,
      long lastSeenMillis) {}

  /** An event, without a user event's payload. */
  public record EventRow(String time, String type, String subject, String cause, boolean failure) {}
}
