package io.weft.vxlan.desired;

import io.weft.linux.ip.IpAddress;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A published port on a host.
 *
 * @param address null for every address; 0.0.0.0 or :: for those of one IP version
 */
public record HostPort(@Nullable IpAddress address, int port) {
  public static final IpAddress IPV6_LOOPBACK = IpAddress.parse("::1");

  /** The port's address, if it is bound to just one. */
  public Optional<IpAddress> boundTo() {
    return Optional.ofNullable(address).filter(ip -> ip.value().signum() != 0);
  }

  public boolean hasFamily(boolean ipv6) {
    return address == null || address.isIpv6() == ipv6;
  }

  public boolean covers(IpAddress ip) {
    return hasFamily(ip.isIpv6()) && boundTo().map(ip::equals).orElse(true);
  }

  public boolean overlaps(HostPort other) {
    return port == other.port
        && (address == null
            || other.address == null
            || covers(other.address)
            || other.covers(address));
  }

  @Override
  public String toString() {
    return (address == null ? "" : address.isIpv6() ? "[" + address + "]:" : address + ":") + port;
  }
}
