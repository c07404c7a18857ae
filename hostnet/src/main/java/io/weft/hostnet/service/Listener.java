package io.weft.hostnet.service;

import io.weft.vxlan.desired.HostPort;
import io.weft.vxlan.desired.PortRange.Protocol;
import java.util.Locale;

/** A host port on which a program or a service listens. */
public record Listener(Protocol protocol, HostPort port) {
  public boolean overlaps(Listener other) {
    return protocol == other.protocol && port.overlaps(other.port);
  }

  /** In the syntax of {@code --publish}. */
  @Override
  public String toString() {
    return port + "/" + protocol.name().toLowerCase(Locale.ROOT);
  }
}
