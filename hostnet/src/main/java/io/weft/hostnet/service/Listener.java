package io.weft.hostnet.service;

import io.weft.linux.ip.IpAddress;
import io.weft.vxlan.desired.HostPort;
import io.weft.vxlan.desired.PortRange.Protocol;
import java.util.Locale;

/** A host port on which a program or a service listens. */
public record Listener(Protocol protocol, HostPort port) {
  public boolean overlaps(Listener other) {
    return protocol == other.protocol && port.overlaps(other.port);
  }

  /** Reads the form of {@link #toString}. */
  public static Listener parse(String text) {
    int slash = text.indexOf('/');
    int colon = text.lastIndexOf(':');
    String address = colon < 0 ? null : text.substring(0, colon).replaceAll("[\\[\\]]", "");
    return new Listener(
        Protocol.valueOf(text.substring(slash + 1).toUpperCase(Locale.ROOT)),
        new HostPort(
            address == null ? null : IpAddress.parse(address),
            Integer.parseInt(text.substring(colon + 1, slash))));
  }

  @Override
  public String toString() {
    return port + "/" + protocol.name().toLowerCase(Locale.ROOT);
  }
}
