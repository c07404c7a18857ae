package io.weft.vxlan.kernel;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.linux.netlink.MessageWriter;
import io.weft.linux.netlink.NetlinkMessage;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** What reads rtnetlink's messages, and such messages, for tests of other packages. */
public final class Decoders {
  private static final Map<Integer, String> NAMES = Map.of(0, "lo", 1, "eth0", 2, "wfb1");
  private static final InetAddress FOUR = InetAddress.ofLiteral("10.0.0.1");
  private static final InetAddress SIX = InetAddress.ofLiteral("fd00::1");

  private Decoders() {}

  /** All of them. */
  public static List<Function<NetlinkMessage, Object>> all() {
    return List.of(
        LinkCodec::index,
        LinkCodec::name,
        message -> LinkCodec.decode(message, NAMES),
        message -> EntryCodec.decodeFdb(message, NAMES),
        message -> EntryCodec.decodeBridgeFdb(message, NAMES),
        message -> EntryCodec.decodeNeighbour(message, NAMES),
        message -> EntryCodec.decodeAddress(message, NAMES),
        message -> RouteCodec.decodeRoute(message, index -> Optional.ofNullable(NAMES.get(index))),
        RouteCodec::decodeRule);
  }

  /** Requests have the form of what the kernel tells of the same things. */
  public static List<MessageWriter> messages() {
    MacAddress mac = MacAddress.of(new byte[] {2, 0, 0, 0, 0, 1});
    return List.of(
        LinkCodec.createVxlan(new VxlanSpec("wfv1", 7, FOUR, 7943, 1_400, true)),
        LinkCodec.createBridge("wfb1", 1_400),
        EntryCodec.putFdb(1, new FdbEntry("wfv1", mac, SIX)),
        EntryCodec.putBridgeFdb(1, mac),
        EntryCodec.putNeighbour(1, FOUR, mac),
        EntryCodec.putAddress(2, new IpPrefix(SIX, 64)),
        RouteCodec.rule(true, RoutingRule.fromAddress(1, 2, FOUR, true)),
        RouteCodec.route(true, 2, new Route(new IpPrefix(FOUR, 32), null, "wfb1")));
  }
}
