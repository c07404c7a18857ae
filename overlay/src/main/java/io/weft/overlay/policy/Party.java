package io.weft.overlay.policy;

import io.weft.linux.ip.IpAddress;
import io.weft.overlay.records.EndpointRecord;
import io.weft.vxlan.desired.DomainPeer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One end of a connection.
 *
 * @param endpoint null for an address that belongs to no endpoint
 * @param domain the name that the source looked up for an outside destination
 */
public record Party(IpAddress address, @Nullable EndpointRecord endpoint, @Nullable String domain) {
  private static final IpAddress UNRESOLVED = IpAddress.parse("0.0.0.0");

  public Party(IpAddress address, @Nullable EndpointRecord endpoint) {
    this(address, endpoint, null);
  }

  /** An outside destination whose address is unknown, and assumed to be public. */
  public static Party named(String domain) {
    return new Party(UNRESOLVED, null, domain);
  }

  /** The outside destination that a user's text names. A single label needs a trailing dot. */
  public static Optional<Party> parseDomain(String text) {
    try {
      String name = new DomainPeer(text, List.of()).pattern();
      return text.contains(".") && !name.contains("*") && !name.endsWith(".weft")
          ? Optional.of(named(name))
          : Optional.empty();
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /** Whether only its name is known. */
  public boolean unresolved() {
    return domain != null && address.equals(UNRESOLVED);
  }

  /** An endpoint at its first address. */
  public static Party of(EndpointRecord endpoint) {
    return new Party(IpAddress.of(endpoint.ips().getFirst()), endpoint);
  }

  /** The endpoint, unless it is a gateway, which no selector matches. */
  public @Nullable EndpointRecord selectable() {
    return endpoint != null && endpoint.gateway() == null ? endpoint : null;
  }

  /** The endpoint's name, the domain, or else the address. */
  public String name() {
    return endpoint != null
        ? endpoint.name()
        : Objects.requireNonNullElseGet(domain, address::toString);
  }
}
