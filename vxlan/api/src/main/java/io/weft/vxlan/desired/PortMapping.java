package io.weft.vxlan.desired;

import java.util.Locale;

/** Forwards a port of the host to an endpoint's {@code port}. */
public record PortMapping(PortRange.Protocol protocol, HostPort host, int port) {
  @Override
  public String toString() {
    return host + "->" + port + "/" + protocol.name().toLowerCase(Locale.ROOT);
  }
}
