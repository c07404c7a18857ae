package io.weft.overlay.policy;

import io.weft.linux.ip.IpAddress;
import io.weft.overlay.records.EndpointRecord;
import org.jspecify.annotations.Nullable;

/**
 * One end of a connection.
 *
 * @param endpoint null for an address that belongs to no endpoint
 */
public record Party(IpAddress address, @Nullable EndpointRecord endpoint) {
  /** An endpoint at its first address. */
  public static Party of(EndpointRecord endpoint) {
    return new Party(IpAddress.of(endpoint.ips().getFirst()), endpoint);
  }

  /** The endpoint, unless it is a gateway, which no selector matches. */
  public @Nullable EndpointRecord selectable() {
    return endpoint != null && endpoint.gateway() == null ? endpoint : null;
  }

  /** The endpoint's name, or else the address. */
  public String name() {
    return endpoint != null ? endpoint.name() : address.toString();
  }
}
