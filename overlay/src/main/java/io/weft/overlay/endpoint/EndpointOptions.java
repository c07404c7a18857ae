package io.weft.overlay.endpoint;

import io.weft.linux.ip.IpPrefix;
import io.weft.vxlan.desired.NatFamilies;
import io.weft.vxlan.desired.PortMapping;
import java.util.List;

/**
 * The services that the host provides to an endpoint's namespace besides the interface.
 *
 * @param dns a resolver for the names on its networks
 * @param defaultRoute masqueraded outbound traffic
 * @param allowedAddresses further addresses that it may use
 * @param portMappings ports of the host that are forwarded to it
 * @param ipv4Only whether the gateway ignores its IPv6 address
 * @param failedChecks the IDs of the health checks that found it unhealthy, for the next agent
 * @param drained whether {@code weft drain} took it out of service
 */
public record EndpointOptions(
    boolean dns,
    boolean defaultRoute,
    List<IpPrefix> allowedAddresses,
    List<PortMapping> portMappings,
    boolean ipv4Only,
    NatFamilies nat,
    List<Integer> failedChecks,
    boolean drained) {
  /** The interface alone. */
  public static final EndpointOptions NONE = new EndpointOptions(false, false);

  /** Options without allowed addresses. */
  public EndpointOptions(boolean dns, boolean defaultRoute) {
    this(dns, defaultRoute, List.of());
  }

  /** Options for both IP versions. */
  public EndpointOptions(
      boolean dns,
      boolean defaultRoute,
      List<IpPrefix> allowedAddresses,
      List<PortMapping> portMappings) {
    this(
        dns,
        defaultRoute,
        allowedAddresses,
        portMappings,
        false,
        NatFamilies.ALL,
        List.of(),
        false);
  }

  EndpointOptions failing(List<Integer> checks) {
    return new EndpointOptions(
        dns, defaultRoute, allowedAddresses, portMappings, ipv4Only, nat, checks, drained);
  }

  EndpointOptions withDrained(boolean now) {
    return new EndpointOptions(
        dns, defaultRoute, allowedAddresses, portMappings, ipv4Only, nat, failedChecks, now);
  }

  /** Options without port mappings. */
  public EndpointOptions(boolean dns, boolean defaultRoute, List<IpPrefix> allowedAddresses) {
    this(dns, defaultRoute, allowedAddresses, List.of());
  }
}
