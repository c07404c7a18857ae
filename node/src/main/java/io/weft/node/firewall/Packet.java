package io.weft.node.firewall;

import io.weft.linux.ip.IpAddress;
import java.util.List;

/**
 * A unicast TCP or UDP packet that opens a connection, or the reply to one.
 *
 * @param in the device it arrives on; empty if the host sends it
 * @param out the device it leaves by; empty if the host receives it
 * @param isTranslated whether destination NAT has changed its address
 */
public record Packet(
    String in,
    String out,
    IpAddress source,
    IpAddress destination,
    String protocol,
    int sourcePort,
    int port,
    boolean isReply,
    boolean isTranslated) {
  private static final int EPHEMERAL_PORT = 49_999;

  public static Packet opening(
      String in, String out, IpAddress source, IpAddress destination, String protocol, int port) {
    return new Packet(in, out, source, destination, protocol, EPHEMERAL_PORT, port, false, false);
  }

  public Packet reply() {
    return new Packet(out, in, destination, source, protocol, port, sourcePort, true, isTranslated);
  }

  /** This packet as the result of destination NAT that kept the port. */
  public Packet translated() {
    return new Packet(in, out, source, destination, protocol, sourcePort, port, isReply, true);
  }

  /** Whether the packet passes between two ports of one bridge. */
  boolean bridged() {
    return in.equals(out);
  }

  List<String> hooks() {
    if (in.isEmpty()) {
      return List.of("output", "postrouting");
    }
    return out.isEmpty()
        ? List.of("prerouting", "input")
        : List.of("prerouting", "forward", "postrouting");
  }

  String family() {
    return source.isIpv6() ? "ip6" : "ip";
  }

  String state() {
    return isReply ? "established" : "new";
  }

  String sourceType() {
    return in.isEmpty() ? "local" : "unicast";
  }

  String destinationType() {
    return out.isEmpty() ? "local" : "unicast";
  }
}
