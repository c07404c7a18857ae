package io.weft.node.api.internal;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.weft.node.api.view.BackendView;
import io.weft.node.api.view.EgressRuleView;
import io.weft.node.api.view.HostView;
import io.weft.node.api.view.LeaseView;
import io.weft.node.api.view.NetworkView;
import io.weft.node.api.view.PolicyRuleView;
import io.weft.node.api.view.PolicySpecView;
import io.weft.node.api.view.RegistryRead;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The full JSON form of the views that have gained keys since their release, and of the views that
 * contain them. A released record cannot gain a component, because record patterns would stop
 * compiling. The agent and the CLI therefore exchange these records. Their counterparts in {@code
 * api.view} document the shared keys. A record's name is the name of its OpenAPI schema, so it must
 * not change. Except for the network records, it is also the name of the counterpart.
 */
public final class Wire {
  private Wire() {}

  /**
   * Extends {@link NetworkView}. Adds {@code dockerInterfaces}: "hidden", "one", "two" or "auto";
   * null for a pool, and from agents before 0.5.0. Adds each endpoint's default bandwidth limits,
   * such as "10mbit"; null if unlimited.
   */
  public record NetworkDetails(
      String name,
      String id,
      int vni,
      @Nullable String subnet,
      @Nullable String subnet6,
      int mtu,
      int hostBlock,
      @Nullable String reserved,
      String kind,
      boolean labelServices,
      @Nullable String dockerInterfaces,
      @Nullable String ingressBandwidth,
      @Nullable String egressBandwidth) {
    /** Older agents send no kind. */
    public NetworkDetails {
      kind = Objects.requireNonNullElse(kind, "overlay");
    }
  }

  public record NetworkList(List<NetworkDetails> networks, boolean stale, long ageSeconds)
      implements RegistryRead {}

  /**
   * Extends {@code CreateNetworkRequest} with the keys that {@link NetworkDetails} adds. Null
   * values are omitted, because older agents reject unknown keys.
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record NetworkCreation(
      String name,
      @Nullable String subnet,
      @Nullable String subnet6,
      @Nullable Integer vni,
      @Nullable Integer mtu,
      @Nullable Integer hostBlock,
      @Nullable String reserved,
      @Nullable String kind,
      @Nullable String dockerInterfaces,
      @Nullable String ingressBandwidth,
      @Nullable String egressBandwidth) {}

  /**
   * Adds {@code reject}: true if denied outbound connections fail at once. Adds {@code
   * filterPublished}: true if ingress rules also apply to containers' published ports. Adds {@code
   * restrictDns}: true if only the outside names of domain rules resolve.
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record PolicyView(
      String name,
      String network,
      SortedMap<String, String> select,
      List<PolicyRuleView> allow,
      @Nullable PolicySpecView spec,
      @Nullable Boolean audit,
      @Nullable List<EgressRuleView> egress,
      @Nullable Boolean egressOnly,
      @Nullable Boolean reject,
      @Nullable Boolean filterPublished,
      @Nullable Boolean restrictDns) {
    /** A request may omit {@code allow}, but released clients expect it in every response. */
    public PolicyView {
      if (allow == null && egress != null) {
        allow = List.of();
        egressOnly = Objects.requireNonNullElse(egressOnly, true);
      }
    }

    /**
     * A copy with the given audit mode. False is omitted from the JSON, because older agents reject
     * the key.
     */
    public PolicyView withAudit(boolean wanted) {
      return new PolicyView(
          name,
          network,
          select,
          allow,
          spec,
          wanted ? true : null,
          egress,
          egressOnly,
          reject,
          filterPublished,
          restrictDns);
    }
  }

  public record PoliciesView(
      List<PolicyView> policies, boolean stale, long ageSeconds, SortedMap<String, Long> denied)
      implements RegistryRead {
    /** Older agents send no counts. */
    public PoliciesView {
      denied = Objects.requireNonNullElseGet(denied, TreeMap::new);
    }
  }

  /**
   * Adds the kinds and keys {@code dns}, a custom record set or forwarded zone, and {@code
   * identity}.
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record RegistryChangeView(
      String kind,
      String id,
      @Nullable NetworkView network,
      @Nullable LeaseView lease,
      @Nullable HostView host,
      @Nullable PolicyView policy,
      @Nullable ServiceView service,
      @Nullable DnsRecordView dns,
      @Nullable IdentityView identity) {
    public RegistryChangeView(
        String kind,
        String id,
        @Nullable NetworkView network,
        @Nullable LeaseView lease,
        @Nullable HostView host) {
      this(kind, id, network, lease, host, null, null, null, null);
    }
  }

  /**
   * Adds {@code split}, such as {@code version=stable:90,canary:10}. Adds {@code maxConnections}:
   * the most open connections from one client host to each backend.
   */
  public record BalancerView(
      SortedMap<String, String> selector,
      List<String> ports,
      @Nullable List<String> publish,
      @Nullable String algorithm,
      @Nullable String health,
      @Nullable Long healthIntervalMillis,
      @Nullable Long healthTimeoutMillis,
      @Nullable Integer maxFails,
      @Nullable Long ejectMillis,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Boolean preserveClient,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String split,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Integer maxConnections) {}

  public record ServiceRequest(
      String name,
      String network,
      @Nullable String ip,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable BalancerView balancer) {}

  /** Adds {@code groups}, for a service with a split. */
  public record ServiceView(
      String name,
      String network,
      String ip,
      @Nullable String host,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String ip6,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable BalancerView balancer,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<BackendView> backends,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<SplitGroupView> groups) {}

  public record ServicesView(List<ServiceView> services, boolean stale, long ageSeconds)
      implements RegistryRead {}

  public record RegistryEntryView(
      long index, String time, boolean reset, List<RegistryChangeView> changes) {}

  public record RegistryChangesView(
      long index, List<RegistryEntryView> entries, boolean stale, long ageSeconds)
      implements RegistryRead {}

  /**
   * Adds {@code published}: the host ports that Weft forwards to a local endpoint, in the format of
   * {@code docker ps}. Also adds its effective bandwidth limits, such as "10mbit"; null if
   * unlimited.
   */
  public record EndpointView(
      String id,
      String name,
      String network,
      String ip,
      @Nullable String ip6,
      String mac,
      String host,
      SortedMap<String, String> labels,
      List<String> aliases,
      @Nullable String runtime,
      List<String> allowedAddresses,
      List<String> ports,
      List<String> published,
      @Nullable String ingressBandwidth,
      @Nullable String egressBandwidth) {
    /** Older agents omit these lists. */
    public EndpointView {
      aliases = Objects.requireNonNullElse(aliases, List.of());
      allowedAddresses = Objects.requireNonNullElse(allowedAddresses, List.of());
      ports = Objects.requireNonNullElse(ports, List.of());
      published = Objects.requireNonNullElse(published, List.of());
    }
  }

  public record EndpointsView(List<EndpointView> endpoints, boolean stale, long ageSeconds)
      implements RegistryRead {}
}
